namespace MiniKube.Machinery.Client.WorkQueues;

/// <summary>A queue in which groups take turns. The keys of one group keep their order. Not safe for concurrent use.</summary>
internal sealed class KeysInTurns<TKey>
{
    private readonly Dictionary<string, Queue<TKey>> _groups = new(StringComparer.Ordinal);
    private readonly Queue<string> _turns = new();

    public int CountOf(string group) => _groups.GetValueOrDefault(group)?.Count ?? 0;

    public void Enqueue(TKey key, string group)
    {
        if (!_groups.TryGetValue(group, out var keys))
        {
            _groups.Add(group, keys = new Queue<TKey>());
            _turns.Enqueue(group);
        }

        keys.Enqueue(key);
    }

    /// <returns>The keys that were removed.</returns>
    public List<TKey> RemoveWhere(Func<TKey, bool> matches)
    {
        var all = _turns.SelectMany(group => _groups[group].Select(key => (Key: key, Group: group))).ToLookup(e => matches(e.Key));
        _turns.Clear();
        _groups.Clear();
        foreach (var (key, group) in all[false]) Enqueue(key, group);
        return [.. all[true].Select(e => e.Key)];
    }

    /// <summary>Returns the next key of the first accepted group, or null. Skipped groups move to the end of the queue.</summary>
    public (TKey Key, string Group)? Dequeue(Func<string, bool> accepts)
    {
        for (var left = _turns.Count; left > 0; left--)
        {
            var group = _turns.Dequeue();
            var keys = _groups[group];
            (TKey, string)? taken = accepts(group) ? (keys.Dequeue(), group) : null;
            if (keys.Count > 0) _turns.Enqueue(group);
            else _groups.Remove(group);
            if (taken is not null) return taken;
        }

        return null;
    }
}
