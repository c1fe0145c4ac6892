namespace MiniKube.ControlPlane.ApiServer.Storage;

/// <summary>What a user adds to the objects of a namespace.</summary>
/// <param name="IsSmallUpdate">These count separately, so that pods can still end, and workloads can be scaled down.</param>
internal readonly record struct GrowthAccount(string User, string Namespace, bool IsSmallUpdate);

/// <summary>Records who has added how much to which object. Components write for all tenants, so one namespace cannot use up the share of
/// a user, just as one user cannot use up the room of all. Thread-safe.</summary>
internal sealed class GrowthLedger(TimeProvider time)
{
    private const int UserPart = 8;
    private const int AccountPart = 4;

    /// <summary>After this time, a write has either failed or reached the caches.</summary>
    private static readonly TimeSpan SettlingTime = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();
    private readonly Dictionary<(GrowthAccount Account, string Folder, string Name), (long Bytes, long At)> _entries = [];
    private readonly Dictionary<GrowthAccount, long> _accounts = [];
    private readonly Dictionary<string, long> _users = new(StringComparer.Ordinal);

    /// <summary>Records growth, unless the account would exceed its share. Nobody is charged more than the size of the object.</summary>
    /// <param name="limits">The room that all users share, and what each account gets in any case.</param>
    public bool TryAdd(GrowthAccount account, (string Folder, string Name, int Size) obj, int growth, (long Room, long Least) limits)
    {
        lock (_gate)
        {
            long before = _entries.GetValueOrDefault((account, obj.Folder, obj.Name)).Bytes;
            long added = Math.Clamp(obj.Size - before, 0, growth);
            long share = ((limits.Room / UserPart) - _users.GetValueOrDefault(account.User)) / AccountPart;
            if (_accounts.GetValueOrDefault(account) + added > Math.Max(share, limits.Least))
                return false;
            _entries[(account, obj.Folder, obj.Name)] = (before + added, time.GetTimestamp());
            Sum(account, added);
            return true;
        }
    }

    /// <summary>Forgets what has been deleted, or was never written.</summary>
    /// <param name="sizeOf">The current size of an object, by its folder, namespace and name.</param>
    public void Settle(Func<string, string, string, int> sizeOf)
    {
        lock (_gate)
        {
            _accounts.Clear();
            _users.Clear();
            foreach (var (key, (bytes, at)) in _entries)
            {
                long left = time.GetElapsedTime(at) < SettlingTime ? bytes : sizeOf(key.Folder, key.Account.Namespace, key.Name);
                if (left == 0)
                {
                    _entries.Remove(key);
                    continue;
                }
                _entries[key] = (Math.Min(bytes, left), at);
                Sum(key.Account, Math.Min(bytes, left));
            }
        }
    }

    private void Sum(GrowthAccount account, long bytes)
    {
        _accounts[account] = _accounts.GetValueOrDefault(account) + bytes;
        _users[account.User] = _users.GetValueOrDefault(account.User) + bytes;
    }
}
