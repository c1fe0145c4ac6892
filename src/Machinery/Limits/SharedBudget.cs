namespace MiniKube.Machinery.Limits;

/// <summary>Divides an amount, such as bytes or sockets, among holders that do not trust each other. What does not fit is refused.
/// A holder takes memory only while it holds something. Thread-safe.</summary>
/// <param name="max">In place of <see cref="Limit.Max"/>.</param>
public sealed class SharedBudget<THolder>(Limit limit, ShareRule rule, long? max = null)
    where THolder : notnull
{
    private readonly Lock _gate = new();
    private readonly Dictionary<THolder, long> _held = [];
    private long _total;

    public Limit Limit => limit;

    public long Max { get; } = max ?? limit.Max;

    /// <summary>Takes an amount, which is free again when the result is disposed.</summary>
    /// <returns>Null if it is refused. <see cref="Limit.Explain"/> gives the error.</returns>
    public IDisposable? TryTake(THolder holder, long amount = 1) =>
        TryAdd(holder, amount) ? new Lease(() => Add(holder, -amount)) : null;

    /// <summary>Takes an amount, or nothing if it is refused. A negative amount is given back, which is never refused.</summary>
    public bool TryAdd(THolder holder, long amount)
    {
        lock (_gate)
        {
            if (amount <= 0 || rule(_held.GetValueOrDefault(holder), _total, amount, Max))
            {
                Change(holder, amount);
                return true;
            }
        }

        limit.Reached();
        return false;
    }

    /// <summary>Counts an amount that cannot be refused because it is in use already, or gives back a negative one.</summary>
    public void Add(THolder holder, long amount)
    {
        lock (_gate) Change(holder, amount);
    }

    public long HeldBy(THolder holder)
    {
        lock (_gate) return _held.GetValueOrDefault(holder);
    }

    private void Change(THolder holder, long amount)
    {
        _total += amount;
        if ((_held[holder] = _held.GetValueOrDefault(holder) + amount) == 0) _held.Remove(holder);
    }
}
