using System.Diagnostics.CodeAnalysis;

namespace MiniKube.ControlPlane.Store.Consensus;

/// <summary>
/// A thread-safe queue for consumers that peek. A <c>ConcurrentQueue</c> does not clear the slots of a segment that was peeked at, and each
/// segment refers to the next: once one of them is in an old generation, all later items survive until that generation is collected.
/// </summary>
internal sealed class LockedQueue<T>
{
    private readonly Queue<T> _items = new();
    private readonly Lock _lock = new();

    public bool IsEmpty => !TryPeek(out _);

    public void Enqueue(T item)
    {
        lock (_lock) _items.Enqueue(item);
    }

    public bool TryPeek([MaybeNullWhen(false)] out T item)
    {
        lock (_lock) return _items.TryPeek(out item);
    }

    public bool TryDequeue([MaybeNullWhen(false)] out T item)
    {
        lock (_lock) return _items.TryDequeue(out item);
    }
}
