namespace MiniKube.Machinery.Client.WorkQueues;

/// <summary>A queue in which groups take turns. The keys of one group keep their order. Not safe for concurrent use.</summary>
internal sealed class KeysInTurns<TKey>
{
    private readonly Dictionary<string, Queue<TKey>> _groups = new(StringComparer.Ordinal);
    private readonly Queue<string> _turns = new();

    public void Enqueue(TKey key, string group)
    {
        if (!_groups.TryGetValue(group, out var keys))
        {
            _groups.Add(group, keys = new Queue<TKey>());
            _turns.Enqueue(group);
        }

        keys.Enqueue(key);
    }

    /// <exception cref="InvalidOperationException">The queue is empty.</exception>
    public TKey Dequeue()
    {
        var group = _turns.Dequeue();
        var keys = _groups[group];
        var key = keys.Dequeue();
        if (keys.Count > 0) _turns.Enqueue(group);
        else _groups.Remove(group);
        return key;
    }
}
