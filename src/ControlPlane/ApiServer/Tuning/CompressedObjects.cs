using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Storage;
using MiniKube.ControlPlane.ApiServer.Storage.Cache;

namespace MiniKube.ControlPlane.ApiServer.Tuning;

/// <summary>Keeps the objects of one cache as their compressed stored values, and decodes them again when they are read. This is for
/// Events: the start of a pod causes five, they are served in two groups, and most are never read. Thread-safe.</summary>
/// <param name="decode">Gets the key, the stored value and the revision.</param>
internal sealed class CompressedObjects(Func<string, byte[], long, StoredObject> decode)
{
    /// <summary>Enough for both states of all objects that expire in one revision, which the filter of each watcher may read.</summary>
    internal const int MaxExpanded = 2048;

    private readonly Lock _gate = new();
    private readonly Queue<CompressedObject> _expanded = new();

    /// <summary>Null for all resources but Events.</summary>
    public static KeptForm? For(ResourceDescriptor resource)
    {
        if (resource is not { TimeToLive: not null, Namespaced: true })
            return null;
        var objects = new CompressedObjects((key, value, revision) => ObjectCodec.Decode(resource, key, value, revision));
        return (whole, value, twin, _) => objects.Compress(whole, value, twin);
    }

    /// <summary>Returns an equal object that takes less memory, or the same one if it is too large to be decoded repeatedly.</summary>
    /// <param name="value">What <paramref name="whole"/> was decoded from.</param>
    /// <param name="twin">The object of this key in the cache of the other group, if any. Equal values are shared.</param>
    public StoredObject Compress(StoredObject whole, ReadOnlySpan<byte> value, StoredObject? twin)
    {
        if (value.Length > EventCompression.MaxBytes)
            return whole;
        return twin is CompressedObject { Compressed: var shared } && value.SequenceEqual(EventCompression.Expand(shared))
            ? new CompressedObject(whole, this, shared) { Key = twin.Key }
            : new CompressedObject(whole, this, EventCompression.Compress(value));
    }

    /// <summary>Decodes an object. It keeps the result until <see cref="MaxExpanded"/> others have been decoded.</summary>
    public StoredObject Expand(CompressedObject obj)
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

/// <summary>A namespaced object that keeps its compressed value instead of its JSON and fields.</summary>
internal sealed class CompressedObject : StoredObject
{
    private readonly CompressedObjects _owner;
    private readonly FieldHashes _fieldHashes;

    [SetsRequiredMembers]
    public CompressedObject(StoredObject whole, CompressedObjects owner, byte[] compressed)
        : base(whole)
    {
        (_owner, Compressed) = (owner, compressed);
        _fieldHashes = whole is CompressedObject other ? other._fieldHashes : new(whole.Fields);
    }

    public byte[] Compressed { get; }

    /// <summary>What <see cref="Compressed"/> was recently decoded to. Only <see cref="CompressedObjects"/> sets it.</summary>
    public StoredObject? Expanded { get; set; }

    internal override bool IsDecoded => false;

    internal override bool MayHave(int field, string value) => _fieldHashes.MayHave(field, value);

    internal override StoredObject UndecodedAt(long revision) => new CompressedObject(this, _owner, Compressed)
    {
        ResourceVersion = revision,
        Size = Size - Digits(ResourceVersion) + Digits(revision),
    };

    private protected override StoredObject Decode() => _owner.Expand(this);

    private static int Digits(long number) => number.ToString(CultureInfo.InvariantCulture).Length;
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
