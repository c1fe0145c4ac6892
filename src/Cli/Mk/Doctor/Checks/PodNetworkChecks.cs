using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Cluster.Observation.Machines;
using MiniKube.Machinery.Cluster.Observation.Trials;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Cli.Mk.Doctor.Checks;

/// <summary>Whether the pods of each machine reach those of all others, and if not, what is likely to be in the way.</summary>
internal static class PodNetworkChecks
{
    private const int VxlanPort = 8472;

    /// <summary>The two directions between machines are one finding if they fail in the same way.</summary>
    public static IEnumerable<Finding> CarriesPackets(Facts facts) =>
    [
        .. from failure in facts.PodNetwork!.Failures
           select new Finding($"the pod network of {failure.Key} could not be tested: {failure.Value}",
               "Whether its pods reach those of the other machines is not known.", $"on {failure.Key}: mk logs agent")
           { Role = Role.Risk },
        .. from path in facts.PodNetwork.Paths
           where !path.CarriesSmall || !path.CarriesLarge
           group path by (Pair(path), path.CarriesSmall, path.Route) into same
           select Explain(same.First(), bothWays: same.Count() > 1) with
           {
               Places = [same.First().From.Name, same.First().To.Name],
               Paths = [.. same.Select(path => new BrokenPath(path.From.Name, path.To.Name))],
           },
    ];

    /// <summary>The nodes of a local cluster have no probes, so a pod of an add-on on each knocks at one on each other node.</summary>
    public static IEnumerable<Finding> ConnectsLocalNodes(Facts facts) =>
        from result in KnocksBetweenNodes(facts)
        where result.HasFailed
        let target = facts.Objects!.Pods.First(pod => pod.Uid == result.Trial.Target).Spec!.NodeName!
        select new Finding($"no packets get from the pods of {result.Node} to those of {target} and back: {result.Failure}",
            "A route between the nodes is missing, or a firewall drops the packets.", ServiceChecks.RepairNetwork(facts, result.Node))
        { Places = [result.Node, target], Paths = [new(result.Node, target)] };

    public static string? UntriedLocalNodes(Facts facts) => ServiceChecks.Untried(KnocksBetweenNodes(facts));

    private static IEnumerable<TrialResult> KnocksBetweenNodes(Facts facts) =>
        facts.Trials!.Where(result => result.Trial is { Kind: TrialKind.Knock, Pod: not null });

    private static string Pair(PodPath path) => string.Join(' ', new[] { path.From.Name, path.To.Name }.Order(StringComparer.Ordinal));

    private static Finding Explain(PodPath path, bool bothWays)
    {
        var (from, to) = (path.From.Name, path.To.Name);
        var way = bothWays ? $"between the pods of {from} and {to}" : $"from the pods of {from} to those of {to}";
        var link = bothWays ? $"between {path.From.Address} and {path.To.Address}" : $"from {path.From.Address} to {path.To.Address}";
        var forwarding = $"let the firewalls of {from} and {to} forward the packets of pods";
        if (path.CarriesSmall)
        {
            return new Finding($"large packets ({path.Mtu} bytes) do not get {way}",
                $"Small ones do, so the MTU {link} is probably lower than that of the machines' network devices. "
                    + "Connections open, and hang as soon as they carry much data.",
                "give the network devices of both machines the MTU of the path, run `mk upgrade` on them, and restart their pods")
            { Part = Part.PacketSize };
        }

        return path.Route switch
        {
            PodRoute.None => new Finding($"no packets get {way}",
                $"{from} has no route to the pods of {to}, which its proxy should have added.",
                $"on {from}: sudo mk stop proxy && sudo mk start proxy; if that does not help: mk logs proxy"),
            PodRoute.Vxlan => new Finding($"no packets get {way}",
                $"They travel in a VXLAN tunnel, so UDP port {VxlanPort} is probably blocked {link}.",
                $"open UDP port {VxlanPort} {link}, and {forwarding}"),
            _ => new Finding($"no packets get {way}",
                "The machines share a link, so these packets travel with the addresses of the pods. A firewall probably drops them, or the "
                    + "network does, as those of most clouds do.",
                $"on a machine of the control plane, run `mk init --pod-network vxlan`; or {forwarding}"),
        };
    }
}
