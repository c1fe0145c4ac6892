using Grpc.Core;
using MiniKube.Machinery.Hosting.Metrics;
using MiniKube.Node.Kubelet.Devices.Claims;
using MiniKube.Node.Kubelet.Devices.Plugins;
using Wire = PodResourcesApi.V1;

namespace MiniKube.Node.Kubelet.Server.Sockets;

/// <summary>The PodResources API. It lists no CPUs or memory, because no container has them exclusively.</summary>
/// <param name="pods">The pods that have not terminated.</param>
internal sealed class PodResourcesService(Func<IEnumerable<Pod>> pods, DeviceLedger ledger, DeviceInventory inventory,
    Func<Pod, Container, IEnumerable<ClaimRecord>> claimsOf, MetricRegistry metrics) : Wire.PodResourcesLister.PodResourcesListerBase
{
    private readonly Counter _requests =
        metrics.Counter("kubelet_pod_resources_endpoint_requests_total", "Requests to the PodResources API.", "server_api_version");

    public override Task<Wire.ListPodResourcesResponse> List(Wire.ListPodResourcesRequest request, ServerCallContext context)
    {
        _requests.With("v1").Increment();
        return Task.FromResult(new Wire.ListPodResourcesResponse { PodResources = { pods().Select(Describe) } });
    }

    public override Task<Wire.GetPodResourcesResponse> Get(Wire.GetPodResourcesRequest request, ServerCallContext context)
    {
        _requests.With("v1").Increment();
        var pod = pods().Where(p => p.Namespace == request.PodNamespace && p.Name == request.PodName)
            .MaxBy(p => p.Metadata?.CreationTimestamp)
            ?? throw new RpcException(new(StatusCode.Unknown, $"pod {request.PodName} in namespace {request.PodNamespace} not found"));
        return Task.FromResult(new Wire.GetPodResourcesResponse { PodResources = Describe(pod) });
    }

    public override Task<Wire.AllocatableResourcesResponse> GetAllocatableResources(Wire.AllocatableResourcesRequest request,
        ServerCallContext context)
    {
        _requests.With("v1").Increment();
        var devices = ledger.Resources.SelectMany(r => inventory.Find(r.Name) is { } plugin ? Describe(r.Name, plugin.Healthy) : []);
        return Task.FromResult(new Wire.AllocatableResourcesResponse { Devices = { devices } });
    }

    private Wire.PodResources Describe(Pod pod)
    {
        var containers = (pod.Spec?.InitContainers ?? []).Where(c => c.IsSidecar()).Concat(pod.Spec?.Containers ?? []);
        return new() { Name = pod.Name, Namespace = pod.Namespace ?? "", Containers = { containers.Select(c => Describe(pod, c)) } };
    }

    private Wire.ContainerResources Describe(Pod pod, Container container) => new()
    {
        Name = container.Name,
        Devices = { ledger.Of(pod, container).SelectMany(a => Describe(a.Resource, a.Devices)) },
        DynamicResources = { claimsOf(pod, container).Select(Describe) },
    };

    /// <summary>As in Kubernetes, there is an entry for each NUMA node of each device.</summary>
    private IEnumerable<Wire.ContainerDevices> Describe(string resource, IEnumerable<string> devices) =>
        from id in devices.Order(StringComparer.Ordinal)
        let nodes = ledger.Find(resource)?.Devices.GetValueOrDefault(id) ?? []
        from topology in nodes.Select(node => new Wire.TopologyInfo { Nodes = { new Wire.NUMANode { ID = node } } }).DefaultIfEmpty()
        select new Wire.ContainerDevices { ResourceName = resource, DeviceIds = { id }, Topology = topology };

    private static Wire.DynamicResource Describe(ClaimRecord claim) =>
        new() { ClaimName = claim.Name, ClaimNamespace = claim.Namespace, ClaimResources = { claim.Devices.Select(Describe) } };

    private static Wire.ClaimResource Describe(PreparedDevice device)
    {
        var described = new Wire.ClaimResource { DriverName = device.Driver, PoolName = device.Pool, DeviceName = device.Name };
        described.CdiDevices.AddRange(device.CdiDevices.Select(name => new Wire.CDIDevice { Name = name }));
        if (device.ShareId is { } share) described.ShareId = share;
        return described;
    }
}
