using MiniKube.Machinery.Api.Types.Devices;
using MiniKube.Node.Simulator.Behaviors;

namespace MiniKube.Node.Simulator.Devices;

/// <summary>What a driver or a device plugin would publish about the GPUs of a node. Pure.</summary>
internal static class GpuPlan
{
    private const string Prefix = NodeGpus.Driver + "/";
    private const string Model = Prefix + "model", Memory = Prefix + "memory", Linked = Prefix + "linked";

    /// <summary>Names the extended resource that the node has reported, so that a start with other settings can remove it.</summary>
    private const string ResourceAnnotation = Prefix + "resource";
    private const int MaxNameLength = 253;

    public static string SliceName(string node) => $"{node}-{NodeGpus.Driver}" is { Length: <= MaxNameLength } name ? name : node;

    public static DeviceClass Class(string pool) => new()
    {
        Metadata = new() { Name = NodeGpus.Driver, Labels = new Dictionary<string, string> { [SimulatorKeys.Pool] = pool } },
        Spec = new() { Selectors = [new() { Cel = new() { Expression = $"device.driver == \"{NodeGpus.Driver}\"" } }] },
    };

    /// <summary>The Node with the labels and the extended resource of these GPUs, and without those of earlier ones.</summary>
    public static KubeNode Reported(KubeNode node, NodeGpus? gpus)
    {
        var earlier = node.Annotations.GetValueOrDefault(ResourceAnnotation);
        if (gpus is null && earlier is null && !node.Labels.ContainsKey(Model)) return node;
        var (labels, annotations) = (Without(node.Labels, Model, Memory, Linked), Without(node.Annotations, ResourceAnnotation));
        var (capacity, allocatable) = (Without(node.Status!.Capacity!, earlier), Without(node.Status.Allocatable!, earlier));
        if (gpus?.Spec is { } spec) (labels[Model], labels[Memory], labels[Linked]) = (spec.Model, $"{spec.Memory}", $"{spec.Linked}");
        if (gpus?.Spec.Resource is { } resource)
        {
            annotations[ResourceAnnotation] = resource;
            (capacity[resource], allocatable[resource]) = (Quantity.FromValue(gpus.Spec.Count), Quantity.FromValue(gpus.Healthy.Count()));
        }

        return node with
        {
            Metadata = node.Metadata! with { Labels = labels, Annotations = annotations },
            Status = node.Status with { Capacity = capacity, Allocatable = allocatable },
        };
    }

    /// <summary>The next generation of the node's pool, which consists of this one slice.</summary>
    public static ResourceSlice Slice(KubeNode node, NodeGpus gpus, ResourceSlice? stored) => new()
    {
        Metadata = (stored?.Metadata ?? new ObjectMeta { Name = SliceName(node.Name) }) with
        {
            Labels = stored?.Labels ?? new Dictionary<string, string> { [SimulatorKeys.Pool] = node.Labels[SimulatorKeys.Pool] },
            OwnerReferences = [new() { ApiVersion = "v1", Kind = "Node", Name = node.Name, Uid = node.Uid, Controller = true }],
        },
        Spec = new()
        {
            Driver = NodeGpus.Driver,
            NodeName = node.Name,
            Pool = new() { Name = node.Name, Generation = (stored?.Spec?.Pool?.Generation ?? 0) + 1, ResourceSliceCount = 1 },
            Devices = [.. gpus.All.Select(index => DeviceOf(gpus, index, stored?.Spec?.Devices?.ElementAtOrDefault(index)))],
        },
    };

    private static Device DeviceOf(NodeGpus gpus, int index, Device? stored) => new()
    {
        Name = NodeGpus.NameOf(index),
        Attributes = new Dictionary<string, DeviceAttribute>
        {
            ["index"] = new() { IntValue = index },
            ["linkGroup"] = new() { IntValue = gpus.LinkGroupOf(index) },
            ["model"] = new() { StringValue = gpus.Spec.Model },
        },
        Capacity = new Dictionary<string, DeviceCapacity> { ["memory"] = new() { Value = gpus.Spec.Memory } },
        Taints = gpus.IsHealthy(index) ? null :
            [new() { Key = Prefix + "unhealthy", Effect = Taints.NoSchedule, TimeAdded = stored?.Taints is [var t] ? t.TimeAdded : null }],
    };

    private static Dictionary<string, T> Without<T>(IReadOnlyDictionary<string, T> all, params string?[] keys) =>
        all.Where(pair => !keys.Contains(pair.Key)).ToDictionary(StringComparer.Ordinal);
}
