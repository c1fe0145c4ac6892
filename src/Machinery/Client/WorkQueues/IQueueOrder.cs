using System.Diagnostics.CodeAnalysis;

namespace MiniKube.Machinery.Client.WorkQueues;

/// <summary>The policy of a <see cref="WorkQueue{TKey}"/>: it holds the keys that wait, and decides which one runs next. It belongs to one
/// queue, which calls its methods with a lock held.</summary>
public interface IQueueOrder<TKey>
{
    /// <summary>The number of keys that are ready. It is read without the queue's lock.</summary>
    int Count { get; }

    /// <summary>Adds a key that is neither waiting nor being processed.</summary>
    void Push(TKey key);

    /// <summary>Takes the key that runs next, if one may start now.</summary>
    /// <param name="workers">See <see cref="ReconcileLoop.RunAsync"/>.</param>
    /// <param name="busy">How many keys are being processed.</param>
    bool TryPop(int workers, int busy, [MaybeNullWhen(false)] out TKey key);

    /// <summary>Removes keys that are ready, and returns them.</summary>
    IReadOnlyList<TKey> RemoveWhere(Func<TKey, bool> matches);

    /// <summary>A key from <see cref="TryPop"/> has been processed.</summary>
    void Done(TKey key)
    {
    }

    /// <summary>Called once, before all other methods. An order that holds keys back for a time calls <paramref name="wake"/> when one of
    /// them may start.</summary>
    void OnReady(Action wake)
    {
    }
}

/// <summary>Keys run in the order of their arrival, on a fixed number of workers, as in client-go.</summary>
public sealed class ArrivalOrder<TKey> : IQueueOrder<TKey>
{
    private Queue<TKey> _keys = new();

    public int Count => _keys.Count;

    public void Push(TKey key) => _keys.Enqueue(key);

    public bool TryPop(int workers, int busy, [MaybeNullWhen(false)] out TKey key)
    {
        key = default;
        return busy < Math.Max(workers, 1) && _keys.TryDequeue(out key);
    }

    public IReadOnlyList<TKey> RemoveWhere(Func<TKey, bool> matches)
    {
        var removed = _keys.ToLookup(matches);
        _keys = new Queue<TKey>(removed[false]);
        return [.. removed[true]];
    }
}
