using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Host.Journal;

/// <summary>The latest writes of a cluster, and what its users list and watch. Thread-safe.</summary>
internal sealed class RequestJournal(TimeProvider time)
{
    public const int MaxWrites = 10_000;

    /// <summary>Heartbeats are kept apart, so that those of many nodes do not displace the other writes.</summary>
    public const int MaxHeartbeats = 2000;

    private const int MaxReaders = 10_000;

    /// <summary>A client that repeats a write sooner is in a loop.</summary>
    private static readonly TimeSpan MinPeriod = TimeSpan.FromSeconds(0.5);

    private readonly Lock _gate = new();
    private readonly Queue<JournalEntry> _writes = new();
    private readonly Queue<JournalEntry> _heartbeats = new();
    private readonly HashSet<long> _revisions = [];
    private readonly Dictionary<(string User, string Resource), ResourceReads> _reads = [];
    private readonly Queue<long> _interventions = new();
    private readonly Dictionary<(string Resource, string Namespace, string Name), (string Content, DateTimeOffset Time)> _contents = [];
    private long _sequence;
    private int _inFlight, _held;

    /// <summary>The sequence number of the newest write.</summary>
    public long Sequence => Interlocked.Read(ref _sequence);

    /// <summary>The number of requests that are being handled, apart from heartbeats, watches and other streams. It is zero while a
    /// request is held until a fault ends, because any other may be waiting behind that one.</summary>
    public int InFlight => Volatile.Read(ref _held) > 0 ? 0 : Volatile.Read(ref _inFlight);

    /// <summary>The sequence numbers after which a client has told simulated pods or nodes what to do.</summary>
    public IReadOnlyList<long> Interventions
    {
        get
        {
            lock (_gate) return [.. _interventions];
        }
    }

    public void AddIntervention()
    {
        lock (_gate)
        {
            if (_interventions.Count == MaxWrites) _interventions.Dequeue();
            _interventions.Enqueue(Sequence);
        }
    }

    public void CountHeld(int change) => Interlocked.Add(ref _held, change);

    public void CountInFlight(int change) => Interlocked.Add(ref _inFlight, change);

    /// <summary>Gives the entry its number and time.</summary>
    /// <param name="revisions">The revisions at which the object changed during the request, the oldest first. Each belongs to one write:
    /// this one gets the oldest that no other has, and has changed nothing if there is none.</param>
    public JournalEntry Add(JournalEntry entry, IReadOnlyList<long>? revisions = null)
    {
        lock (_gate)
        {
            if (revisions?.FirstOrDefault(_revisions.Add) is > 0 and var own) entry = entry with { Changed = true, Revision = own };
            if (entry.Changed && TrackContent(entry)) entry = entry with { Periodic = true };
            var (queue, max) = entry.Heartbeat ? (_heartbeats, MaxHeartbeats) : (_writes, MaxWrites);
            if (queue.Count == max && queue.Dequeue().Revision is { } dropped) _revisions.Remove(dropped);
            queue.Enqueue(entry = entry with { Sequence = Interlocked.Increment(ref _sequence), Time = time.GetUtcNow() });
            return entry;
        }
    }

    /// <summary>The writes after a sequence number, oldest first.</summary>
    public List<JournalEntry> Writes(long after = 0)
    {
        if (after >= Sequence) return [];
        lock (_gate) return [.. Newest(_writes).Concat(Newest(_heartbeats)).OrderBy(write => write.Sequence)];

        // A wait for rest asks many times a second, and only a few entries are new.
        IEnumerable<JournalEntry> Newest(Queue<JournalEntry> queue) =>
            queue.Skip(queue.Count - (int)Math.Min(queue.Count, _sequence - Math.Max(after, 0))).Where(write => write.Sequence > after);
    }

    /// <summary>When the table is full, the rows without an open watch are dropped.</summary>
    public void ChangeReads(string user, string resource, Func<ResourceReads, ResourceReads> change)
    {
        lock (_gate)
        {
            if (!_reads.TryGetValue((user, resource), out var reads) && _reads.Count >= MaxReaders)
                foreach (var (key, _) in _reads.Where(row => row.Value.OpenWatches == 0)) _reads.Remove(key);
            _reads[(user, resource)] = change(reads ?? new(user, resource));
        }
    }

    /// <param name="user">Null for all.</param>
    public List<ResourceReads> Reads(string? user)
    {
        lock (_gate) return [.. _reads.Values.Where(reads => user is null || reads.User == user)];
    }

    /// <returns>Whether the change is <see cref="JournalEntry.Periodic"/>.</returns>
    private bool TrackContent(JournalEntry change)
    {
        var (key, now) = ((change.Resource, change.Namespace, change.Name), time.GetUtcNow());
        var content = change.ExactContent ?? change.Content;
        var isPeriodic = _contents.Remove(key, out var last) && last.Content == content && now - last.Time >= MinPeriod;
        if (content is not null && _contents.Count < MaxWrites) _contents[key] = (content, now);
        return isPeriodic;
    }
}
