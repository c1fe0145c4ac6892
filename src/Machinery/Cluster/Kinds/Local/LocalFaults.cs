using MiniKube.Machinery.Cluster.Faults;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Network;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Machinery.Cluster.Kinds.Local;

/// <summary>Cuts off a node by disabling its port of the bridge.</summary>
internal class LocalFaults(LocalCluster cluster) : IFaultProvider
{
    public string? Boot => null;

    protected LocalCluster Cluster { get; } = cluster;

    public virtual string? DeviceOf(string network) => network.Length == 0 ? BridgeNetwork.MachineDevice : BridgeNetwork.NodeDevice;

    public Task<Fault> PlanNodeCutAsync(string node, string? from, CancellationToken cancellationToken) =>
        Task.FromResult(new Fault(FaultKind.Cut, node, from is null ? null : Cluster.Faults.FullName(from)));

    public async Task ReplaceNodeCutsAsync(IReadOnlyList<Fault> before, IReadOnlyList<Fault> after, CancellationToken cancellationToken)
    {
        foreach (var cut in before.Union(after))
            await ConnectAsync(Cluster.NodeNumber(cut.Target), !after.Contains(cut), cancellationToken).ConfigureAwait(false);
    }

    protected virtual Task ConnectAsync(int node, bool isConnected, CancellationToken cancellationToken) =>
        BridgeNetwork.ConnectAsync(node, isConnected, cancellationToken);
}
