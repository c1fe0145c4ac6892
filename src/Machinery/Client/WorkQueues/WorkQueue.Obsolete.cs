using MiniKube.Machinery.Client.WorkQueues.Orders;
using MiniKube.Machinery.Limits;

namespace MiniKube.Machinery.Client.WorkQueues;

public sealed partial class WorkQueue<TKey>
{
    private readonly KeysInTurns<TKey>? _turns;

    [Obsolete("Pass a KeysInTurns or a RateLimitedOrder as the order.")]
    public WorkQueue(TimeProvider time, RetryBackoff? backoff = null, Func<TKey, string>? groupOf = null, KeyRate? rate = null)
        : this(new KeysInTurns<TKey>(groupOf ?? (_ => ""), time), rate, time, backoff)
    {
    }

    [Obsolete("Only for the constructor above.")]
    private WorkQueue(KeysInTurns<TKey> turns, KeyRate? rate, TimeProvider time, RetryBackoff? backoff)
        : this(rate is null ? turns : new RateLimitedOrder<TKey>(turns, new KeyedRate<TKey>(null, rate.Burst, rate.Interval, time), time),
            time, backoff) => _turns = turns;

    [Obsolete("Use KeysInTurns.CountOf.")]
    public int CountOf(string group) => _turns?.CountOf(group) ?? (group.Length == 0 ? Count : 0);
}

[Obsolete("Use a KeyedRate with a RateLimitedOrder.")]
public sealed record KeyRate(int Burst, TimeSpan Interval);
