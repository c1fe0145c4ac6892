using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Observation.Trials;

namespace MiniKube.Cli.Mk.Doctor.Checks;

/// <summary>Whether a Service has answered and a name has resolved on each node.</summary>
internal static class ServiceChecks
{
    public static IEnumerable<Finding> ServicesAnswer(Facts facts) =>
    [
        .. from result in Connections(facts)
           where result.HasFailed && !LacksRoute(result)
           group result.Node by result.Failure into nodes
           select new Finding($"Services do not answer on {Advice.List(nodes)}: {nodes.Key}",
               $"A connection to the Service kubernetes at {facts.Spec.KubernetesService} has failed. "
                   + "The rules of the proxy are missing, or a firewall drops the packets.",
               facts.Spec.IsDisabled(OptionalParts.Proxy)
                   ? "the proxy is disabled, so install or repair your own, such as kube-proxy, or take proxy out of --disable"
                   : RepairNetwork(facts, nodes.First())).At(nodes),
        .. from result in Connections(facts)
           where LacksRoute(result)
           select new Finding($"{result.Node} has no route to cluster IPs",
               $"Its own programs, and pods with hostNetwork, cannot reach Services in {facts.Spec.ServiceCidr}.",
               $"{facts.On(result.Node)}mk up, or add a default route")
           { Role = Role.Risk },
        .. from result in facts.Trials!
           where result is { Trial: { Kind: TrialKind.Knock, Pod: null, Target: null }, HasFailed: true }
           let target = facts.Objects!.Pods.First(pod => pod.IsActive && pod.Status?.PodIP == result.Trial.Address).Spec!.NodeName!
           select new Finding($"{result.Node} cannot reach the pods of {target}: {result.Failure}",
               $"Node ports, webhooks and the metrics API fail through {result.Node} when their pod is on {target}.",
               $"compare `ip route` on {result.Node} and {target} with their network settings, and look for firewall rules between them")
           { Places = [result.Node, target], Paths = [new(result.Node, target)] },
    ];

    /// <summary>Every pod of a node asks. If only some of them get no answer, the fault is with those pods.</summary>
    public static IEnumerable<Finding> NamesResolve(Facts facts)
    {
        var results = Lookups(facts).ToList();
        var working = results.Where(r => r.Failure is "").Select(r => r.Node).ToHashSet();
        var why = $"A query to the cluster's DNS at {facts.Spec.ClusterDns} has failed, so pods there cannot find Services by name.";
        var restart = $"to restart DNS: kubectl delete pod {AddonPods.Dns.Selection}";
        return
        [
            .. from result in results
               where result.HasFailed && !working.Contains(result.Node)
               group result.Node by result.Failure into nodes
               select new Finding($"names do not resolve on {Advice.List(nodes)}: {nodes.Key}", why,
                   $"{RepairNetwork(facts, nodes.First())}; {restart}").At(nodes),
            .. from result in results
               where result.HasFailed && working.Contains(result.Node)
               from pod in facts.Objects!.Pods.Where(pod => pod.Uid == result.Trial.Pod)
               group (pod, result.Failure) by result.Node into pods
               select new Finding(
                   $"names do not resolve in pods on {pods.Key} ({pods.First().Failure}): {Advice.List(pods.Select(p => p.pod.Key))}",
                   $"{why} Other pods of that node get an answer.",
                   $"{SandboxChecks.Restart([.. pods.Select(p => p.pod)], facts)}; if that does not help, "
                       + $"look for firewall rules on {pods.Key} that drop their packets").Of(pods.Select(p => p.pod)),
        ];
    }

    public static string? UntriedServices(Facts facts) => Untried(Connections(facts));

    public static string? UntriedNames(Facts facts) =>
        Untried(Lookups(facts).GroupBy(r => r.Node).Where(node => node.All(r => r.Failure is null)).SelectMany(node => node));

    /// <summary>Where trials were not made, and why; null if all were.</summary>
    public static string? Untried(IEnumerable<TrialResult> results) => results.Where(r => r.Failure is null)
        .GroupBy(r => r.Obstacle, r => r.Node, (why, nodes) => $"not tried on {Advice.List(nodes)}{(why is null ? "" : ": " + why)}")
        .ToList() is [_, ..] gaps ? string.Join("; ", gaps) : null;

    public static string RepairNetwork(Facts facts, string node) =>
        $"{facts.On(node)}mk up; if that does not help, look for firewall rules that drop the packets, and see `mk logs proxy-{node}`";

    private static bool LacksRoute(TrialResult result) => result is { Failure: Trial.NoRoute, Trial.Pod: null };

    private static IEnumerable<TrialResult> Connections(Facts facts) =>
        facts.Trials!.Where(r => r.Trial with { Pod = null } == Trial.OfService(facts.Spec));

    /// <summary>A failure that says nothing about the pods' DNS counts as not tried.</summary>
    private static IEnumerable<TrialResult> Lookups(Facts facts)
    {
        var api = facts.Objects!;
        var isGuarded = api.Services.Any(s => s.Spec?.ClusterIP == facts.Spec.ClusterDns && api.HasReadyEndpoint(s) && api.IsGuarded(s));
        return facts.Trials!.Where(r => r.Trial.Kind == TrialKind.Lookup).Select(r =>
            LacksRoute(r) ? r with { Failure = null, Obstacle = "no route to cluster IPs" }
            : isGuarded && r.Failure == Trial.NoResponse ? r with { Failure = null, Obstacle = "a network policy may keep the query out" }
            : r);
    }
}
