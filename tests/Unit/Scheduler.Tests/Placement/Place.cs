using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Scheduler.Tests.Placement;

/// <summary>Runs one plugin over some nodes, as a scheduling cycle does, and makes labelled nodes and pods for it.</summary>
internal static class Place
{
    public const string Zone = WellKnownLabels.Zone;
    public const string Rack = "example.com/rack";

    /// <summary>The normalized scores of the nodes. Empty if the plugin skips the pod.</summary>
    public static long[] Scores(IScorePlugin plugin, Pod pod, params NodeInfo[] nodes)
    {
        var (state, info) = (new CycleState(), Make.Info(pod));
        if (plugin is IPreScorePlugin first && first.PreScore(state, info, nodes, new ClusterSnapshot(nodes)).IsSkip) return [];
        long[] scores = [.. nodes.Select(n => plugin.Score(state, info, n))];
        plugin.Normalize(state, info, scores);
        return scores;
    }

    /// <summary>Whether the pod fits a node, which preemption may have changed since the snapshot of the nodes.</summary>
    public static Func<NodeInfo, bool> Filter<T>(T plugin, Pod pod, params NodeInfo[] nodes)
        where T : IPreFilterPlugin, IFilterPlugin
    {
        var (state, info) = (new CycleState(), Make.Info(pod));
        var first = plugin.PreFilter(state, info, new ClusterSnapshot(nodes));
        return node => first.Status.IsSkip
            || (first.Status.IsSuccess && first.Nodes?.Contains(node.Name) != false && plugin.Filter(state, info, node).IsSuccess);
    }

    /// <summary>The names of the nodes that the pod fits, with spaces between them.</summary>
    public static string Feasible<T>(T plugin, Pod pod, params NodeInfo[] nodes)
        where T : IPreFilterPlugin, IFilterPlugin => string.Join(' ', nodes.Where(Filter(plugin, pod, nodes)).Select(n => n.Name));

    public static NodeInfo Node(string name, string? zone = null, string? rack = null, params Pod[] pods)
    {
        var labels = new Dictionary<string, string> { ["kubernetes.io/hostname"] = name };
        if (zone is not null) labels[Zone] = zone;
        if (rack is not null) labels[Rack] = rack;
        var placed = pods.Select(p => Make.Info(p with { Spec = p.Spec! with { NodeName = name } }));
        return Make.Info(Make.Node(name, labels: labels), [.. placed]);
    }

    /// <summary>A pod with the label <c>app</c>.</summary>
    public static Pod App(string app, Affinity? affinity = null, params TopologySpreadConstraint[] spread)
    {
        var pod = Make.Pod(app);
        return pod with
        {
            Metadata = pod.Metadata! with { Labels = new Dictionary<string, string> { ["app"] = app } },
            Spec = pod.Spec! with { Affinity = affinity, TopologySpreadConstraints = spread },
        };
    }

    public static LabelSelector Selecting(string app) => new() { MatchLabels = new Dictionary<string, string> { ["app"] = app } };

    public static PodAffinityTerm Term(string app, string key = Zone) => new() { TopologyKey = key, LabelSelector = Selecting(app) };

    public static Affinity Near(params PodAffinityTerm[] terms) =>
        new() { PodAffinity = new() { RequiredDuringSchedulingIgnoredDuringExecution = terms } };

    public static Affinity AwayFrom(params PodAffinityTerm[] terms) =>
        new() { PodAntiAffinity = new() { RequiredDuringSchedulingIgnoredDuringExecution = terms } };

    /// <summary>Allows a skew of 1 between the pods of the app <c>web</c>.</summary>
    public static TopologySpreadConstraint Even(string key = Zone) =>
        new() { TopologyKey = key, MaxSkew = 1, WhenUnsatisfiable = "DoNotSchedule", LabelSelector = Selecting("web") };
}
