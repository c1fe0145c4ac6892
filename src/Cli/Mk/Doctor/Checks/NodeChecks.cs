using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Cli.Mk.Doctor.Checks;

/// <summary>Whether every node has its Node, and takes pods.</summary>
internal static class NodeChecks
{
    /// <summary>A kubelet registers only when it starts, and <c>mk up</c> restarts one that has no Node.</summary>
    public static IEnumerable<Finding> AreRegistered(Facts facts) => facts.NodesWithoutObject.Select(node =>
        new Finding($"the Node {node} was deleted, or has not registered yet",
            "It gets no pods, and the other nodes have no route to it.",
            $"{facts.On(node)}sudo mk up" + (facts.Machines.Count > 1 ? "; to remove the machine, then run `sudo mk leave` there" : ""))
            .At(node));

    public static IEnumerable<Finding> TakePods(Facts facts) => [.. Strains(facts), .. Evictions(facts)];

    public static IEnumerable<Finding> StartPods(Facts facts) =>
        from start in facts.PodStarts!
        where start.Failure is not null
        select new Finding($"a new pod does not start on {start.Node}", start.Failure!,
            $"{facts.On(start.Node)}mk up; if that does not help: mk logs {facts.Kind.KubeletLog(start.Node)}").At(start.Node);

    public static string? UntriedNodes(Facts facts) => facts.PodStarts!.Where(start => start.Obstacle is not null).ToList() is [_, ..] left
        ? $"not tried on {Advice.List(left.Select(start => start.Node))}: {left[0].Obstacle}"
        : null;

    /// <summary>A kubelet also evicts and refuses pods for reasons that its Node does not show. The events outlast the pods.</summary>
    private static IEnumerable<Finding> Evictions(Facts facts) =>
        from warning in facts.Objects!.Warnings
        where warning.InvolvedObject?.Kind == "Pod" && IsRefusal(warning.Reason)
        where facts.Now - SymptomChecks.LastSeen(warning) < SymptomChecks.Recent
        where !PodTrial.IsTrial(warning.InvolvedObject!) && !IsOfPastPressure(warning, facts.Objects)
        group warning by warning.Source?.Host ?? "" into ofNode
        where !facts.Objects.Nodes.Any(node => node.Name == ofNode.Key && NodeStrain.Of(node).Count > 0)
        let last = ofNode.MaxBy(SymptomChecks.LastSeen)!
        let pods = Advice.List(ofNode.Select(w => $"{w.InvolvedObject!.Namespace}/{w.InvolvedObject.Name}"))
        select new Finding($"the node {ofNode.Key} has evicted or refused pods in the last two minutes: {pods}",
            $"{last.Reason}: {Advice.Quote(last.Message)}",
            $"kubectl get events -n {last.Namespace} --field-selector type=Warning").At(ofNode.Key);

    /// <summary>Whether the node has reported the end of a pressure since the warning.</summary>
    private static bool IsOfPastPressure(Event warning, ApiFacts api) => api.Nodes
        .Where(node => node.Name == warning.Source?.Host)
        .SelectMany(node => node.Status?.Conditions ?? [])
        .Any(condition => condition is { Type: "MemoryPressure" or "DiskPressure" or "PIDPressure", Status: "False" }
            && condition.LastTransitionTime?.Value >= SymptomChecks.LastSeen(warning));

    private static bool IsRefusal(string? reason) =>
        reason is "Evicted" or "UnexpectedAdmissionError" || reason?.StartsWith("OutOf", StringComparison.Ordinal) == true;

    private static IEnumerable<Finding> Strains(Facts facts) =>
        from node in facts.Objects!.Nodes
        from strain in NodeStrain.Of(node)
        select new Finding($"the node {node.Name} {strain.Text}", strain.Effect,
            facts.On(node.Name) + RemedyFor(strain, node.Name, facts)).At(node.Name);

    private static string RemedyFor(NodeStrain strain, string node, Facts facts) =>
        (strain.Text == "lacks disk space" ? DiskChecks.MakeRoom(facts, node) : null) ?? strain.Remedy;
}
