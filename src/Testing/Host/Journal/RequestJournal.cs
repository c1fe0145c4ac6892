using System.Text.Json.Serialization;

namespace MiniKube.Testing.Host.Journal;

/// <summary>A write, whether it succeeded or not, or a read that was forbidden or that a search has failed. It has nothing of a Secret's
/// content.</summary>
/// <param name="Resource">As in <c>configmaps</c> or <c>deployments.apps</c>.</param>
/// <param name="Name">Empty for a collection, and for a creation that was refused before its body was read.</param>
internal sealed record JournalEntry(string User, string UserAgent, string Verb, string Resource, string Subresource, string Namespace,
    string Name)
{
    /// <summary>Rises by one with each write, in the order in which they ended.</summary>
    public long Sequence { get; init; }

    public DateTimeOffset Time { get; init; }

    public int Code { get; init; }

    /// <summary>The reason of a refusal, such as <c>Conflict</c>.</summary>
    public string? Reason { get; init; }

    /// <summary>The message of a refusal. Null for a Secret if it could quote the object.</summary>
    public string? Message { get; init; }

    public bool Changed { get; init; }

    /// <summary>The resource version of the change. For a deletion it can be a little later. Heartbeats have none.</summary>
    public long? Revision { get; init; }

    /// <summary>Whether the server made the name from <c>generateName</c>.</summary>
    public bool GeneratedName { get; init; }

    /// <summary>Whether the write can meet a conflict: it is an update, or its body mentions a resource version. For the operator of
    /// a search, the body is decoded, and must name a version.</summary>
    public bool Conditional { get; init; }

    /// <summary>See <see cref="WriteContent"/>. Null outside a search.</summary>
    public string? Content { get; init; }

    /// <inheritdoc cref="WriteContent.ExactDigest"/>
    [JsonIgnore]
    public string? ExactContent { get; init; }

    /// <summary>Whether it repeats the object's last change after a pause, with other times in it.</summary>
    public bool Periodic { get; init; }

    /// <summary>Whether a user made it, and not a component of the cluster.</summary>
    public bool OfUser => UserAgent != "mk-testing-host" && !User.StartsWith("system:serviceaccount:kube-system:", StringComparison.Ordinal)
        && (!User.StartsWith("system:", StringComparison.Ordinal) || User.StartsWith("system:serviceaccount:", StringComparison.Ordinal));

    /// <summary>Whether writes like this one go on in a cluster that is at rest.</summary>
    public bool Heartbeat => Periodic
        || Resource is "leases.coordination.k8s.io" or "events" or "events.events.k8s.io" || (Resource, Subresource) is ("nodes", "status");
}

/// <summary>How one user has listed and watched one resource.</summary>
internal sealed record ResourceReads(string User, string Resource)
{
    public long Lists { get; init; }

    public long Watches { get; init; }

    public int OpenWatches { get; init; }

    /// <summary>Whether it has asked for <c>resourceVersion=0</c>, which Kubernetes may answer with an old state.</summary>
    public bool AcceptsStale { get; init; }

    /// <summary>Whether it has listed with a watch that has <c>sendInitialEvents</c>.</summary>
    public bool StreamsLists { get; init; }
}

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
