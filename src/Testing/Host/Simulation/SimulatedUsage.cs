using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Metrics;
using MiniKube.Node.Simulator.Running;

namespace MiniKube.Testing.Host.Simulation;

/// <summary>The metrics of simulated pods and nodes at one moment.</summary>
internal sealed class SimulatedUsage(SimulatorControl control, DateTimeOffset now)
{
    /// <summary>Autoscalers ignore a new pod until it has been ready for a whole window.</summary>
    private const string Window = "1s";

    /// <returns>Null unless a running container has a usage. An autoscaler would scale down if it saw zero instead.</returns>
    public PodMetrics? OfPod(Pod pod)
    {
        if (!control.IsAlive(pod.Spec?.NodeName ?? "")) return null;
        var running = RequestedContainer.StatusesOf(pod).Where(status => status.State?.Running is not null)
            .Select(status => (status.Name, Output: control.OutputOf(pod, status.Name))).ToList();
        return running.TrueForAll(c => c.Output is { Cpu: null, Memory: null }) ? null : new()
        {
            Metadata = MetadataOf(pod),
            Timestamp = now,
            Window = Window,
            Containers = [.. running.Select(c => new ContainerMetrics { Name = c.Name, Usage = Amounts(c.Output.Cpu, c.Output.Memory) })],
        };
    }

    /// <returns>The sum of the node's pods, or null if it is dead or not simulated.</returns>
    public NodeMetrics? OfNode(IKubeObject node, IEnumerable<Pod> pods)
    {
        if (!control.IsAlive(node.Name)) return null;
        var containers = pods.SelectMany(pod => OfPod(pod)?.Containers ?? []).ToList();
        return new() { Metadata = MetadataOf(node), Timestamp = now, Window = Window, Usage = Amounts(Sum("cpu"), Sum("memory")) };

        Quantity Sum(string resource) => containers.Aggregate(Quantity.Zero, (sum, container) => sum + container.Usage![resource]);
    }

    private static Dictionary<string, Quantity> Amounts(Quantity? cpu, Quantity? memory) =>
        new(StringComparer.Ordinal) { ["cpu"] = cpu ?? Quantity.Zero, ["memory"] = memory ?? Quantity.Zero };

    private ObjectMeta MetadataOf(IKubeObject item) =>
        new() { Name = item.Name, Namespace = item.Metadata?.Namespace, Labels = item.Metadata?.Labels, CreationTimestamp = now };
}
