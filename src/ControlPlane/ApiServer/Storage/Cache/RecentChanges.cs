using Mvccpb;

namespace MiniKube.ControlPlane.ApiServer.Storage.Cache;

/// <summary>Consecutive changes of all keys, read from the store's history with their previous values. The oldest are dropped to keep them
/// within a number of bytes.</summary>
public sealed class RecentChanges(long after, long through, long maxBytes = 32 << 20)
{
    private readonly Queue<Event> _changes = new();
    private long _bytes;
    private long _newest = after;

    /// <summary>Every change after this revision is here, once <see cref="IsComplete"/>.</summary>
    public long After { get; private set; } = after;

    public long Through => through;

    /// <summary>Every revision has a change, so the last one shows that nothing is missing.</summary>
    public bool IsComplete => _newest >= through;

    public IEnumerable<Event> Changes => _changes.Where(c => c.Kv.ModRevision > After);

    /// <summary>Takes the next change.</summary>
    public void Add(Event change)
    {
        _newest = change.Kv.ModRevision;
        if (_newest > through)
            return;
        // The store has compacted the previous value in the meantime.
        if (change.PrevKv is null && (change.Type == Event.Types.EventType.Delete || change.Kv.Version > 1))
            After = _newest;
        _changes.Enqueue(change);
        for (_bytes += change.CalculateSize(); _bytes > maxBytes;)
        {
            Event oldest = _changes.Dequeue();
            _bytes -= oldest.CalculateSize();
            After = Math.Max(After, oldest.Kv.ModRevision);
        }
    }
}
