using MiniKube.ControlPlane.Scheduler.Configuration;
using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.ControlPlane.Scheduler.Plugins.Devices;
using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.ControlPlane.Scheduler.Plugins;

/// <summary>Prefers nodes whose resources are used more evenly with the pod than without it.</summary>
public sealed class NodeResourcesBalancedAllocation(IReadOnlyList<string> resources) : IPreScorePlugin, IScorePlugin
{
    public const string PluginName = "NodeResourcesBalancedAllocation";

    private readonly ResourceKey[] _resources = [.. resources.Select(name => new ResourceKey(name))];

    public static IReadOnlyList<string> DefaultResources { get; } = [ResourceAmounts.Cpu, ResourceAmounts.MemoryName];

    public string Name => PluginName;

    /// <exception cref="ConfigurationException">A resource is repeated, or has a weight other than 1.</exception>
    public static IReadOnlyList<string> ReadArguments(YamlObject arguments)
    {
        List<string> names = [];
        foreach (var resource in arguments.List("resources"))
        {
            var name = resource.Text("name") ?? "";
            if (names.Contains(name)) throw new ConfigurationException($"{resource.Path}.name: Duplicate value: \"{name}\"");
            if (resource.Weight() != 1) throw new ConfigurationException($"{resource.Path}.weight: must be 1");
            resource.RefuseOthers();
            names.Add(name);
        }

        return names.Count > 0 ? names : DefaultResources;
    }

    // A pod that requests nothing does not change the balance.
    public PluginStatus PreScore(CycleState state, PodInfo pod, IReadOnlyList<NodeInfo> nodes, ClusterSnapshot snapshot) =>
        _resources.Any(r => pod.Requests.Get(r) > 0) ? PluginStatus.Success : PluginStatus.Skip;

    /// <summary>75 if the balance stays the same, up to 100 if the pod improves it, and down to 50 if it makes it worse.</summary>
    public long Score(CycleState state, PodInfo pod, NodeInfo node)
    {
        Span<double> before = stackalloc double[_resources.Length];
        Span<double> after = stackalloc double[_resources.Length];
        var count = 0;
        foreach (var key in _resources)
        {
            var asked = pod.Requests.Get(key);
            if (!key.CountsInScore(asked)) continue;
            var (used, has) = (node.Requested.Get(key), node.Allocatable.Get(key));
            if (has == 0) (used, has) = DynamicResources.UsageOf(state, key.Name, node);
            if (has == 0) continue;
            before[count] = Math.Min(1, (double)used / has);
            after[count++] = Math.Min(1, (double)(used + asked) / has);
        }

        return (Scores.Max / 2) + (((Scores.Max / 2) + Balance(after[..count]) - Balance(before[..count])) / 2);
    }

    private static long Balance(ReadOnlySpan<double> shares) => (long)((1 - Deviation(shares)) * Scores.Max);

    private static double Deviation(ReadOnlySpan<double> shares)
    {
        if (shares.Length < 2) return 0;
        if (shares.Length == 2) return Math.Abs(shares[0] - shares[1]) / 2;
        double sum = 0, squares = 0;
        foreach (var share in shares) sum += share;
        var mean = sum / shares.Length;
        foreach (var share in shares) squares += (share - mean) * (share - mean);
        return Math.Sqrt(squares / shares.Length);
    }
}
