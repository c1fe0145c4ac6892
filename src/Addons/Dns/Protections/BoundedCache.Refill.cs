using MiniKube.Addons.Dns.Logging;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Addons.Dns.Protections;

// Restores skipped objects by listing their namespace again. Their keys are not stored, because their number is unbounded.
internal sealed partial class BoundedCache<T>
{
    private const int MaxBackoffRounds = 32;
    private static readonly TimeSpan RefillInterval = TimeSpan.FromSeconds(15);
    private readonly Dictionary<string, Backlog> _incomplete = new(StringComparer.Ordinal);
    private Refill? _refill;
    private long _round;

    internal int IncompleteNamespaces => _incomplete.Count;

    /// <summary>Lists each namespace in which a skipped object would now fit. The watch continues in the meantime.</summary>
    public async Task RefillAsync(Func<string, Action<Received<T>?>, Task> list, CancellationToken cancellationToken)
    {
        List<string> namespaces;
        lock (_gate) (namespaces, _hasWarned, _round) = ([.. _incomplete.Keys.OrderBy(_usage.Of)], false, _round + 1);
        foreach (var ns in namespaces.Where(TryBeginRefill))
        {
            try
            {
                await list(ns, Restore);
                EndRefill(ns, succeeded: true);
            }
            catch (Exception e) when (!cancellationToken.IsCancellationRequested)
            {
                log.RefillFailed(typeof(T).Name, ns, e.Message);
                EndRefill(ns, succeeded: false);
            }
        }
    }

    /// <summary>Whether an object fits into free memory, or could evict objects of a larger namespace.</summary>
    private bool Fits(string ns, long size) => _usage.Total + size <= bytes || _usage.Of(ns) + size < _usage.Largest.Bytes;

    private bool TryBeginRefill(string ns)
    {
        lock (_gate)
        {
            var backlog = _incomplete[ns];
            var isBackingOff = _round < backlog.NextRound && _usage.Total > bytes * 0.9;
            if (_listed is not null || isBackingOff || !Fits(ns, backlog.SmallestSize ?? 0)) return false;
            backlog.BackoffRounds = Math.Min(2 * backlog.BackoffRounds, MaxBackoffRounds);
            (backlog.SmallestSize, backlog.NextRound, _refill) = (null, _round + backlog.BackoffRounds, new(ns, []));
            return true;
        }
    }

    private void Restore(Received<T>? item)
    {
        if (item?.Value is not { } obj) return;
        item.Value = null;
        lock (_gate)
        {
            if (_refill is null || _refill.ChangedKeys.Contains(obj.Key) || Objects.Get(obj.Key) is not null) return;
            if (Fits(obj.Namespace, sizeOf(obj))) Set(obj.Key, obj.Namespace, obj);
            else MarkSkipped(obj.Key, obj.Namespace, sizeOf(obj));
        }
    }

    private void EndRefill(string ns, bool succeeded)
    {
        lock (_gate)
        {
            if (!succeeded || _refill is null) _incomplete[ns].SmallestSize = 0;
            else if (_incomplete[ns].SmallestSize is null) _incomplete.Remove(ns);
            _refill = null;
        }
    }

    /// <summary>Logs at most one warning per <see cref="RefillInterval"/>.</summary>
    private void MarkSkipped(string key, string ns, long size)
    {
        if (!_incomplete.TryGetValue(ns, out var backlog)) _incomplete[ns] = backlog = new Backlog();
        backlog.SmallestSize = Math.Min(backlog.SmallestSize ?? size, size);
        NamespaceUsage.Memory.Reached();
        if (!_hasWarned) log.Skipping(typeof(T).Name, key, NamespaceUsage.Memory.Explain(""));
        _hasWarned = true;
    }

    /// <summary>A namespace with no cached objects may have been deleted. If so, one more refill removes its backlog.</summary>
    private void RecheckIfEmpty(string ns)
    {
        if (_usage.Of(ns) == 0) _incomplete.GetValueOrDefault(ns)?.SmallestSize = 0;
    }

    /// <param name="ChangedKeys">The objects that the watch has reported since the list began. Their listed state may be stale.</param>
    private sealed record Refill(string Namespace, HashSet<string> ChangedKeys);

    private sealed class Backlog
    {
        /// <summary>The size of the smallest skipped object. Zero if unknown; null if the current refill has skipped nothing.</summary>
        public long? SmallestSize { get; set; }

        public int BackoffRounds { get; set; } = 1;

        public long NextRound { get; set; }
    }
}
