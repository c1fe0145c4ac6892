using System.Diagnostics.CodeAnalysis;
using MiniKube.ControlPlane.ApiServer.Objects;

namespace MiniKube.ControlPlane.ApiServer.Tuning;

/// <summary>Keeps the objects of a large cache, and their history, as their differences from a sample. Objects of one kind are mostly
/// the same text: the names of fields, defaults and managed fields. Restoring one only copies bytes. Thread-safe.</summary>
internal sealed class PackedObjects
{
    /// <summary>A smaller cache would save little memory for the time.</summary>
    internal const int ManyObjects = 2_000;

    /// <summary>An object that does not shrink to this part of its size becomes the sample for those that follow. One that is larger than
    /// the sample must shrink further: a running pod makes a better sample than a pending one, even for pending pods.</summary>
    private const int GoodPart = 4, GoodPartOfLarger = 8;

    /// <summary>By revision, the objects that were used last. All watchers of a change read it at about the same time.</summary>
    private readonly Unpacked?[] _recent = new Unpacked?[64];

    private volatile TextCompressor? _compressor;

    /// <inheritdoc cref="Storage.Cache.KeptForm"/>
    public StoredObject Pack(StoredObject whole, ReadOnlySpan<byte> value, StoredObject? twin, int objects)
    {
        if (objects < ManyObjects || whole.Size > TextCompressor.MaxBytes)
            return whole;
        if (_compressor is { } compressor && compressor.Compress(whole.Json) is var packed
            && packed.Length <= whole.Size / (whole.Size > compressor.Sample.Length * 1.1 ? GoodPartOfLarger : GoodPart))
            return new PackedObject(whole, this, compressor.Sample, packed);
        _compressor = new TextCompressor(whole.Json);
        return whole;
    }

    private sealed record Unpacked(PackedObject Object, byte[] Json);

    private sealed class PackedObject : StoredObject
    {
        private readonly PackedObjects _owner;
        private readonly byte[] _sample;
        private readonly byte[] _packed;

        [SetsRequiredMembers]
        public PackedObject(StoredObject whole, PackedObjects owner, byte[] sample, byte[] packed)
            : base(whole)
        {
            (_owner, _sample, _packed, Fields) = (owner, sample, packed, whole.Fields);
            Recent = new(this, whole.Json);
        }

        private ref Unpacked? Recent => ref _owner._recent[ResourceVersion % _owner._recent.Length];

        private protected override byte[] Unpack() =>
            (Recent is { } known && known.Object == this ? known : Recent = new(this, TextCompressor.Expand(_sample, _packed))).Json;
    }
}
