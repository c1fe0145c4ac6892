namespace MiniKube.Addons.Dns.Records;

/// <summary>Tracks the memory used by each namespace and object. All operations take logarithmic time. Not thread-safe.</summary>
internal sealed class NamespaceUsage
{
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
