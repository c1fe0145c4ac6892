using MiniKube.Machinery.Cluster.Observation.Trials;

namespace MiniKube.Cli.Mk.Doctor.Checks;

/// <summary>Whether the cluster's DNS gets answers from the name servers that it forwards to. That is a fault of the cluster only if this
/// machine gets some: it may have no network.</summary>
internal static class NameServerChecks
{
    private const string Loss = "Pods cannot resolve names outside the cluster.";

    public static IEnumerable<Finding> UpstreamsAnswer(Facts facts)
    {
        if (Forwards(facts).Where(r => r.HasFailed).ToList() is not [var first, ..] failed) yield break;
        var own = facts.Trials!.Where(r => r.Trial.Kind == TrialKind.Forward && r.Trial.Address != facts.Spec.ClusterDns).ToList();
        var logs = $"{facts.OnControlPlane()}`kubectl logs {AddonPods.Dns.Selection}`";
        yield return own.Find(r => r.Failure is "") is { } working
            ? new Finding($"no upstream answers the cluster's DNS, asked from {Advice.List(failed.Select(r => r.Node))}",
                $"{Loss} The query has ended with {first.Failure}, but this machine gets an answer from {working.Trial.Address}.",
                $"{logs} shows which servers it asks; {facts.Kind.NameServerFix}; "
                    + $"to restart DNS: kubectl delete pod {AddonPods.Dns.Selection}").At(failed.Select(r => r.Node))
            : new Finding($"no upstream answers the cluster's DNS, nor this machine: {Servers(own)}",
                $"{Loss} That is expected on a machine without a network.", "connect the machine, or correct its /etc/resolv.conf")
            { Role = Role.Risk };
    }

    public static string? Untried(Facts facts) => ServiceChecks.Untried(Forwards(facts));

    private static string Servers(List<TrialResult> own) => Advice.List(own.Select(r => $"{r.Trial.Address} ({r.Failure ?? "not tried"})"));

    /// <summary>Where not even the cluster's own names resolve, the outcome says nothing about the upstreams.</summary>
    private static IEnumerable<TrialResult> Forwards(Facts facts) =>
        from result in facts.Trials!
        where result.Trial with { Pod = null } == Trial.OfUpstream(facts.Spec)
        let isCutOff = facts.Trials!.Any(r => r.Node == result.Node && r.Trial.Pod == result.Trial.Pod
            && r is { Trial.Kind: TrialKind.Lookup, HasFailed: true })
        select isCutOff ? result with { Failure = null, Obstacle = "the cluster's DNS does not answer there" } : result;
}
