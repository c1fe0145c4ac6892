using MiniKube.Machinery.Cluster.Network;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Faults;

/// <summary>Cuts connections with iptables, and whole nodes by disabling their port of the switch. The switch of containers belongs to
/// Docker, so such a node drops all packets itself.</summary>
internal sealed class NetworkCuts(LocalCluster cluster)
{
    private static readonly string[] Removal =
    [
        $"-D OUTPUT -j {CutRules.Sent}", $"-D INPUT -j {CutRules.Received}",
        $"-F {CutRules.Sent}", $"-F {CutRules.Received}", $"-X {CutRules.Sent}", $"-X {CutRules.Received}",
    ];

    private static readonly string[] Isolation =
        [$"PREROUTING -t raw -i {ClusterContainer.Device} -j DROP", $"POSTROUTING -t mangle -o {ClusterContainer.Device} -j DROP"];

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
        foreach (var end in new[] { process, from }.OfType<ClusterProcess>())
            if (end.Find() is { } running && !TrafficGroup.IsIn(running.Pid, end.Spec))
                throw new ClusterException($"{end.Name} was started by an older mk; restart it first: mk stop {end.Name} && mk start {end.Name}");
    }

    /// <summary>Replaces the cuts of one moment by those of another.</summary>
    public async Task ReplaceAsync(IReadOnlyList<Fault> before, IReadOnlyList<Fault> after, CancellationToken cancellationToken)
    {
        if (before.Concat(after).Any(f => f.IsMachine))
            await new MachineCuts(cluster).ReplaceAsync([.. after.Where(f => f.IsMachine)], cancellationToken).ConfigureAwait(false);
        foreach (var fault in before.Concat(after).Where(f => !f.IsMachine && cluster.NodeNumber(f.Target) > 0).Distinct())
            await ConnectAsync(cluster.NodeNumber(fault.Target), !after.Contains(fault), cancellationToken).ConfigureAwait(false);
        var (old, now) = (ByNetwork(before), ByNetwork(after));
        foreach (var network in old.Select(g => g.Key).Union(now.Select(g => g.Key)))
        {
            await RemoveAsync(network, old[network].Count(), cancellationToken).ConfigureAwait(false);
            if (now.Contains(network)) await AddAsync(network, [.. now[network]], cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task ConnectAsync(int node, bool isConnected, CancellationToken cancellationToken)
    {
        if (!cluster.Spec.HasContainers)
        {
            await BridgeNetwork.ConnectAsync(node, isConnected, cancellationToken).ConfigureAwait(false);
            return;
        }

        var network = ClusterNetwork.NodeNamespace(node);
        foreach (var rule in Isolation)
        {
            var exists = await InAsync(network, $"iptables -w -C {rule}", null, cancellationToken).ConfigureAwait(false) is { ExitCode: 0 };
            if (exists != isConnected) continue;
            var change = isConnected ? "-D" : "-I";
            (await InAsync(network, $"iptables -w {change} {rule}", null, cancellationToken).ConfigureAwait(false))?.Require();
        }
    }

    private ILookup<string, ProcessCut> ByNetwork(IEnumerable<Fault> cuts) => cuts
        .Where(f => cluster.NodeNumber(f.Target) == 0)
        .ToLookup(f => cluster.Process(f.Target).Spec.NetworkNamespace ?? "", f => new ProcessCut(
            TrafficGroup.Number(cluster.Process(f.Target).Spec),
            f.From is null ? null : TrafficGroup.Number(cluster.Process(f.From).Spec)));

    private async Task AddAsync(string network, IReadOnlyList<ProcessCut> cuts, CancellationToken cancellationToken)
    {
        var device = cluster.Spec.Machine is not null ? null
            : cluster.Spec.HasContainers ? ClusterContainer.Device
            : network.Length == 0 ? BridgeNetwork.MachineDevice
            : BridgeNetwork.NodeDevice;
        var rules = CutRules.Text(cuts, device);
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
    private async Task<ToolResult?> InAsync(string network, string command, string? input, CancellationToken cancellationToken)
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
