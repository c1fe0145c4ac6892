using System.Collections.Immutable;
using MiniKube.Machinery.Api.Quantities;

namespace MiniKube.ControlPlane.Scheduler.Framework;

/// <summary>Amounts of resources in the scheduler's units: millicores, bytes, pods, and whole units of everything else.</summary>
/// <remarks>A struct, so that the amounts of a node are next to each other in memory when hundreds of nodes are compared.</remarks>
public readonly record struct ResourceAmounts
{
    public const string Cpu = "cpu";
    public const string MemoryName = "memory";
    public const string EphemeralStorageName = "ephemeral-storage";
    public const string PodsName = "pods";

    /// <summary>More than any node has, and little enough that scores do not overflow. Larger amounts are counted as this.</summary>
    public const long Largest = long.MaxValue / 256;

    public static ResourceAmounts None => default;

    public long MilliCpu { get; init; }

    public long Memory { get; init; }

    public long EphemeralStorage { get; init; }

    /// <summary>The number of pods. Only the allocatable resources of nodes have it.</summary>
    public long Pods { get; init; }

    /// <summary>Extended resources and huge pages, by name.</summary>
    public ImmutableDictionary<string, long> Others
    {
        get => field ?? ImmutableDictionary<string, long>.Empty;
        init => field = value.IsEmpty ? null : value;
    }

    public static ResourceAmounts operator +(ResourceAmounts a, ResourceAmounts b) => Combine(a, b, (x, y) => x + y);

    public static ResourceAmounts operator -(ResourceAmounts a, ResourceAmounts b) => Combine(a, b, (x, y) => x - y);

    /// <summary>The larger amount of each resource.</summary>
    public static ResourceAmounts Max(ResourceAmounts a, ResourceAmounts b) => Combine(a, b, Math.Max);

    public static ResourceAmounts Of(IReadOnlyDictionary<string, Quantity>? list)
    {
        if (list is null || list.Count == 0) return None;
        var amounts = None;
        foreach (var (name, quantity) in list)
            amounts = amounts.With(name, Math.Clamp(name == Cpu ? quantity.MilliValue : quantity.Value, 0, Largest));
        return amounts;
    }

    public long Get(string name) => name switch
    {
        Cpu => MilliCpu,
        MemoryName => Memory,
        EphemeralStorageName => EphemeralStorage,
        PodsName => Pods,
        _ => Others.GetValueOrDefault(name),
    };

    internal long Get(in ResourceKey key) => key.IsCpu ? MilliCpu : key.IsMemory ? Memory : Get(key.Name);

    public ResourceAmounts With(string name, long amount) => name switch
    {
        Cpu => this with { MilliCpu = amount },
        MemoryName => this with { Memory = amount },
        EphemeralStorageName => this with { EphemeralStorage = amount },
        PodsName => this with { Pods = amount },
        _ => this with { Others = Others.SetItem(name, amount) },
    };

    internal static ResourceAmounts Combine(ResourceAmounts a, ResourceAmounts b, Func<long, long, long> combine)
    {
        var others = a.Others;
        foreach (var (name, amount) in b.Others)
        {
            var combined = combine(a.Others.GetValueOrDefault(name), amount);
            others = combined == 0 ? others.Remove(name) : others.SetItem(name, combined);
        }

        return new ResourceAmounts
        {
            MilliCpu = combine(a.MilliCpu, b.MilliCpu),
            Memory = combine(a.Memory, b.Memory),
            EphemeralStorage = combine(a.EphemeralStorage, b.EphemeralStorage),
            Pods = combine(a.Pods, b.Pods),
            Others = others,
        };
    }
}

/// <summary>The name of a resource that is looked up for every node. CPU and memory then need no comparison of names.</summary>
internal readonly struct ResourceKey(string name)
{
    private readonly bool _alwaysCounts = name is ResourceAmounts.Cpu or ResourceAmounts.MemoryName or ResourceAmounts.EphemeralStorageName;

    public string Name { get; } = name;

    public bool IsCpu { get; } = name == ResourceAmounts.Cpu;

    public bool IsMemory { get; } = name == ResourceAmounts.MemoryName;

    /// <summary>Huge pages and extended resources only count in the scores of pods that request them.</summary>
    public bool CountsInScore(long requested) => _alwaysCounts || requested > 0;
}
