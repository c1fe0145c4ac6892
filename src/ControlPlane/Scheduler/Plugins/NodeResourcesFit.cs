using MiniKube.ControlPlane.Scheduler.Configuration;
using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.ControlPlane.Scheduler.Plugins.Devices;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.ControlPlane.Scheduler.Plugins;

/// <summary>Requires that the node has the resources that the pod requests, and scores nodes by a strategy.</summary>
public sealed class NodeResourcesFit(FitArguments arguments) : IPreFilterPlugin, IFilterPlugin, IScorePlugin, IEventHintPlugin
{
    public const string PluginName = "NodeResourcesFit";
    private const string TooManyPods = "Too many pods";
    private static readonly List<(string Reason, bool Never)> None = [];

    public string Name => PluginName;

    /// <exception cref="ConfigurationException">A name is not valid, or the scoring strategy is not supported.</exception>
    public static FitArguments ReadArguments(YamlObject arguments)
    {
        var groups = arguments.LabelNames("ignoredResourceGroups");
        if (groups.Any(group => group.Contains('/', StringComparison.Ordinal)))
            throw new ConfigurationException($"{arguments.Path}.ignoredResourceGroups: resource group name can't contain '/'");
        var strategy = arguments.Object("scoringStrategy") is { } scoring ? ScoringStrategy.Read(scoring) : ScoringStrategy.Default;
        return new FitArguments(strategy, arguments.LabelNames("ignoredResources"), groups);
    }

    public IReadOnlyList<EventHint> Hints { get; } =
    [
        new(ClusterEvent.PodDeleted | ClusterEvent.PodScaledDown),
        new(ClusterEvent.NodeAdd | ClusterEvent.NodeAllocatable,
            (pod, change) => change.EmptyNode is { } node && Insufficient(pod, node, arguments, state: null).Count == 0),
        new(ClusterEvent.DeviceClass, (pod, _) => !pod.Requests.Others.IsEmpty),
        new(ClusterEvent.PodUpdated),
    ];

    public PreFilterResult PreFilter(CycleState state, PodInfo pod, ClusterSnapshot snapshot) => PreFilterResult.Continue;

    public PluginStatus Filter(CycleState state, PodInfo pod, NodeInfo node)
    {
        var missing = Insufficient(pod, node, arguments, state);
        if (missing.Count == 0) return PluginStatus.Success;
        var never = missing.Exists(m => m.Never);
        var code = never ? PluginCode.UnschedulableAndUnresolvable : PluginCode.Unschedulable;
        var lacksOnlySlots = missing.Count == 1 && node.PodCount >= node.Allocatable.Pods;
        return new PluginStatus(code, [.. missing.Select(m => m.Reason)])
        {
            Kind = lacksOnlySlots ? RejectionKind.TooManyPods : RejectionKind.Other,
        };
    }

    public long Score(CycleState state, PodInfo pod, NodeInfo node) => arguments.Strategy.Score(pod, node, state);

    /// <param name="state">Null outside a cycle. Then any resource that the node lacks altogether may come from a device class.</param>
    private static List<(string Reason, bool Never)> Insufficient(PodInfo pod, NodeInfo node, FitArguments arguments, CycleState? state)
    {
        List<(string, bool)>? missing = null;
        if (node.PodCount + 1 > node.Allocatable.Pods) missing = [(TooManyPods, false)];
        var (asked, used, has) = (pod.Requests, node.Requested, node.Allocatable);
        Check(ref missing, ResourceAmounts.Cpu, asked.MilliCpu, used.MilliCpu, has.MilliCpu);
        Check(ref missing, ResourceAmounts.MemoryName, asked.Memory, used.Memory, has.Memory);
        Check(ref missing, ResourceAmounts.EphemeralStorageName, asked.EphemeralStorage, used.EphemeralStorage, has.EphemeralStorage);
        if (asked.Others.IsEmpty) return missing ?? None;
        foreach (var (name, amount) in asked.Others)
        {
            if (has.Get(name) == 0 && (state is null || DynamicResources.Provides(state, name))) continue;
            if (!arguments.Ignores(name)) Check(ref missing, name, amount, used.Get(name), has.Get(name));
        }

        return missing ?? None;
    }

    private static void Check(ref List<(string Reason, bool Never)>? missing, string name, long asked, long used, long has)
    {
        if (asked > 0 && asked > has - used) (missing ??= []).Add(($"Insufficient {name}", asked > has));
    }
}

/// <param name="Ignored">Extended resources that nodes need not have.</param>
/// <param name="IgnoredGroups">As <paramref name="Ignored"/>, for all resources with these prefixes before the slash.</param>
public sealed record FitArguments(ScoringStrategy Strategy, IReadOnlySet<string> Ignored, IReadOnlySet<string> IgnoredGroups)
{
    public static FitArguments Default { get; } = new(ScoringStrategy.Default, new HashSet<string>(), new HashSet<string>());

    public bool Ignores(string resource)
    {
        var isListed = Ignored.Contains(resource) || (IgnoredGroups.Count > 0 && IgnoredGroups.Contains(resource.Split('/')[0]));
        return isListed && PodResources.IsExtended(resource);
    }
}
