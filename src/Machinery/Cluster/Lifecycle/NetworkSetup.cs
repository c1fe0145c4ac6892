using MiniKube.Machinery.Cluster.Machine;
using MiniKube.Machinery.Cluster.Network;
using MiniKube.Machinery.Cluster.Planning;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Machinery.Cluster.Lifecycle;

/// <summary>Creates or repairs the network of a cluster without containers: the bridge, the way out and the name servers.</summary>
internal sealed class NetworkSetup(ClusterPlan plan, Progress progress)
{
    /// <param name="isRunning">Whether processes of the cluster run. Its nodes may then have been disconnected on purpose.</param>
    /// <returns>How many namespaces were created.</returns>
    /// <exception cref="ClusterException">A step failed, or the machine's firewall still blocks the nodes.</exception>
    public async Task<int> RunAsync(bool isRunning, CancellationToken cancellationToken)
    {
        var created = await BridgeNetwork.EnsureAsync(plan, progress, cancellationToken).ConfigureAwait(false);
        await WayOut.OpenAsync(plan, cancellationToken).ConfigureAwait(false);
        if (plan.Spec.HasResolver) await RedirectQueriesAsync(cancellationToken).ConfigureAwait(false);
        if (await NetworkChecks.FirewallAsync(plan, cancellationToken).ConfigureAwait(false) is not { } problem) return created;
        MachineProblem.Report([problem with { IsFatal = !isRunning }], progress);
        return created;
    }

    private async Task RedirectQueriesAsync(CancellationToken cancellationToken)
    {
        var script = NodeNameServers.Script(plan, NameServers.Read());
        foreach (var n in plan.NodeNumbers)
        {
            var result =
                await Tool.RunInAsync([$"--net=/run/netns/{ClusterNetwork.NodeNamespace(n)}"], ["sh", "-e"], script, cancellationToken)
                .ConfigureAwait(false);
            if (result.ExitCode != 0)
                progress.Line("!", "network", $"{ClusterNetwork.NodeName(n)} cannot resolve names: {result.Error.Split('\n')[0]}");
        }
    }
}
