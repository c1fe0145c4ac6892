using MiniKube.Machinery.Cluster.Faults;
using MiniKube.Machinery.Cluster.Kinds.Local;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Kinds.Compose;

/// <summary>The switch belongs to Docker, so a node that is cut off drops all packets itself.</summary>
internal sealed class ComposeFaults(LocalCluster cluster) : LocalFaults(cluster)
{
    private static readonly string[] Isolation =
        [$"PREROUTING -t raw -i {ClusterContainer.Device} -j DROP", $"POSTROUTING -t mangle -o {ClusterContainer.Device} -j DROP"];

    public override string? DeviceOf(string network) => ClusterContainer.Device;

    protected override async Task ConnectAsync(int node, bool isConnected, CancellationToken cancellationToken)
    {
        foreach (var rule in Isolation)
        {
            var exists = await IptablesAsync("-C", rule).ConfigureAwait(false) is { ExitCode: 0 };
            if (exists == isConnected) (await IptablesAsync(isConnected ? "-D" : "-I", rule).ConfigureAwait(false))?.Require();
        }

        Task<ToolResult?> IptablesAsync(string action, string rule) =>
            new NetworkCuts(Cluster).InAsync(ClusterNetwork.NodeNamespace(node), $"iptables -w {action} {rule}", null, cancellationToken);
    }
}
