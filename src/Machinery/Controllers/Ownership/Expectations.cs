using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Controllers.Ownership;

/// <summary>What was created and deleted for each owner, by its uid, and is not in the cache yet. An expectation that is never met expires
/// after five minutes. Safe for concurrent use.</summary>
internal sealed class Expectations(TimeProvider time)
{
    public static readonly TimeSpan CheckPeriod = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Expiry = TimeSpan.FromMinutes(5);
    private readonly Lock _gate = new();
    private readonly Dictionary<string, Outstanding> _byOwner = new(StringComparer.Ordinal);

    public bool AreMet(string owner)
    {
        lock (_gate)
        {
            if (!_byOwner.TryGetValue(owner, out var pending)) return true;
            if ((pending.Creations > 0 || pending.Deletions.Count > 0) && time.GetSteadyNow() - pending.Since < Expiry) return false;
            _byOwner.Remove(owner);
            return true;
        }
    }

    public void ExpectCreations(string owner, int count)
    {
        lock (_gate) _byOwner[owner] = new Outstanding(time.GetSteadyNow()) { Creations = count };
    }

    public void ExpectDeletions(string owner, IEnumerable<string> uids)
    {
        lock (_gate) _byOwner[owner] = new Outstanding(time.GetSteadyNow()) { Deletions = [.. uids] };
    }

    /// <summary>Created objects appeared in the cache, or will never appear because creating them failed.</summary>
    public void CreationSettled(string owner, int count = 1)
    {
        lock (_gate)
        {
            if (_byOwner.TryGetValue(owner, out var pending)) pending.Creations -= count;
        }
    }

    public void DeletionSettled(string owner, IKubeObject gone)
    {
        lock (_gate)
        {
            if (_byOwner.TryGetValue(owner, out var pending)) pending.Deletions.Remove(gone.Uid);
        }
    }

    public void Forget(string owner)
    {
        lock (_gate) _byOwner.Remove(owner);
    }

    private sealed class Outstanding(DateTimeOffset since)
    {
        public DateTimeOffset Since => since;

        public int Creations { get; set; }

        public HashSet<string> Deletions { get; init; } = [];
    }
}
