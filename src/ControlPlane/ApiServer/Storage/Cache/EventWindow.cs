namespace MiniKube.ControlPlane.ApiServer.Storage.Cache;

/// <summary>The most recent changes of one kind, in order, from which interrupted watches can resume. Limited in number and bytes.
/// Not thread-safe: guarded by its cache.</summary>
internal sealed class EventWindow
{
    private const int MaxEvents = 4096;
    private const long MaxBytes = 8 << 20;

    /// <summary>The size limit for recent changes. Otherwise a few large objects of one tenant would push out the changes of
    /// all others, and informers that list again would never find their revision in the window.</summary>
    private const long MaxRecentBytes = 128 << 20;

    private const int ManyObjects = 10_000, ObjectsPerEvent = 8, MaxReservedEvents = 20_000;

    private CachedEvent[] _ring = new CachedEvent[32];
    private int _first;
    private int _count;
    private long _bytes;
    private long _newestAtLastTrim;

    /// <summary>Every change after this revision is in the window.</summary>
    public long Start { get; private set; }

    /// <summary>Whether the window still starts where it was reset: it has neither been full, nor been extended.</summary>
    public bool CanBeExtended { get; private set; }

    /// <summary>The number of objects of the kind.</summary>
    public int Objects { get; set; }

    /// <summary>The changes that only <see cref="MaxRecentBytes"/> limits. A client needs a long time to read very many objects. If the
    /// revision of its list had left the window by then, it would list again and again.</summary>
    private int Reserved => Math.Clamp((Objects - ManyObjects) / ObjectsPerEvent, 0, MaxReservedEvents);

    public void Reset(long revision)
    {
        Array.Clear(_ring);
        (_first, _count, _bytes, Start, CanBeExtended) = (0, 0, 0, revision, true);
    }

    /// <summary>Lets the window start earlier, as far as it has room.</summary>
    /// <param name="earlier">All changes after <paramref name="start"/> and up to <see cref="Start"/>, in order.</param>
    public void Extend(long start, IEnumerable<CachedEvent> earlier)
    {
        CachedEvent[] all = [.. earlier, .. After(Start)];
        Reset(Math.Min(start, Start));
        CanBeExtended = false;
        foreach (CachedEvent change in all)
            Add(change);
    }

    public void Add(CachedEvent change)
    {
        change.Previous?.MarkOutdated();
        _bytes += change.Size;
        while (_count > 0 && (_count >= Math.Max(MaxEvents, Reserved) || _bytes > MaxRecentBytes))
            DropOldest();
        if (_count == _ring.Length)
            Grow();
        _ring[(_first + _count++) % _ring.Length] = change;
    }

    /// <summary>Must be called periodically. Changes that have been added since the previous call are recent, and are kept.</summary>
    public void Trim()
    {
        while (_bytes > MaxBytes && _count > Reserved && _ring[_first].Revision <= _newestAtLastTrim)
            DropOldest();
        _newestAtLastTrim = _count == 0 ? 0 : _ring[(_first + _count - 1) % _ring.Length].Revision;
    }

    /// <summary>Changes after a revision that is not before <see cref="Start"/>, in order.</summary>
    public IEnumerable<CachedEvent> After(long revision)
    {
        int low = 0;
        int high = _count;
        while (low < high)
        {
            int middle = (low + high) >>> 1;
            if (_ring[(_first + middle) % _ring.Length].Revision <= revision)
                low = middle + 1;
            else
                high = middle;
        }
        for (; low < _count; low++)
            yield return _ring[(_first + low) % _ring.Length];
    }

    private void DropOldest()
    {
        CachedEvent oldest = _ring[_first];
        _ring[_first] = null!;
        (Start, CanBeExtended) = (oldest.Revision, false);
        _bytes -= oldest.Size;
        _first = (_first + 1) % _ring.Length;
        _count--;
    }

    private void Grow()
    {
        var larger = new CachedEvent[_ring.Length * 2];
        for (int i = 0; i < _count; i++)
            larger[i] = _ring[(_first + i) % _ring.Length];
        (_ring, _first) = (larger, 0);
    }
}
