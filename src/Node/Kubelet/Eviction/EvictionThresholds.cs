using System.Globalization;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Node.Kubelet.Model;

namespace MiniKube.Node.Kubelet.Eviction;

/// <summary>A limit in units or as a share of the whole.</summary>
public readonly record struct Threshold(long? Units, double? Share)
{
    /// <summary>How much of the total is kept free; 0 if the threshold is off.</summary>
    public long Of(long total) => Units ?? (long)((Share ?? 0) * total);

    public bool IsUnder(long available, long total) => this != default && available < Of(total);

    /// <summary>As in a flag; null if it is off.</summary>
    public string? Text => Units?.ToString(CultureInfo.InvariantCulture) ?? Share?.ToString("0.##%", CultureInfo.InvariantCulture);
}

/// <summary>Below which of these the node is under pressure.</summary>
public sealed record EvictionThresholds(Threshold Memory, Threshold NodeDisk, Threshold ImageDisk, Threshold Inodes, Threshold ImageInodes)
{
    public static EvictionThresholds Default { get; } = new(new Threshold(100L << 20, null), new Threshold(null, 0.10),
        new Threshold(null, 0.15), new Threshold(null, 0.05), new Threshold(null, 0.05));

    public static EvictionThresholds None { get; } = new(default, default, default, default, default);

    public static IReadOnlyList<string> AllSignals { get; } =
    [
        EvictionSignals.Memory, EvictionSignals.NodeDisk, EvictionSignals.NodeInodes, EvictionSignals.ImageDisk,
        EvictionSignals.ImageInodes, EvictionSignals.Pids,
    ];

    public Threshold Pids { get; init; }

    /// <summary>The signals that are on.</summary>
    public IEnumerable<string> Signals => AllSignals.Where(signal => this[signal] != default);

    /// <summary>Their thresholds, as in a configuration file.</summary>
    public IReadOnlyDictionary<string, string> Texts => Signals.ToDictionary(s => s, s => this[s].Text!, StringComparer.Ordinal);

    public Threshold this[string signal] => signal switch
    {
        EvictionSignals.Memory => Memory,
        EvictionSignals.NodeDisk => NodeDisk,
        EvictionSignals.ImageDisk => ImageDisk,
        EvictionSignals.NodeInodes => Inodes,
        EvictionSignals.ImageInodes => ImageInodes,
        EvictionSignals.Pids => Pids,
        _ => default,
    };

    /// <param name="items"><c>memory.available&lt;100Mi</c>, …; null for the defaults. Signals not named are off.</param>
    /// <param name="flag">The flag that errors name.</param>
    /// <param name="separator">What stands between a signal and its amount.</param>
    /// <exception cref="FlagException">An item is not a threshold.</exception>
    public static EvictionThresholds Parse(IReadOnlyCollection<string>? items, string flag = "eviction-hard", char separator = '<')
    {
        if (items is null) return Default;
        var result = None;
        foreach (var item in items)
        {
            FlagException Invalid(string problem) => new($"invalid argument \"{item}\" for \"--{flag}\" flag: {problem}");
            if (item.Split(separator, 2, StringSplitOptions.TrimEntries) is not [var signal, var text]
                || ParseLimit(text) is not { } threshold)
                throw Invalid("invalid eviction threshold");
            result = signal switch
            {
                EvictionSignals.Memory => result with { Memory = threshold },
                EvictionSignals.NodeDisk => result with { NodeDisk = threshold },
                EvictionSignals.ImageDisk => result with { ImageDisk = threshold },
                EvictionSignals.NodeInodes => result with { Inodes = threshold },
                EvictionSignals.ImageInodes => result with { ImageInodes = threshold },
                EvictionSignals.Pids => result with { Pids = threshold },
                _ => throw Invalid($"unsupported eviction signal {signal}"),
            };
        }
        return result;
    }

    private static Threshold? ParseLimit(string text)
    {
        if (text.EndsWith('%')
            && double.TryParse(text.AsSpan(0, text.Length - 1), NumberStyles.Float, CultureInfo.InvariantCulture, out var percent))
        {
            return percent switch
            {
                0 or 100 => default(Threshold),
                > 0 and < 100 => new Threshold(null, percent / 100),
                _ => null,
            };
        }
        return Quantity.TryParse(text, out var quantity) && quantity.Value >= 0 ? new Threshold(quantity.Value, null) : null;
    }
}
