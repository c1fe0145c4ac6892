using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Machinery.Cluster.Faults;

/// <summary>Cuts the connections of processes with iptables, and leaves whole nodes to the <see cref="IFaultProvider"/>.</summary>
internal sealed class NetworkCuts(LocalCluster cluster)
{
    private static readonly string[] Removal =
    [
        $"-D OUTPUT -j {CutRules.Sent}", $"-D INPUT -j {CutRules.Received}",
        $"-F {CutRules.Sent}", $"-F {CutRules.Received}", $"-X {CutRules.Sent}", $"-X {CutRules.Received}",
    ];

    private readonly IFaultProvider _provider = cluster.Kind.FaultsOf(cluster);

    /// <exception cref="ClusterException">The cut is not possible.</exception>
    public void Require(Fault cut)
    {
        if (cluster.NodeNumber(cut.Target) > 0)
        {
            if (cut.From is not null && !cut.IsMachine)
                throw new ClusterException($"{cut.Target} can only be cut off from everything, without --from");
            cluster.Containers.FirstOrDefault(c => c.Name == cut.Target)?.RequirePid();
            return;
        }

        var (process, from) = (cluster.Process(cut.Target), cut.From is null ? null : cluster.Process(cut.From));
        if (process == from) throw new ClusterException($"{cut.Target} cannot be cut off from itself");
        if (from is not null && from.Spec.NetworkNamespace != process.Spec.NetworkNamespace)
            throw new ClusterException(
                $"{cut.Target} and {cut.From} are in different networks, so they can only be cut off from everything, without --from");
    }

    /// <summary>Replaces the cuts of one moment by those of another.</summary>
    public async Task ReplaceAsync(IReadOnlyList<Fault> before, IReadOnlyList<Fault> after, CancellationToken cancellationToken)
    {
        await _provider.ReplaceNodeCutsAsync(OfNodes(before), OfNodes(after), cancellationToken).ConfigureAwait(false);
        var (old, now) = (ByNetwork(before), ByNetwork(after));
        foreach (var network in old.Select(g => g.Key).Union(now.Select(g => g.Key)))
        {
            await RemoveAsync(network, old[network].Count(), cancellationToken).ConfigureAwait(false);
            if (now.Contains(network)) await AddAsync(network, [.. now[network]], cancellationToken).ConfigureAwait(false);
        }
    }

    private List<Fault> OfNodes(IEnumerable<Fault> cuts) => [.. cuts.Where(f => cluster.NodeNumber(f.Target) > 0)];

    private ILookup<string, ProcessCut> ByNetwork(IEnumerable<Fault> cuts) => cuts
        .Where(f => cluster.NodeNumber(f.Target) == 0)
        .ToLookup(f => cluster.Process(f.Target).Spec.NetworkNamespace ?? "", f => new ProcessCut(
            TrafficGroup.Number(cluster.Process(f.Target).Spec),
            f.From is null ? null : TrafficGroup.Number(cluster.Process(f.From).Spec)));

    private async Task AddAsync(string network, IReadOnlyList<ProcessCut> cuts, CancellationToken cancellationToken)
    {
        var rules = CutRules.Text(cuts, _provider.DeviceOf(network));
        (await InAsync(network, "iptables-restore -w --noflush", rules, cancellationToken).ConfigureAwait(false))?.Require();
    }

    /// <summary>
    /// Removes the rules, and has the kernel forget the marked connections. It recognizes them again by their next packet, without a mark.
    /// Each command fails if there is nothing to remove.
    /// </summary>
    private async Task RemoveAsync(string network, int cuts, CancellationToken cancellationToken)
    {
        if (cuts == 0) return;
        foreach (var rule in Removal) await InAsync(network, "iptables -w " + rule, null, cancellationToken).ConfigureAwait(false);
        for (var bit = 0; bit < 2 * cuts; bit++)
            await InAsync(network, $"conntrack -D --mark {1u << bit}/{1u << bit}", null, cancellationToken).ConfigureAwait(false);
    }

    /// <param name="network">Empty for that of the control plane, which is this program's.</param>
    /// <returns>Null if the network has ended with its container.</returns>
    public async Task<ToolResult?> InAsync(string network, string command, string? input, CancellationToken cancellationToken)
    {
        string[]? namespaces = network.Length == 0 ? []
            : cluster.Processes.First(p => p.Spec.NetworkNamespace == network).Container is not { } node ? [$"--net=/run/netns/{network}"]
            : node.Pid is { } pid ? [$"--target={pid}", "--net"]
            : null;
        return namespaces is null
            ? null
            : await Tool.RunInAsync(namespaces, command.Split(' '), input, cancellationToken).ConfigureAwait(false);
    }
}
