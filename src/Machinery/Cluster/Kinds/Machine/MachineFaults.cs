using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Machinery.Cluster.Kinds.Machine;

/// <summary>Cuts off the machine by the addresses of the others.</summary>
internal sealed class MachineFaults(LocalCluster cluster) : IFaultProvider
{
    public string? Boot => File.ReadAllText("/proc/sys/kernel/random/boot_id").Trim();

    public string? DeviceOf(string network) => null;

    public Task<Fault> PlanNodeCutAsync(string node, string? from, CancellationToken cancellationToken) =>
        new MachineCuts(cluster).PlanAsync(from, cancellationToken);

    public Task ReplaceNodeCutsAsync(IReadOnlyList<Fault> before, IReadOnlyList<Fault> after, CancellationToken cancellationToken) =>
        before.Count + after.Count == 0 ? Task.CompletedTask : new MachineCuts(cluster).ReplaceAsync([.. after], cancellationToken);
}
