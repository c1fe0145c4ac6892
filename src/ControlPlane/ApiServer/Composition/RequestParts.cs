using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.ApiServer.Admission;
using MiniKube.ControlPlane.ApiServer.Aggregation;
using MiniKube.ControlPlane.ApiServer.Audit;
using MiniKube.ControlPlane.ApiServer.Authentication;
using MiniKube.ControlPlane.ApiServer.Authorization;
using MiniKube.ControlPlane.ApiServer.Configuration;
using MiniKube.ControlPlane.ApiServer.FlowControl;
using MiniKube.ControlPlane.ApiServer.Http.Pipeline;
using MiniKube.ControlPlane.ApiServer.Http.Reading;
using MiniKube.ControlPlane.ApiServer.Http.Subresources;
using MiniKube.ControlPlane.ApiServer.Http.Writing;
using MiniKube.ControlPlane.ApiServer.Protections.Users;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Storage;
using MiniKube.ControlPlane.ApiServer.Storage.Cache;
using MiniKube.ControlPlane.ApiServer.Storage.Etcd;
using MiniKube.ControlPlane.ApiServer.Tracing;
using MiniKube.ControlPlane.ApiServer.Tuning;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Hosting.Health;
using MiniKube.Machinery.Hosting.Metrics;
using MiniKube.Machinery.Limits;
using MiniKube.Machinery.Tracing;

namespace MiniKube.ControlPlane.ApiServer.Composition;

/// <summary>Composes the request pipeline.</summary>
public static class RequestParts
{
    /// <summary>More requests than any server has at the same time.</summary>
    private const int UnlimitedSeats = 1_000_000;

    /// <summary>Each caller has this many writes recorded at once, and then one in each interval. That bounds their cost.</summary>
    private const int TracedBurst = 500;
    private static readonly TimeSpan TracedInterval = TimeSpan.FromMilliseconds(50);

    public static ApiPipeline Pipeline(
        ApiServerOptions options, StorageParts storage, IServiceProvider services, HealthChecks health, MetricRegistry metrics,
        SlowReaders? readers, ILoggerFactory logs, Embedding? embedding = null)
    {
        ILogger log = logs.CreateLogger("http");
        TimeProvider time = services.GetRequiredService<TimeProvider>();
        IAuthorizer authorizer = services.GetRequiredService<IAuthorizer>();
        FlowGate flows = Flows(options, storage, services, metrics, log);
        var reach = new ServerReach(time, storage.Reader, services.GetRequiredService<IObjectWriter>(), services);
        IAdmissionGate admission = embedding?.Admission?.Invoke(new ServerParts(storage, services)) ?? Admission(services, metrics, time);
        ResourceDispatcher dispatcher = Dispatcher(storage, admission, authorizer,
            services.GetRequiredService<ServerLifetime>(), readers, time);
        var resources = new ResourceRequests(storage.Served, services.GetRequiredService<AggregatedRequests>(), authorizer, dispatcher,
            flows, new RequestCosts(storage.Caches), reach with { IsStrict = options.HasTenants, HasGuards = options.HasGuards })
        {
            RequestTimeout = options.RequestTimeout,
        };
        var size = new StoreSizeMetric(storage.Client.SizeAsync, metrics, time);
        var paths = new PathRequests(health, new VersionHandler(options.ReadFeatures().Release),
            Paths(options, storage.Served, services.GetRequiredService<AggregatedApis>(), new MetricsHandler(metrics, health, size)),
            authorizer, flows);
        IReadOnlyList<Stage> stages = RequestStages.All(Caller(options, services, time, log), paths, resources, time, options);
        if (Tracer.Current is { } tracer)
            stages = new TracedRequests(tracer, new KeyedRate<string>(null, TracedBurst, TracedInterval, time).TryTake, time).AddTo(stages);
        return new ApiPipeline(embedding?.Stages?.Invoke(stages, new ServerParts(storage, services)) ?? stages,
            new RequestObserver(metrics, time, log), services.GetService<Auditor>(), log);
    }

    private static CallerStages Caller(ApiServerOptions options, IServiceProvider services, TimeProvider time, ILogger log)
    {
        AuthenticationFile authentication = services.GetRequiredService<AuthenticationFile>();
        var open = new OpenPathsAuthorizer(options.Authorization.AlwaysAllowPaths);
        return new(services.GetRequiredService<IAuthenticator>(), services.GetRequiredService<Impersonation>(),
            services.GetService<Auditor>())
        {
            IdentityHeaders = options.Authentication.RequestHeader,
            IsOpen = path => authentication.AllowsAnonymous(path) && open.IsOpen(path.Value ?? ""),
            Refused = options.HasGuards ? new CredentialLog(log, time).Refused : reason => ApiLog.Unauthenticated(log, reason),
        };
    }

    private static FlowGate Flows(ApiServerOptions options, StorageParts storage, IServiceProvider services, MetricRegistry metrics,
        ILogger log)
    {
        TimeProvider time = services.GetRequiredService<TimeProvider>();
        var dispatcher = options.HasTenants
            ? new SeatDispatcher(time) { UserShare = ApiLimits.UserShare, ShareReached = UserLimits.Seats.Touched }
            : new SeatDispatcher(time);
        var status = new FlowStatus(storage.Reader, services.GetRequiredService<IObjectWriter>(), time, log);
        ConfigurationFile.Require(options is { MaxRequestsInFlight: >= 0, MaxMutatingRequestsInFlight: >= 0 },
            "--max-requests-inflight and --max-mutating-requests-inflight", "can not be negative");
        int seats = options.MaxRequestsInFlight + options.MaxMutatingRequestsInFlight;
        var configuration = new FlowConfiguration(Stored("flowschemas"), Stored("prioritylevelconfigurations"), dispatcher,
            new FlowMetrics(metrics), status, seats > 0 ? seats : UnlimitedSeats);
        return new FlowGate(configuration, dispatcher, time)
        {
            ShareRefusal = options.HasTenants ? UserLimits.Seats.Explain(ApiErrors.TooManyRequestsMessage) : null,
            Replacement = options.EnablePriorityAndFairness
                ? null
                : new InFlightLimits(options.MaxRequestsInFlight, options.MaxMutatingRequestsInFlight),
            InFlight = new InFlightMetrics(metrics, time),
        };

        Func<ObjectSnapshot?> Stored(string resource)
        {
            KindCache cache = storage.Caches.For(storage.Reader.Resource(FlowConfiguration.Group, resource));
            return () => cache.IsLoaded ? cache.Snapshot() : null;
        }
    }

    private static IPathHandler[] Paths(ApiServerOptions options, ServedResources served, AggregatedApis aggregated, MetricsHandler metrics)
    {
        string address = $"{options.Advertised}:{options.SecurePort}";
        return
        [
            new PublishedDocuments(served, aggregated, address, VersionHandler.GitVersion),
            metrics,
            new TokenKeysHandler(options.Authentication, address),
            new RootHandler(served, aggregated),
        ];
    }

    private static AdmissionGate Admission(IServiceProvider services, MetricRegistry metrics, TimeProvider time) => new(
        services.GetService<IReadOnlyList<IMutatingAdmission>>() ?? [], services.GetService<IReadOnlyList<IValidatingAdmission>>() ?? [])
    {
        MutationMetrics = new AdmissionMetrics(metrics, "admit", time),
        ValidationMetrics = new AdmissionMetrics(metrics, "validate", time),
    };

    private static ResourceDispatcher Dispatcher(StorageParts s, IAdmissionGate admission, IAuthorizer authorizer, ServerLifetime lifetime,
        SlowReaders? readers, TimeProvider time)
    {
        var creating = new CreationPermission(admission, authorizer);
        var get = new GetVerb(s.Caches);
        var protobuf = new ProtobufCache(time);
        var list = new ListVerb(s.Caches, s.Compactor, readers) { Protobuf = protobuf, PiecesPerSend = ListPace.PiecesPerSend };
        return new ResourceDispatcher
        {
            Get = get,
            List = list,
            Watch = new WatchVerb(s.Caches, time, lifetime, readers) { Scheduler = new WatchScheduler(time), Protobuf = protobuf },
            Create = new CreateVerb(s.Registry, admission),
            Update = new UpdateVerb(s.Registry, creating),
            Patch = new PatchVerb(s.Registry, creating, s.Fields),
            Delete = new DeleteVerb(s.Registry, admission, authorizer),
            DeleteCollection = new DeleteCollectionVerb(list, s.Registry, admission),
            Scale = new ScaleSubresource(get, s.Registry, admission),
            Handled = new HandledSubresource(admission),
        };
    }
}
