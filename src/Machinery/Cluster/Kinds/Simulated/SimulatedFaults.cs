using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Machinery.Cluster.Kinds.Simulated;

/// <summary>Simulated nodes have no network. A bridge on this machine belongs to another cluster.</summary>
internal sealed class SimulatedFaults : IFaultProvider
{
    public string? Boot => null;

    public string? DeviceOf(string network) => null;

    public Task<Fault> PlanNodeCutAsync(string node, string? from, CancellationToken cancellationToken) =>
        throw new ClusterException($"{node} is simulated, and has no network to cut");

    public Task ReplaceNodeCutsAsync(IReadOnlyList<Fault> before, IReadOnlyList<Fault> after, CancellationToken cancellationToken) =>
        Task.CompletedTask;
}
