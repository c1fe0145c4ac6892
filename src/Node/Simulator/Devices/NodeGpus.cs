using MiniKube.Node.Simulator.Behaviors;

namespace MiniKube.Node.Simulator.Devices;

/// <summary>The GPUs of one node, and their health.</summary>
/// <param name="Failed">One bit for each GPU.</param>
internal sealed record NodeGpus(string Node, SimulatedGpus Spec, ulong Failed)
{
    /// <summary>Also the name of the DeviceClass.</summary>
    public const string Driver = "gpu.simulator.mk.dev";

    public IEnumerable<int> All => Enumerable.Range(0, Spec.Count);

    public IEnumerable<int> Healthy => All.Where(IsHealthy);

    /// <summary>Null if nodes have no GPUs.</summary>
    public static NodeGpus? Of(KubeNode node, SimulatedGpus? spec) => spec is null ? null : new(node.Name, spec,
        Enumerable.Range(0, spec.Count).Where(index => node.Annotations.GetValueOrDefault(SimulatorKeys.FailedGpu(index)) == "true")
            .Aggregate(0UL, (bits, index) => bits | (1UL << index)));

    public static string NameOf(int index) => $"gpu-{index}";

    public bool IsHealthy(int index) => (Failed & (1UL << index)) == 0;

    public int LinkGroupOf(int index) => index / Spec.Linked;

    /// <summary>How the status of a container names a GPU.</summary>
    public string IdOf(int index) => Spec.Resource is null ? $"{Driver}/{Node}/{NameOf(index)}" : NameOf(index);
}
