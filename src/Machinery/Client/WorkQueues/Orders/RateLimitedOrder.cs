using System.Diagnostics.CodeAnalysis;
using MiniKube.Machinery.Limits;

namespace MiniKube.Machinery.Client.WorkQueues.Orders;

/// <summary>Holds back a key that has exceeded its rate, and then passes it to another order. Unlike a delay of the queue, this wait cannot
/// be cancelled. Thread-safe.</summary>
public sealed class RateLimitedOrder<TKey> : IQueueOrder<TKey>
    where TKey : notnull
{
    private readonly Lock _gate = new();
    private readonly IQueueOrder<TKey> _order;
    private readonly KeyedRate<TKey> _rate;
    private readonly DelayedKeys<TKey> _heldBack;
    private Action? _wake;

    public RateLimitedOrder(IQueueOrder<TKey> order, KeyedRate<TKey> rate, TimeProvider time)
    {
        (_order, _rate) = (order, rate);
        _heldBack = new DelayedKeys<TKey>(time, Release);
    }

    public int Count => _order.Count;

    public void OnReady(Action wake)
    {
        _wake = wake;
        _order.OnReady(wake);
    }

    public void Push(TKey key)
    {
        if (_rate.Reserve(key) is { Ticks: > 0 } wait)
        {
            _heldBack.Add(key, wait);
            return;
        }

        lock (_gate) _order.Push(key);
    }

    public bool TryPop(int workers, int busy, [MaybeNullWhen(false)] out TKey key)
    {
        lock (_gate) return _order.TryPop(workers, busy, out key);
    }

    public void Done(TKey key)
    {
        lock (_gate) _order.Done(key);
    }

    public IReadOnlyList<TKey> RemoveWhere(Func<TKey, bool> matches)
    {
        lock (_gate) return _order.RemoveWhere(matches);
    }

    private void Release(TKey key)
    {
        lock (_gate) _order.Push(key);
        _wake?.Invoke();
    }
}
