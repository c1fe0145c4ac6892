using System.Collections.Immutable;
using MiniKube.ControlPlane.Scheduler.Configuration;
using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.ControlPlane.Scheduler.Plugins.Devices;
using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.ControlPlane.Scheduler.Plugins;

/// <summary>How nodes are scored by their requested resources.</summary>
public enum ScoringStrategyType
{
    /// <summary>Prefers nodes with few requested resources.</summary>
    LeastAllocated,

    /// <summary>Prefers nodes with many requested resources.</summary>
    MostAllocated,

    /// <summary>Scores nodes by a function of the requested share.</summary>
    RequestedToCapacityRatio,
}

/// <param name="Resources">The resources that count, with their weights.</param>
public sealed record ScoringStrategy(ScoringStrategyType Type, ImmutableArray<(string Name, long Weight)> Resources)
{
    private readonly (ResourceKey Key, long Weight)[] _resources = [.. Resources.Select(r => (new ResourceKey(r.Name), r.Weight))];

    public static ScoringStrategy Default { get; } = new(ScoringStrategyType.LeastAllocated,
        [(ResourceAmounts.Cpu, 1), (ResourceAmounts.MemoryName, 1)]);

    /// <summary>The function of <see cref="ScoringStrategyType.RequestedToCapacityRatio"/>.</summary>
    public UtilizationShape? Shape { get; init; }

    /// <exception cref="ConfigurationException">The strategy is not supported.</exception>
    public static ScoringStrategy Read(YamlObject strategy)
    {
        // Unlike Kubernetes, the type may be left out.
        var text = strategy.Text("type") ?? nameof(ScoringStrategyType.LeastAllocated);
        if (!Enum.TryParse<ScoringStrategyType>(text, out var type) || type.ToString() != text)
            throw new ConfigurationException($"scoring strategy \"{text}\" is not supported");
        var resources = strategy.List("resources").Select(ReadResource).ToImmutableArray();
        var read = new ScoringStrategy(type, resources.Length > 0 ? resources : Default.Resources)
        {
            Shape = type == ScoringStrategyType.RequestedToCapacityRatio
                ? UtilizationShape.Read(strategy.Object("requestedToCapacityRatio"))
                : null,
        };
        if (read.Shape is null && strategy.Object("requestedToCapacityRatio") is { } ratio)
            throw new ConfigurationException($"{ratio.Path}: Forbidden: must be nil when type is not RequestedToCapacityRatio");
        strategy.RefuseOthers();
        return read;
    }

    /// <summary>0 to 100 for the node with the pod on it.</summary>
    public long Score(PodInfo pod, NodeInfo node, CycleState? state = null)
    {
        long score = 0, weights = 0;
        foreach (var (key, weight) in _resources)
        {
            var asked = pod.ScoredRequests.Get(key);
            if (!key.CountsInScore(asked)) continue;
            var (used, has) = (node.NonZeroRequested.Get(key), node.Allocatable.Get(key));
            if (has == 0) (used, has) = DynamicResources.UsageOf(state, key.Name, node);
            if (has == 0) continue;
            var part = Part(used + asked, has);
            if (part == 0 && Shape is not null) continue;
            score += part * weight;
            weights += weight;
        }

        if (weights == 0) return 0;
        return Shape is null ? score / weights : (long)Math.Round((double)score / weights, MidpointRounding.AwayFromZero);
    }

    private static (string Name, long Weight) ReadResource(YamlObject resource)
    {
        var weight = resource.Weight();
        if (weight is < 1 or > 100)
            throw new ConfigurationException(
                $"{resource.Path}.weight: {weight}, resource weight should be a positive value, less than 100");
        var name = resource.Text("name") ?? "";
        resource.RefuseOthers();
        return (name, weight);
    }

    private long Part(long used, long has) => Type switch
    {
        ScoringStrategyType.LeastAllocated => used > has ? 0 : (has - used) * Scores.Max / has,
        ScoringStrategyType.MostAllocated => Math.Min(used, has) * Scores.Max / has,
        _ => Shape!.Score(used > has ? 100 : used * 100 / has),
    };
}
