namespace MiniKube.ControlPlane.ApiServer.Objects;

/// <summary>Keeps the objects of one cache as their compressed stored values, and decodes them again when they are read. This is for
/// Events: the start of a pod causes five, they are served in two groups, and most are never read. Thread-safe.</summary>
/// <param name="decode">Gets the key, the stored value and the revision.</param>
internal sealed class CompressedObjects(Func<string, byte[], long, StoredObject> decode)
{
    /// <summary>Enough for both states of all objects that expire in one revision, which the filter of each watcher may read.</summary>
    internal const int MaxExpanded = 2048;

    private readonly Lock _gate = new();
    private readonly Queue<StoredObject> _expanded = new();

    /// <summary>Returns an equal object that takes less memory, or the same one if it is too large to be decoded repeatedly.</summary>
    /// <param name="value">What <paramref name="whole"/> was decoded from.</param>
    /// <param name="twin">The object of this key in the cache of the other group, if any. Equal values are shared.</param>
    public StoredObject Compress(StoredObject whole, ReadOnlySpan<byte> value, StoredObject? twin)
    {
        if (value.Length > EventCompression.MaxBytes)
            return whole;
        return twin?.Compressed is { } shared && value.SequenceEqual(EventCompression.Expand(shared))
            ? new StoredObject(whole, this, shared) { Key = twin.Key }
            : new StoredObject(whole, this, EventCompression.Compress(value));
    }

    /// <summary>Decodes an object. It keeps the result until <see cref="MaxExpanded"/> others have been decoded.</summary>
    public StoredObject Expand(StoredObject obj)
    {
        if (obj.Expanded is { } known)
            return known;
        StoredObject whole = decode(obj.Key, EventCompression.Expand(obj.Compressed), obj.ResourceVersion);
        lock (_gate)
        {
            if (_expanded.Count == MaxExpanded)
                _expanded.Dequeue().Expanded = null;
            _expanded.Enqueue(obj);
            return obj.Expanded = whole;
        }
    }
}

/// <summary>A few bits of the hash of each selectable field, with which a selector rejects most objects without decoding them.</summary>
internal readonly struct FieldHashes
{
    private const int Bits = 5, MaxFields = 64 / Bits;
    private const long Mask = (1 << Bits) - 1;

    private readonly long _hashes;

    public FieldHashes(string[] values)
    {
        for (int i = 0; i < Math.Min(values.Length, MaxFields); i++)
            _hashes |= Hash(values[i]) << (i * Bits);
    }

    public bool MayHave(int field, string value) => field is < 0 or >= MaxFields || ((_hashes >> (field * Bits)) & Mask) == Hash(value);

    private static long Hash(string value) => value.GetHashCode(StringComparison.Ordinal) & Mask;
}
