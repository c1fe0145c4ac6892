using MiniKube.ControlPlane.CloudControllerManager.Providers.Local;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Discovery;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Controllers;

namespace MiniKube.ControlPlane.CloudControllerManager.Controllers.LoadBalancers;

/// <summary>Gives Services of type LoadBalancer the nodes' addresses. Unlike in k3s, no pods run for that: the proxies redirect the
/// addresses in a Service's status. Services compete for ports, so one plan covers them all, and each is then written on its own.</summary>
internal sealed class NodeAddressController : KeyedController
{
    private const string PlanKey = "plan";

    private readonly ServiceWriter _writer;
    private readonly ILister<Service> _services;
    private readonly ILister<Node> _nodes;
    private readonly ILister<PodPorts> _pods;
    private readonly ILister<EndpointSlice> _slices;
    private volatile Dictionary<string, NodeAddresses> _plan = [];

    public NodeAddressController(ControllerContext context)
        : base(context, "service-controller")
    {
        _writer = new ServiceWriter(Client);
        _services = Follow(context.Watch<Service>(), _ => true);
        _nodes = Follow(context.Watch<Node>(), _ => true);
        _pods = Follow(context.Informers.For<Pod, PodPorts>(PodPorts.Of, projection: "network"), pod => pod.Ports.Length > 0);
        _slices = Follow(context.Watch<EndpointSlice>(), slice => _services.Get(ServiceOf(slice))?.Spec?.ExternalTrafficPolicy == "Local");
    }

    protected override async Task ReconcileAsync(string key, CancellationToken cancellationToken)
    {
        if (key == PlanKey) Plan();
        else if (_plan.GetValueOrDefault(key) is { } addresses) await WriteAsync(addresses, cancellationToken);
        else if (_services.Get(key) is { } service && NeedsCleanup(service))
        {
            await _writer.WriteAddressesAsync(service, [], hasFailed: false, cancellationToken);
            await RemoveFinalizerAsync(service, cancellationToken);
        }
    }

    private static bool NeedsCleanup(Service service) => LoadBalancerPlan.NeedsCleanup(service)
        || (service.Spec?.Type != "LoadBalancer" && ServiceWriter.Known(service) is not null);

    private static string ServiceOf(EndpointSlice slice) =>
        $"{slice.Namespace}/{slice.Labels.GetValueOrDefault(WellKnownLabels.ServiceName)}";

    private void Plan()
    {
        var services = _services.List();
        var hostPorts = _pods.List().SelectMany(pod => pod.Ports, (pod, port) => (Pod: pod, Port: port))
            .ToLookup(p => (p.Pod.Node, NodeLoadBalancers.PortName(p.Port.Port, p.Port.Protocol)), p => p.Pod.Key);
        _plan = new NodeAddressPlan(services, _nodes.List(), hostPorts, HasReadyPod).Decide().ToDictionary(a => a.Service.Key);
        foreach (var key in _plan.Keys.Concat(services.Where(NeedsCleanup).Select(s => s.Key))) Queue.Add(key);
    }

    private bool HasReadyPod(Service service, string node) => _slices.InNamespace(service.Namespace)
        .Where(s => ServiceOf(s) == service.Key)
        .SelectMany(s => s.Endpoints ?? []).Any(e => e.NodeName == node && e.Conditions?.Ready != false);

    private async Task WriteAsync(NodeAddresses addresses, CancellationToken cancellationToken)
    {
        var (service, ingress, problem) = addresses;
        if (!await _writer.WriteNodeAddressesAsync(addresses, Now, cancellationToken))
            await RemoveFinalizerAsync(service, cancellationToken);
        else if (problem is null && MetalLbAnnotations.AddressesOf(service) is not null)
            Events.Event(service, "Warning", "AnnotationIgnored", "loadBalancerIPs is ignored, because there is no --load-balancer-pool");
        else if (problem is null) Events.Event(service, "Normal", "EnsuredLoadBalancer", "Ensured load balancer");
        else if (ingress.Count > 0) Events.Event(service, "Warning", "PortUnavailable", problem);
        else Events.Event(service, "Warning", "SyncLoadBalancerFailed", $"Error syncing load balancer: {problem}");
    }

    /// <summary>A Service has it if the cluster had a pool before. There is nothing to release now.</summary>
    private async Task RemoveFinalizerAsync(Service service, CancellationToken cancellationToken)
    {
        if (!ServiceWriter.HasFinalizer(service)) return;
        if (await Client.Resource<Service>().TryRemoveFinalizerAsync(service, ServiceWriter.Finalizer, cancellationToken) is { } error)
            throw error;
    }

    private ILister<T> Follow<T>(SharedInformer<T> informer, Func<T, bool> matters)
        where T : class, IKubeObject
    {
        Watch(informer).AddHandler(o => Changed(o, o), Changed, o => Changed(o, o));
        return informer.Lister;

        void Changed(T before, T now)
        {
            if (matters(before) || matters(now)) Queue.Add(PlanKey);
        }
    }

    private sealed record PodPorts(ObjectMeta? Metadata, string Node, HostPort[] Ports) : IKubeObject
    {
        public string? ApiVersion => "v1";

        public string? Kind => "Pod";

        public static PodPorts Of(Pod pod) =>
            new(pod.Identity, pod.Spec?.NodeName ?? "", pod.Status?.Phase is "Succeeded" or "Failed" ? [] : HostPort.Of(pod));
    }
}
