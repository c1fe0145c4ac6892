using Google.Protobuf;
using MiniKube.Machinery.Limits;
using MiniKube.Node.Kubelet.Model;

namespace MiniKube.Node.Kubelet.Protections.NamespaceBudgets;

/// <summary>Limits the size of container configurations. The runtime keeps several copies of each in memory, even after the pod has
/// terminated. Configurations from before the kubelet last started are not counted. Thread-safe.</summary>
public sealed class ConfigBudget : IPodGuard
{
    private const long Guaranteed = 512 * 1024;
    private const long PerPod = 8 * 1024 * 1024;
    private const int NodeMemoryDivisor = 512;

    /// <summary>The fixed overhead of each sandbox and container of a terminated pod.</summary>
    private const long RecordBytes = 8 * 1024;

    public static readonly Limit OfPod = new("pod-config-bytes", PerPod, "bytes")
    {
        IsForTenants = true,
        Rule = "The configurations of a pod's containers: environments, arguments and mounts. Above it, the container does not start.",
        InKubernetes = "No limit.",
    };

    public static readonly Limit OfNamespace = new("namespace-config-bytes", 4 * PerPod, "bytes")
    {
        IsForTenants = true,
        Amount = "1/512 of the node's memory, and at least 32 MiB",
        Rule = "The container configurations of a namespace on a node. The first 512 KiB of each pod do not count, and half of what "
            + "other namespaces use does. Above it, the container does not start.",
        InKubernetes = "No limit.",
    };

    public static readonly BudgetLimits Limits =
        new("the configuration of the pod's containers (environments, arguments and mounts)", OfPod, OfNamespace);

    private readonly PodBudget _running;

    public ConfigBudget(long nodeMemoryBytes)
    {
        PerNamespace = Math.Max(OfNamespace.Max, nodeMemoryBytes / NodeMemoryDivisor);
        _running = new PodBudget(Limits, Guaranteed, PerPod, PerNamespace);
    }

    public long PerNamespace { get; }

    /// <exception cref="ContainerConfigException">The container would exceed the limit of the pod or its namespace.</exception>
    public void Reserve(Pod pod, Cri.ContainerConfig config)
    {
        if (_running.Reserve(pod, config.Metadata.Name, SizeOf(config)) is { } problem) throw new ContainerConfigException(problem);
    }

    void IPodGuard.PreCreateContainer(Pod pod, Cri.ContainerConfig config) => Reserve(pod, config);

    /// <summary>Stops counting a pod that has terminated.</summary>
    /// <returns>The bytes that the runtime keeps until the pod's containers are removed.</returns>
    public long Release(Pod pod, PodRuntimeState state) =>
        _running.Release(pod.Uid) + (RecordBytes * (state.Sandboxes.Count + state.Containers.Count));

    /// <summary>Roughly the size in JSON, in which the runtime escapes some characters.</summary>
    private static long SizeOf(Cri.ContainerConfig config)
    {
        const int escaped = 6;
        var size = 0L;
        foreach (var b in config.ToByteArray()) size += (char)b is < ' ' or '<' or '>' or '&' ? escaped : 1;
        return size;
    }
}
