using System.Globalization;
using MiniKube.Machinery.Hosting.Options;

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

    /// <param name="items"><c>memory.available&lt;100Mi</c>, …; null for the defaults. Signals not named are off.</param>
    /// <exception cref="FlagException">An item is not a threshold.</exception>
    public static EvictionThresholds Parse(IReadOnlyCollection<string>? items)
    {
        if (items is null) return Default;
        var result = new EvictionThresholds(default, default, default, default, default);
        foreach (var item in items)
        {
            if (item.Split('<', 2) is not [var signal, var text]) throw Invalid(item);
            var threshold = ParseLimit(item, text);
            result = signal.Trim() switch
            {
                "memory.available" => result with { Memory = threshold },
                "nodefs.available" => result with { NodeDisk = threshold },
                "imagefs.available" => result with { ImageDisk = threshold },
                "nodefs.inodesFree" => result with { Inodes = threshold },
                "imagefs.inodesFree" => result with { ImageInodes = threshold },
                _ => throw Invalid(item),
            };
        }
        return result;
    }

    private static Threshold ParseLimit(string item, string text)
    {
        if (text.EndsWith('%')
            && double.TryParse(text.AsSpan(0, text.Length - 1), NumberStyles.Float, CultureInfo.InvariantCulture, out var percent))
        {
            return percent switch
            {
                0 or 100 => default,
                > 0 and < 100 => new Threshold(null, percent / 100),
                _ => throw Invalid(item),
            };
        }
        return Quantity.TryParse(text, out var quantity) && quantity.Value >= 0 ? new Threshold(quantity.Value, null) : throw Invalid(item);
    }

    private static FlagException Invalid(string item) =>
        new($"invalid argument \"{item}\" for \"--eviction-hard\" flag: invalid eviction threshold");
}
