using System.Net;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.ApiServer.Backends;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.ControlPlane.ApiServer.Resources;
using MiniKube.ControlPlane.ApiServer.Resources.ApiExtensions;
using MiniKube.ControlPlane.ApiServer.Resources.ApiRegistration;
using MiniKube.ControlPlane.ApiServer.Resources.Core;
using MiniKube.ControlPlane.ApiServer.Resources.Discovery;
using MiniKube.ControlPlane.ApiServer.Storage.Cache;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.ApiRegistration;
using MiniKube.Machinery.Hosting.Health;
using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.ControlPlane.ApiServer.Aggregation;

/// <summary>Follows the APIServices: finds the servers of aggregated APIs, checks them every 30 seconds and when their endpoints change,
/// and reports their availability. Every API server checks for itself; the status has what was found last.</summary>
internal sealed class AggregationLoop(AggregatedApis apis, CacheSet caches, IObjectReader reader, IObjectWriter writer,
    Func<X509Certificate2>? identity, Func<IPAddress, bool> allows, TimeProvider time, ILogger log)
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ShortestInterval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);

    /// <summary>No object changes when a server in an <see cref="IPodNetwork"/> starts to listen.</summary>
    private static readonly TimeSpan EmbeddedRetryInterval = TimeSpan.FromSeconds(1);

    private readonly AvailabilityCheck _check = new(time);
    private readonly LocalApiServices _local = new(reader, writer);
    private readonly ChangeSignal _changes = new(caches,
        [APIServiceResource.Descriptor, CustomResourceDefinitionResource.Descriptor, ServiceResource.Descriptor,
            EndpointSliceResource.Descriptor], time);
    private volatile bool _isStarted;
    private Counter? _outages;

    public bool IsStarted => _isStarted;

    /// <summary>Whether servers are reached at the cluster IP of their Service instead of its endpoints.</summary>
    public bool UsesClusterIps { get; init; }

    public IPodNetwork? Network { get; init; }

    /// <summary>The built-in resources that are enabled.</summary>
    public IReadOnlyList<ResourceDescriptor> BuiltIn { get; init; } = ResourceTable.All;

    /// <summary>A server that does not know the APIServices yet would say that their resources do not exist.</summary>
    public void AddChecks(HealthChecks health) => health.Add("apiservice-discovery-controller", HealthEndpoints.Readyz,
        () => _isStarted ? null : "the APIServices have not been read yet");

    public void AddMetrics(MetricRegistry metrics)
    {
        metrics.Collect("aggregator_unavailable_apiservice", "1 while an aggregated API is not available.", ["name"],
            () => apis.Current.Select(api => (new[] { api.Name }, api.Availability.IsAvailable ? 0.0 : 1)));
        _outages = metrics.Counter("aggregator_unavailable_apiservice_total", "Times that an aggregated API became unavailable.",
            "name", "reason");
    }

    /// <summary>Runs until cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        DateTimeOffset checkedAt = default;
        while (true)
        {
            try
            {
                bool isSettled = apis.Current.All(a => a.Availability.IsAvailable && !a.Server.HasMoved);
                TimeSpan interval = isSettled ? CheckInterval : Network is null ? RetryInterval : EmbeddedRetryInterval;
                await _changes.WaitAsync(_isStarted ? interval : TimeSpan.Zero, cancellationToken);
                bool isDue = time.GetSteadyNow() - checkedAt >= interval;
                if (isDue)
                    checkedAt = time.GetSteadyNow();
                await SyncAsync(isDue, cancellationToken);
            }
            catch (StatusException)
            {
                checkedAt = default; // the store does not answer
            }
            catch (Exception e) when (!cancellationToken.IsCancellationRequested)
            {
                // Any exception: it would end the server, and again after each restart, for as long as the objects are as they are.
                ApiLog.AggregationFailed(log, e);
                _isStarted = true;
            }
            await Task.Delay(Pause, time, cancellationToken);
        }
    }

    /// <param name="all">Checks every server, not only those whose APIService or endpoints have changed.</param>
    internal async Task SyncAsync(bool all, CancellationToken cancellationToken)
    {
        ObjectSnapshot stored = await reader.SnapshotAsync(APIServiceResource.Descriptor, cancellationToken);
        ObjectSnapshot services = await reader.SnapshotAsync(ServiceResource.Descriptor, cancellationToken);
        ObjectSnapshot slices = await reader.SnapshotAsync(EndpointSliceResource.Descriptor, cancellationToken);
        // Each group of custom resources has an APIService, too. Those are not parsed.
        APIService[] remote = [.. stored.Readable.Range().Where(s => s.Json.AsSpan().IndexOf("\"service\""u8) >= 0)
            .Select(s => s.As<APIService>()).Where(s => s.Spec?.Service is not null)];
        if (!_isStarted)
        {
            apis.Current = [.. remote.Select(Unchecked)];
            PublishUnreadable(stored);
        }
        _isStarted = true;
        IReadOnlyList<AggregatedApi> before = apis.Current;
        Task<AggregatedApi>[] checks = [.. remote.Select(s =>
            UpdateAsync(s, ServiceLocation.Of(s.Spec!.Service!, services, slices, UsesClusterIps, Network), all, cancellationToken))];
        // Each result counts at once, so that a server that hangs does not hold up the others.
        await foreach (Task<AggregatedApi> check in Task.WhenEach(checks))
        {
            if (check.IsCompletedSuccessfully && await check is var api && !before.Contains(api))
                apis.Current = [.. apis.Current.Where(a => a.Name != api.Name), api];
        }
        // An APIService that cannot be decrypted has not been deleted.
        AggregatedApi[] now = [.. await Task.WhenAll(checks), .. before.Where(a => stored.Unreadable.Find(a.Name) is not null)];
        if (!now.SequenceEqual(apis.Current))
            apis.Current = now;
        PublishUnreadable(stored);
        // Only what was found just now: API servers with different results would overwrite each other's without a pause.
        for (int i = 0; i < remote.Length; i++)
            if (all || !before.Contains(now[i]))
                await ReportAsync(remote[i], now[i].Availability, cancellationToken);
        await _local.SyncAsync(stored, BuiltIn, cancellationToken);
    }

    private void PublishUnreadable(ObjectSnapshot services)
    {
        if (!services.Unreadable.Keys.SequenceEqual(apis.Unreadable))
        {
            apis.Unreadable = [.. services.Unreadable.Keys];
        }
    }

    /// <returns>The same reference if nothing has changed.</returns>
    private async Task<AggregatedApi> UpdateAsync(APIService service, ServiceLocation location, bool all,
        CancellationToken cancellationToken)
    {
        AggregatedApi? before = apis.Current.FirstOrDefault(a => a.Name == service.Name && a.Uid == service.Metadata!.Uid
            && JsonEquality.Same(a.Spec, service.Spec));
        AggregatedApi api = before ?? Unchecked(service);
        api.Server.Endpoints = location.Endpoints;
        AggregatedApi now =
            location.Problem is { } problem ? api with { Availability = problem } : await CheckAsync(api, all, cancellationToken);
        if (now.Availability.Reason != api.Availability.Reason)
            ApiLog.AvailabilityChanged(log, api.Name, now.Availability.Reason, now.Availability.Message);
        if (api.Availability.IsAvailable && !now.Availability.IsAvailable)
            _outages?.With(api.Name, now.Availability.Reason).Increment();
        if (now.OpenApi.Problem is { } refusal && refusal != api.OpenApi.Problem)
            ApiLog.OpenApiLeftOut(log, api.Name, refusal);
        return now == before ? before : now;
    }

    /// <summary>If the endpoints change soon after a check, a later pass checks them. New requests use them at once.</summary>
    private async Task<AggregatedApi> CheckAsync(AggregatedApi api, bool isDue, CancellationToken cancellationToken)
    {
        ServerConnection server = api.Server;
        if (!isDue && !(server.HasMoved && time.GetSteadyNow() - server.CheckedAt >= ShortestInterval))
            return api;
        bool mayBeNew = server.HasMoved || !api.Availability.IsAvailable;
        (server.HasMoved, server.CheckedAt) = (false, time.GetSteadyNow());
        return await _check.RunAsync(api, readsOpenApi: mayBeNew, cancellationToken);
    }

    private AggregatedApi Unchecked(APIService service) =>
        new(service.Metadata!.Uid ?? "", service.Name, service.Spec!,
            new ServerConnection(service.Spec!, identity, allows) { Network = Network });

    private async ValueTask ReportAsync(APIService service, Availability availability, CancellationToken cancellationToken)
    {
        if (ReferenceEquals(service.With(availability, time.GetUtcNow()), service))
            return;
        try
        {
            await writer.UpdateAsync(null, APIServiceResource.Descriptor, "", service.Name,
                obj => obj.Set(obj.As<APIService>().With(availability, time.GetUtcNow())), cancellationToken, "status");
        }
        catch (StatusException e) when (e.IsNotFound)
        {
            // deleted meanwhile
        }
    }
}
