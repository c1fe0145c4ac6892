namespace MiniKube.ControlPlane.ApiServer.Protections.Writes;

/// <summary>Each kind of write has its own account, so that Events cannot block other writes, and a user who cannot create objects can
/// still scale down a workload or update a status.</summary>
internal enum GrowthKind
{
    General,
    SmallUpdate,
    Event,
}

/// <summary>Identifies one kind of write by one user in one namespace.</summary>
internal readonly record struct GrowthAccount(string User, string Namespace, GrowthKind Kind);

/// <summary>Tracks how many bytes each account has added to each object. A user gets a share of the available space, and an account gets
/// a share of its user's, because components write on behalf of all tenants. Thread-safe.</summary>
internal sealed class GrowthLedger(TimeProvider time)
{
    private const int UserShareDivisor = 8;
    private const int AccountShareDivisor = 4;

    /// <summary>After this time, a write has either failed or reached the caches.</summary>
    private static readonly TimeSpan SettlingTime = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();
    private readonly Dictionary<(GrowthAccount Account, string Folder, string Name), Entry> _entries = [];
    private readonly Dictionary<GrowthAccount, long> _accounts = [];
    private readonly Dictionary<string, long> _users = new(StringComparer.Ordinal);

    /// <param name="Baseline">The smallest size that the object had before a write by the account.</param>
    private readonly record struct Entry(long Bytes, long Baseline, long At);

    /// <summary>Charges an account for a write, unless that would exceed its share. The total charge is limited to the net growth of the
    /// object, so repeating a write is free. Only <see cref="Settle"/> lowers a charge, because this write can still fail.</summary>
    /// <param name="limits">The space that all users share, and the minimum share of an account.</param>
    public bool TryAdd(GrowthAccount account, (string Folder, string Name, int Size) obj, int growth, (long Room, long Minimum) limits)
    {
        lock (_gate)
        {
            var key = (account, obj.Folder, obj.Name);
            long oldSize = obj.Size - growth;
            long baseline = _entries.TryGetValue(key, out Entry entry) ? Math.Min(entry.Baseline, oldSize) : oldSize;
            long added = Math.Clamp(obj.Size - baseline - entry.Bytes, 0, growth);
            long share = ((limits.Room / UserShareDivisor) - _users.GetValueOrDefault(account.User)) / AccountShareDivisor;
            if (added > 0 && _accounts.GetValueOrDefault(account) + added > Math.Max(share, limits.Minimum))
                return false;
            _entries[key] = new Entry(entry.Bytes + added, baseline, time.GetTimestamp());
            Charge(account, added);
            return true;
        }
    }

    /// <summary>Refunds the charges for failed writes, and for objects that have shrunk or been deleted.</summary>
    /// <param name="sizeOf">The current size of an object, by its folder, namespace and name.</param>
    public void Settle(Func<string, string, string, int> sizeOf)
    {
        lock (_gate)
        {
            _accounts.Clear();
            _users.Clear();
            foreach (var (key, entry) in _entries)
            {
                long left = time.GetElapsedTime(entry.At) < SettlingTime
                    ? entry.Bytes
                    : Math.Clamp(sizeOf(key.Folder, key.Account.Namespace, key.Name) - entry.Baseline, 0, entry.Bytes);
                if (left == 0)
                {
                    _entries.Remove(key);
                    continue;
                }
                _entries[key] = entry with { Bytes = left };
                Charge(key.Account, left);
            }
        }
    }

    private void Charge(GrowthAccount account, long bytes)
    {
        _accounts[account] = _accounts.GetValueOrDefault(account) + bytes;
        _users[account.User] = _users.GetValueOrDefault(account.User) + bytes;
    }
}
