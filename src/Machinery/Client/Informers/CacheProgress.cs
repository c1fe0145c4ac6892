using System.Globalization;

namespace MiniKube.Machinery.Client.Informers;

/// <summary>The revision of the store that a cache has reached, and who waits for a later one. Safe for concurrent use.</summary>
internal sealed class CacheProgress
{
    private readonly Lock _gate = new();
    private readonly PriorityQueue<Action, long> _waiting = new();
    private long _revision;

    public void WhenReached(long revision, Action reached)
    {
        lock (_gate)
        {
            if (revision > _revision)
            {
                _waiting.Enqueue(reached, revision);
                return;
            }
        }

        reached();
    }

    /// <param name="isList">Only a list can move the cache back, as after a restore of the store.</param>
    public void Advance(string version, bool isList = false)
    {
        if (!long.TryParse(version, NumberStyles.None, CultureInfo.InvariantCulture, out var revision)) return;
        List<Action>? due = null;
        lock (_gate)
        {
            if (isList || revision > _revision) _revision = revision;
            while (_waiting.TryPeek(out _, out var awaited) && awaited <= _revision) (due ??= []).Add(_waiting.Dequeue());
        }

        due?.ForEach(reached => reached());
    }
}
