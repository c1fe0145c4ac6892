using Google.Protobuf;

namespace MiniKube.ControlPlane.Store.Mvcc;

/// <summary>
/// The writer's side of the keys: the applier opens a <see cref="WriteTxn"/>, changes keys and commits; <see cref="Publish"/> then shows
/// everything committed to readers at once. Not thread-safe, except for <see cref="View"/>.
/// </summary>
internal sealed class MvccStore : IDisposable
{
    private const int VersionOverhead = 80;
    private const long CacheBytes = 32 << 20;

    private readonly KeyTree _tree = new();
    private readonly IValueTier _values;
    private readonly CompactionCandidates _candidates = new();
    private readonly ValuePins _pins;
    private readonly ValueCache _cache = new(CacheBytes);
    private MvccView _view;
    private MvccView? _working;

    public MvccStore(IValueTier values)
    {
        _values = values;
        _pins = new ValuePins(values);
        _view = Working();
    }

    /// <summary>What readers see. Any thread.</summary>
    public MvccView View => Volatile.Read(ref _view);

    /// <summary>The newest committed revision, published or not.</summary>
    public long Revision { get; private set; } = 1;

    public long CompactRevision { get; private set; } = -1;

    /// <summary>Bytes of all keys and values with their history.</summary>
    public long Size { get; private set; }

    public int KeyCount => _tree.Count;

    /// <summary>The state as the applier sees it, valid until its next change.</summary>
    public MvccView Working(bool uncommitted = false)
    {
        var revision = uncommitted ? Revision + 1 : Revision;
        if (_working is { } last && last.Revision == revision && last.CompactRevision == CompactRevision && last.Size == Size
            && ReferenceEquals(last.Root, _tree.Root)) return last;
        return _working = new MvccView(_tree.Root, revision, CompactRevision, _values, Size, _cache);
    }

    /// <summary>A key's history, including uncommitted changes; null if the key never existed or is completely compacted.</summary>
    public KeyHistory? Find(ReadOnlySpan<byte> key) => _tree.Find(key);

    public WriteTxn Begin() => new(this);

    public void Publish()
    {
        PublishView();
        RemoveCompactedValues();
    }

    /// <summary>The first half of <see cref="Publish"/>. Older views keep their values.</summary>
    public void PublishView()
    {
        _tree.Freeze();
        Volatile.Write(ref _view, Working());
    }

    /// <summary>The second half of <see cref="Publish"/>. A reader that misses a value must be able to get the new view by now.</summary>
    public void RemoveCompactedValues() => _pins.Flush();

    /// <summary>What readers see now, with values that are kept until the result is disposed. Any thread.</summary>
    public PinnedView Pin() => new(() => View, _pins);

    /// <summary>Number of views that are pinned.</summary>
    public int PinCount => _pins.Count;

    /// <summary>See <see cref="IValueTier.FreeSpaceAsync"/>.</summary>
    public Task FreeSpaceAsync() => _values.FreeSpaceAsync();

    /// <summary>Drops what only reads before <paramref name="revision"/> could see.</summary>
    public StoreError? Compact(long revision) => Compact(revision, out _);

    /// <inheritdoc cref="Compact(long)"/>
    /// <param name="dropped">Number of versions dropped.</param>
    public StoreError? Compact(long revision, out long dropped)
    {
        dropped = 0;
        if (revision <= CompactRevision) return StoreError.Compacted;
        if (revision > Revision) return StoreError.FutureRevision;
        CompactRevision = revision;
        long count = 0;
        foreach (var key in _candidates.TakeUntil(revision).Distinct()) // the versions of a key share its array
        {
            if (_tree.Root.Find(key) is not { } history) continue;
            var kept = history.Compact(revision, version =>
            {
                count++;
                Drop(history, version);
            });
            if (kept is null) _tree.Remove(key);
            else if (!ReferenceEquals(kept, history)) _tree.Set(kept);
        }

        dropped = count;
        return null;
    }

    /// <summary>Empties the store and sets its revisions, before <see cref="RestoreKey"/> fills it.</summary>
    public void Reset(long revision, long compactRevision)
    {
        _tree.Clear();
        _candidates.Clear();
        _pins.Clear();
        _values.Clear();
        Size = 0;
        Revision = revision;
        CompactRevision = compactRevision;
    }

    public void RestoreValue(KeyVersion version, ReadOnlySpan<byte> value) => _values.Write(version.ValueId, value);

    /// <summary>Adds a key with its whole history, whose values have been restored.</summary>
    public void RestoreKey(byte[] key, KeyVersion[] versions)
    {
        for (var i = 0; i < versions.Length; i++)
        {
            Size += Cost(key, versions[i]);
            if (i > 0 || versions[i].IsDeletion) _candidates.AddUnordered(versions[i], key);
        }

        _tree.Set(KeyHistory.Restore(key, versions));
    }

    /// <summary>Sets the current revision and changes nothing else.</summary>
    public void MoveRevision(long revision) => Revision = revision;

    /// <summary>Completes what <see cref="Reset"/> began.</summary>
    public void FinishRestore() => _candidates.Sort();

    /// <summary>Readers have a view of the restored keys, and no longer need the values from before <see cref="Reset"/>.</summary>
    public void ForgetOldValues() => _values.ForgetCleared();

    public void Dispose() => _values.Dispose();

    /// <summary>Records the first version of a new key.</summary>
    internal Change Record(byte[] key, in KeyVersion version, ByteString value)
    {
        var history = new KeyHistory(key, version);
        _tree.Set(history);
        return Recorded(history, version, value, null);
    }

    /// <summary>Records the next version of an existing key.</summary>
    internal Change Record(KeyHistory history, in KeyVersion version, ByteString value)
    {
        KeyVersion? previous = history.Last.IsDeletion ? null : history.Last;
        history.Append(version);
        _candidates.Add(version, history.Key);
        return Recorded(history, version, value, previous);
    }

    internal void Committed(long revision) => Revision = revision;

    private Change Recorded(KeyHistory history, in KeyVersion version, ByteString value, KeyVersion? previous)
    {
        Size += Cost(history.Key, version);
        if (version.ValueLength > 0) _values.Write(version.ValueId, value);
        return new Change(history, version, value, previous);
    }

    private static long Cost(byte[] key, in KeyVersion version) => key.Length + version.ValueLength + VersionOverhead;

    private void Drop(KeyHistory history, in KeyVersion version)
    {
        Size -= Cost(history.Key, version);
        if (version.ValueLength > 0) _pins.Remove(version);
    }
}
