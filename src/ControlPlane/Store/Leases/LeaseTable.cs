using Google.Protobuf;

namespace MiniKube.ControlPlane.Store.Leases;

/// <summary>
/// The replicated part of leases: the granted TTL and the attached keys. When a lease expires is not part of the state, see <see
/// cref="LeaseClock"/>.
/// </summary>
internal sealed class LeaseTable
{
    private readonly Lock _gate = new();
    private readonly Dictionary<long, Lease> _leases = [];

    /// <summary>Removed leases whose keys readers may still see.</summary>
    private readonly List<(long Id, long Ttl)> _ended = [];

    public bool Exists(long id)
    {
        lock (_gate) return _leases.ContainsKey(id);
    }

    /// <summary>The granted TTL in seconds; null if there is no such lease.</summary>
    public long? Ttl(long id)
    {
        lock (_gate) return _leases.TryGetValue(id, out var lease) ? lease.Ttl : null;
    }

    public IReadOnlyList<long> Ids()
    {
        lock (_gate) return [.. _leases.Keys.Order()];
    }

    public IReadOnlyList<ByteString> Keys(long id)
    {
        lock (_gate) return _leases.TryGetValue(id, out var lease) ? [.. lease.Keys] : [];
    }

    /// <summary>How often a lease has been renewed; null if there is no such lease.</summary>
    public long? Renewals(long id)
    {
        lock (_gate) return _leases.TryGetValue(id, out var lease) ? lease.Renewals : null;
    }

    /// <summary>The leases that have been renewed, and how often.</summary>
    public IReadOnlyList<(long Id, long Count)> Renewals()
    {
        lock (_gate) return [.. _leases.Where(l => l.Value.Renewals > 0).OrderBy(l => l.Key).Select(l => (l.Key, l.Value.Renewals))];
    }

    /// <summary>Adds to the number of renewals and returns the new number.</summary>
    public long Renewed(long id, long by = 1)
    {
        lock (_gate) return _leases.TryGetValue(id, out var lease) ? lease.Renewals += by : 0;
    }

    public IReadOnlyList<(long Id, long Ttl)> All()
    {
        lock (_gate) return [.. _leases.OrderBy(l => l.Key).Select(l => (l.Key, l.Value.Ttl))];
    }

    /// <summary>
    /// Calls <paramref name="takeKeys"/> for the published keys, and returns them with all leases that they can be attached to, including
    /// those removed since the last <see cref="ForgetEnded"/>.
    /// </summary>
    public (T Keys, IReadOnlyList<(long Id, long Ttl)> Leases) Capture<T>(Func<T> takeKeys)
    {
        lock (_gate) return (takeKeys(), [.. All().UnionBy(_ended, l => l.Id)]);
    }

    /// <summary>Called by the applier after it has published the keys.</summary>
    public void ForgetEnded()
    {
        if (_ended.Count == 0) return;
        lock (_gate) _ended.Clear();
    }

    /// <summary>False if the id is already in use.</summary>
    public bool Grant(long id, long ttl)
    {
        lock (_gate) return _leases.TryAdd(id, new Lease(ttl));
    }

    public void Remove(long id)
    {
        lock (_gate)
        {
            if (_leases.Remove(id, out var lease)) _ended.Add((id, lease.Ttl));
        }
    }

    /// <summary>Moves a key from one lease to another; 0 means no lease.</summary>
    public void Move(ByteString key, long from, long to)
    {
        if (from == to) return;
        lock (_gate)
        {
            if (from != 0 && _leases.TryGetValue(from, out var old)) old.Keys.Remove(key);
            if (to != 0 && _leases.TryGetValue(to, out var next)) next.Keys.Add(key);
        }
    }

    public void Clear()
    {
        lock (_gate)
        {
            _ended.AddRange(All());
            _leases.Clear();
        }
    }

    private sealed class Lease(long ttl)
    {
        public long Ttl { get; } = ttl;

        public long Renewals { get; set; }

        public HashSet<ByteString> Keys { get; } = [];
    }
}
