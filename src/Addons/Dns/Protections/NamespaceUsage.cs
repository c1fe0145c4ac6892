using MiniKube.Machinery.Limits;

namespace MiniKube.Addons.Dns.Protections;

/// <summary>Tracks the memory used by each namespace and object. All operations take logarithmic time. Not thread-safe.</summary>
internal sealed class NamespaceUsage
{
    public static readonly Limit Memory = new("dns-memory", 0, "bytes")
    {
        Amount = "65% of the heap, or about 15,000 Services and 45,000 endpoint addresses with the default of 170 MiB",
        Rule = "The memory of the DNS server for Services and EndpointSlices. When it is full, the largest objects of the largest "
            + "namespace lose their records, and a warning is logged. A tenant with many small namespaces can still displace part "
            + "of a larger one.",
        InKubernetes = "CoreDNS is killed when it exceeds its memory limit.",
    };

    private static readonly Comparer<(long Bytes, string Name)> BySize = Comparer<(long Bytes, string Name)>.Create((a, b) =>
        a.Bytes != b.Bytes ? a.Bytes.CompareTo(b.Bytes) : string.CompareOrdinal(a.Name, b.Name));

    private readonly Dictionary<string, (long Bytes, SortedSet<(long Bytes, string Key)> Objects)> _namespaces = [];
    private readonly SortedSet<(long Bytes, string Name)> _bySize = new(BySize);

    public long Total { get; private set; }

    public (long Bytes, string Name) Largest => _bySize.Max;

    public long Of(string ns) => _namespaces.GetValueOrDefault(ns).Bytes;

    public (long Bytes, string Key) LargestObjectIn(string ns) => _namespaces[ns].Objects.Max;

    /// <summary>A size of zero means that the object is not in memory.</summary>
    public void Resize(string ns, string key, long oldSize, long newSize)
    {
        if (oldSize == newSize) return;
        if (!_namespaces.Remove(ns, out var usage)) usage = (0, new(BySize));
        _bySize.Remove((usage.Bytes, ns));
        usage.Objects.Remove((oldSize, key));
        if (newSize > 0) usage.Objects.Add((newSize, key));
        usage.Bytes += newSize - oldSize;
        Total += newSize - oldSize;
        if (usage.Bytes == 0) return;
        _namespaces[ns] = usage;
        _bySize.Add((usage.Bytes, ns));
    }
}
