using Microsoft.Extensions.Logging;
using MiniKube.Addons.Gateway.Planning;
using MiniKube.Addons.Gateway.Routing;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Discovery;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Client.WorkQueues;
using MiniKube.Machinery.Controllers.Gateways;
using MiniKube.Machinery.Hosting.Loops;

namespace MiniKube.Addons.Gateway.Watching;

/// <summary>Makes a new plan whenever an object changes, and keeps the endpoints up to date. Both stay as they are while the API server
/// cannot be reached.</summary>
internal sealed class ClusterWatcher : IAsyncDisposable
{
    private const string PlanKey = "plan";
    private const string ByService = "service";
    private const string OwnService = GatewayDemand.AddonNamespace + "/" + GatewayDemand.AddonName;

    /// <summary>Changes within this time share one plan.</summary>
    private static readonly TimeSpan Batching = TimeSpan.FromMilliseconds(50);

    private readonly WorkQueue<string> _queue;
    private readonly InformerFactory _informers;
    private readonly DemandWatcher _demand;
    private readonly CustomInformer<RouteObject>[] _routes;
    private readonly NamedWatches<Secret, SecretCertificate> _certificates;
    private readonly NamedWatches<ConfigMap, AuthorityBundle> _bundles;
    private readonly ILister<Service> _services;
    private readonly ILister<Node> _nodes;
    private readonly ILister<EndpointSlice> _slices;
    private readonly TimeProvider _time;
    private readonly ILogger _log;

    public ClusterWatcher(KubeClient client, TimeProvider time, ILoggerFactory logs)
    {
        (_time, _log, _queue, _informers) = (time, logs.CreateLogger("gateway"), new(time), new(client, logs, time));
        _demand = new DemandWatcher(client, _informers, Changed, time, _log);
        _routes = [.. GatewayApi.Routes.Select(type => new CustomInformer<RouteObject>(client, type, Changed, time, _log))];
        _certificates = new(client, CertificateFiles.Of, error => new(null, error), Changed, time, _log);
        _bundles = new(client, CertificateFiles.Of, error => new(null, error), Changed, time, _log);
        _services = Follow(_informers.For<Service, Service>(Kept));
        _nodes = Follow(_informers.For<Node, Node>(n =>
            new() { Metadata = n.Identity, Status = new() { Addresses = n.Status?.Addresses } }));
        var slices = _informers.For<EndpointSlice, EndpointSlice>(Kept);
        _slices = slices.Lister;
        slices.AddIndex(ByService, slice => [ServiceOf(slice)]);
        slices.AddHandler(slice => Changed([slice]), (old, now) => Changed([old, now]), slice => Changed([slice]));
    }

    public EndpointTable Endpoints { get; } = new();

    /// <summary>Whether the add-on's Service has no ready pod, so that its address refuses connections.</summary>
    public bool AwaitsReadyPod => _services.Get(OwnService) is not null && !OwnEndpoints.Any();

    private IEnumerable<Endpoint> OwnEndpoints => _slices.ByIndex(ByService, OwnService).SelectMany(s => s.Endpoints ?? []);

    /// <param name="apply">Gets one plan at a time, and whether all its Secrets have been asked for. It is retried if it throws.</param>
    public Task RunAsync(Func<GatewayPlan, bool, CancellationToken, Task> apply, CancellationToken cancellationToken) => new LoopGroup()
        .Add("informers", _informers.RunAsync)
        .Add("classes and gateways", _demand.RunAsync)
        .Add("routes", stop => Task.WhenAll(_routes.Select(routes => routes.RunAsync(stop))))
        .Add("plans", async stop =>
        {
            await _informers.WaitForSyncAsync(stop);
            _queue.Add(PlanKey);
            await ReconcileLoop.RunAsync(_queue, workers: 1, (_, token) => PlanAsync(apply, token), _log, stop);
        })
        .RunAsync(cancellationToken);

    public async ValueTask DisposeAsync()
    {
        await _certificates.DisposeAsync();
        await _bundles.DisposeAsync();
    }

    private static Service Kept(Service service) => new()
    {
        Metadata = service.Key == OwnService ? service.Identity with { Annotations = service.Annotations }
            : service.Annotations.Keys.Where(IngressAccessControl.IsReadFromServices).ToList() is { Count: > 0 } keys
            ? service.Identity with { Annotations = keys.ToDictionary(key => key, key => service.Annotations[key]) }
            : service.Identity,
        Spec = new ServiceSpec { Type = service.Spec?.Type, Ports = service.Spec?.Ports, ExternalName = service.Spec?.ExternalName },
        Status = service.Spec?.Type == "LoadBalancer" ? service.Status : null,
    };

    private static EndpointSlice Kept(EndpointSlice slice) => new()
    {
        Metadata = slice.Identity with { Labels = slice.Labels.Where(l => l.Key == WellKnownLabels.ServiceName).ToDictionary() },
        Ports = slice.Ports,
        Endpoints = slice.Endpoints?.Where(e => e.Conditions?.Ready != false)
            .Select(e => new Endpoint { Addresses = e.Addresses, NodeName = e.NodeName }).ToList(),
    };

    private static string ServiceOf(EndpointSlice slice) =>
        $"{slice.Namespace}/{slice.Labels.GetValueOrDefault(WellKnownLabels.ServiceName)}";

    private async Task PlanAsync(Func<GatewayPlan, bool, CancellationToken, Task> apply, CancellationToken cancellationToken)
    {
        if (!_routes.All(routes => routes.HasSynced) || _demand.Read() is not { } demand) return;

        var (certificates, hasCertificates) = await _certificates.FollowAsync(demand.Secrets);
        var (bundles, hasBundles) = await _bundles.FollowAsync(demand.ConfigMaps);
        List<RouteObject> routes = [.. _routes.SelectMany(ofKind => ofKind.Objects)];
        var state = new ClusterState(demand, routes, _services, certificates, Addresses(), _time.GetUtcNow()) { Bundles = bundles };
        await apply(GatewayPlan.For(state), hasCertificates && hasBundles, cancellationToken);
    }

    /// <summary>Those of the add-on's load balancer. Without one, those of the nodes on which its pod is ready.</summary>
    private List<string> Addresses()
    {
        var addresses = _services.Get(OwnService) is { Spec.Type: "LoadBalancer" } service
            ? GatewayExposure.AddressesOf(service)
            : OwnEndpoints.SelectMany(e => _nodes.Get(e.NodeName ?? "")?.PublishedIPs ?? []);
        return [.. addresses.Distinct().Order(StringComparer.Ordinal)];
    }

    private ILister<T> Follow<T>(SharedInformer<T> informer)
        where T : class, IKubeObject
    {
        informer.AddHandler(_ => Changed(), (_, _) => Changed(), _ => Changed());
        return informer.Lister;
    }

    private void Changed() => _queue.AddAfter(PlanKey, Batching);

    private void Changed(EndpointSlice[] slices)
    {
        foreach (var service in slices.Select(ServiceOf).Distinct())
        {
            Endpoints.Set(service, _slices.ByIndex(ByService, service));
            if (service == OwnService) Changed();
        }
    }
}
