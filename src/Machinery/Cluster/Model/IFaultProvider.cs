using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Machinery.Cluster.Model;

/// <summary>The part of a cluster's faults that depends on what connects the nodes.</summary>
public interface IFaultProvider
{
    /// <summary>The current boot, if the cluster starts by itself after a reboot, which ends its faults. Null if they stay recorded until
    /// they are healed.</summary>
    string? Boot { get; }

    /// <summary>The device that leads from a network namespace to the rest of the cluster; null if it is not known.</summary>
    /// <param name="network">Empty for that of the control plane.</param>
    string? DeviceOf(string network);

    /// <param name="from">Null for everything else.</param>
    /// <exception cref="ClusterException">There is nothing of that name to cut it off from.</exception>
    Task<Fault> PlanNodeCutAsync(string node, string? from, CancellationToken cancellationToken);

    /// <summary>Replaces the cuts of whole nodes at one moment with those at another.</summary>
    Task ReplaceNodeCutsAsync(IReadOnlyList<Fault> before, IReadOnlyList<Fault> after, CancellationToken cancellationToken);
}
