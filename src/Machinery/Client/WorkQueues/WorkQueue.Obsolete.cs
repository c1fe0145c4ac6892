using System.ComponentModel;
using MiniKube.Machinery.Client.WorkQueues.Orders;
using MiniKube.Machinery.Limits;

namespace MiniKube.Machinery.Client.WorkQueues;

public sealed partial class WorkQueue<TKey>
{
    private readonly KeysInTurns<TKey>? _turns;

    /// <summary>Obsolete: pass a <see cref="KeysInTurns{TKey}"/> or a <see cref="RateLimitedOrder{TKey}"/> as the order.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public WorkQueue(TimeProvider time, RetryBackoff? backoff = null, Func<TKey, string>? groupOf = null, KeyRate? rate = null)
        : this(new KeysInTurns<TKey>(groupOf ?? (_ => ""), time), rate, time, backoff)
    {
    }

    private WorkQueue(KeysInTurns<TKey> turns, KeyRate? rate, TimeProvider time, RetryBackoff? backoff)
        : this(rate is null ? turns : new RateLimitedOrder<TKey>(turns, new KeyedRate<TKey>(null, rate.Burst, rate.Interval, time), time),
            time, backoff) => _turns = turns;

    /// <summary>Obsolete: use <see cref="KeysInTurns{TKey}.CountOf"/>.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public int CountOf(string group) => _turns?.CountOf(group) ?? (group.Length == 0 ? Count : 0);
}

/// <summary>Obsolete: use a <see cref="KeyedRate{TKey}"/> with a <see cref="RateLimitedOrder{TKey}"/>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record KeyRate(int Burst, TimeSpan Interval);
