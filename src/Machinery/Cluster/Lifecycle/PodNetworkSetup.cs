using System.Net;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster.Joining;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Network;
using MiniKube.Machinery.Cluster.Observation.Machines;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Machinery.Cluster.Lifecycle;

/// <summary>Makes sure that the pods of machines reach each other, after a join and after a change of <c>--pod-network</c>. A machine that
/// is down is only reported.</summary>
public sealed class PodNetworkSetup(LocalCluster cluster, Progress progress, TimeProvider time)
{
    private const string Step = "pod network";
    private const int TestsAfterChange = 3;

    private static readonly TimeSpan FollowLimit = TimeSpan.FromSeconds(30), PollInterval = TimeSpan.FromMilliseconds(250);

    private readonly MachineSpec _machine = cluster.Spec.RequireMachine();

    /// <exception cref="ClusterException">A running cluster cannot make this change.</exception>
    public static void RequireChangeable(string from, string to)
    {
        if (from != to && (from == "none" || to == "none"))
            throw new ClusterException($"--pod-network cannot be changed from {from} to {to}, because running pods cannot move to another "
                + "CNI plugin; that needs a new cluster");
    }

    /// <summary>Tries the paths from this machine to the others, and chooses VXLAN if its direct routes are dropped.</summary>
    /// <exception cref="ClusterException">There is no path to a machine that runs.</exception>
    public async Task JoinAsync(CancellationToken cancellationToken)
    {
        if (!_machine.HasPodNetwork) return;
        var nodes = await ListNodesAsync(cancellationToken).ConfigureAwait(false);
        await using var client = cluster.ConnectAsNode(cluster.PatientOptions);
        if (HasDroppingNeighbor(nodes, MachineNetwork.EthernetSubnet(_machine.Address)))
            await MarkAsync(client, _machine.Name, true, cancellationToken).ConfigureAwait(false);
        await SearchAsync(client, nodes, [_machine.Name], 1,
            $"Then repeat this command; {_machine.Name} stays in the cluster", cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Gives the cluster this machine's pod network, and tries all paths.</summary>
    /// <param name="before">The cluster's settings, which are put back if a path does not work.</param>
    /// <exception cref="ClusterException">There is no path between two machines that run.</exception>
    public async Task ChangeAsync(KubeClient admin, ClusterSettings before, CancellationToken cancellationToken)
    {
        RequireChangeable(before.PodNetwork, _machine.PodNetwork);
        if (!_machine.HasPodNetwork) return;
        await ClusterRecord.PublishAsync(admin, before with { PodNetwork = _machine.PodNetwork }, cancellationToken).ConfigureAwait(false);
        var nodes = await WaitForAgentsAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            await SearchAsync(admin, nodes, [.. nodes.Select(node => node.Name)], TestsAfterChange,
                $"Then repeat this command; the pod network stays {before.PodNetwork}", cancellationToken).ConfigureAwait(false);
        }
        catch (ClusterException e) when (before.PodNetwork == _machine.PodNetwork)
        {
            // Nothing has changed, and the command may have other settings to apply.
            progress.Line("!", Step, e.Message);
        }
        catch (ClusterException)
        {
            await ClusterRecord.PublishAsync(admin, before, cancellationToken).ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>What one machine has found holds for its subnet, also while the others there are down.</summary>
    internal static bool HasDroppingNeighbor(IEnumerable<Node> nodes, IPNetwork? subnet) => nodes.Where(NodePodNetwork.DropsDirectRoutes)
        .Any(node => KnownMachine.Of(node) is { } machine && subnet?.Contains(IPAddress.Parse(machine.Address)) == true);

    /// <returns>Null if there is a path between all machines that were tried.</returns>
    internal static string? Refusal(IEnumerable<PodLink> links) =>
        links.Where(link => link.State == PodLinkState.TunnelBlocked).ToList() is not { Count: > 0 } blocked ? null
        : $"no packets get between the pods of {string.Join(", or of ", blocked.Select(Pair))}. They need VXLAN, and UDP port "
            + $"{MachinePorts.Vxlan} seems to be blocked. Open it in both directions between "
            + string.Join(", ", blocked.SelectMany(link => (string[])[link.One.Address, link.Other.Address]).Distinct())
            + " (in a cloud, in the security group), and let the machines' firewalls forward the packets of pods.";

    internal static IEnumerable<string> Warnings(PodLinks found) =>
    [
        .. found.Untried.Select(machine => $"the paths to {machine.Key} were not tried ({machine.Value}); later, run `mk doctor`"),
        .. found.Links.Where(link => link.State != PodLinkState.Works).Select(link => link.State == PodLinkState.LosesLargePackets
            ? $"large packets do not get between the pods of {Pair(link)}; see `mk doctor`"
            : $"no packets get between the pods of {Pair(link)}, because a proxy has not written its route; see `mk logs proxy` on both"),
    ];

    /// <returns>Null if no path is known to work.</returns>
    internal static string? Summary(PodLinks found) =>
        found.Links.Where(link => link.State == PodLinkState.Works).ToList() is not { Count: > 0 } working ? null
        : $"carries packets between {string.Join(", ", working.SelectMany(link => link.Ends).Distinct().Order(StringComparer.Ordinal))}"
            + (working.TrueForAll(link => link.UsesTunnel) ? " through VXLAN"
                : working.Exists(link => link.UsesTunnel) ? " by direct routes and VXLAN" : " by direct routes");

    private static string Pair(PodLink link) => $"{link.One.Name} and {link.Other.Name}";

    private static Task MarkAsync(KubeClient client, string node, bool drops, CancellationToken cancellationToken) =>
        NodePodNetwork.AnnotateAsync(client, node,
            new JsonObject { [NodePodNetwork.DirectRoutesKey] = drops ? NodePodNetwork.Dropped : null }, cancellationToken);

    private async Task SearchAsync(KubeClient client, IReadOnlyList<Node> nodes, HashSet<string> subjects, int testsForSuccess,
        string afterRefusal, CancellationToken cancellationToken)
    {
        if (nodes.Count < 2 || subjects.Count == 0) return;
        var isUp = nodes.ToLookup(node => node.IsReady || node.Name == _machine.Name);
        var machines = isUp[true].Select(KnownMachine.Of).OfType<KnownMachine>().ToList();
        var search = new PodPathSearch(_machine.Name, stop => new PodNetworkTest(cluster, time).RunAsync(machines, stop),
            (node, drops, stop) => MarkAsync(client, node, drops, stop), time)
        {
            Subjects = subjects,
            TestsForSuccess = testsForSuccess,
        };
        var found = await progress.StepAsync(Step, async () =>
        {
            var result = await search.RunAsync(cancellationToken).ConfigureAwait(false);
            return Refusal(result.Links) is { } refusal ? throw new ClusterException($"{refusal} {afterRefusal}") : result;
        }, Summary).ConfigureAwait(false);
        var untried = found.Untried.Concat(isUp[false].Select(node => KeyValuePair.Create(node.Name, "it is not Ready"))).ToDictionary();
        foreach (var warning in Warnings(found with { Untried = untried })) progress.Lacks(Step, Installation.Hint(warning));
    }

    /// <summary>A machine that has just failed is still Ready, so this does not wait for long.</summary>
    private async Task<IReadOnlyList<Node>> WaitForAgentsAsync(CancellationToken cancellationToken)
    {
        var begin = time.GetTimestamp();
        while (true)
        {
            var nodes = await ListNodesAsync(cancellationToken).ConfigureAwait(false);
            var isBehind = nodes.Any(node => node.IsReady && NodePodNetwork.ModeOf(node) is { } mode && mode != _machine.PodNetwork);
            if (!isBehind || time.GetElapsedTime(begin) > FollowLimit) return nodes;
            await Task.Delay(PollInterval, time, cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task<IReadOnlyList<Node>> ListNodesAsync(CancellationToken cancellationToken)
    {
        await using var client = KubeClient.FromKubeConfig(new KnownMachines(cluster).Kubeconfig("proxy"), cluster.PatientOptions);
        return [.. (await client.Resource<Node>().ListAsync(null, null, cancellationToken).ConfigureAwait(false)).Items];
    }
}
