namespace MiniKube.Machinery.Hosting.Health;

/// <summary>Divides a limited number of slots, such as sockets, among holders that do not trust each other. Each may hold a quarter of what
/// is free, which is a fifth of all if it is alone. So a few holders together cannot take everything. Thread-safe.</summary>
/// <param name="divisor">Each holder is limited to the number of free slots divided by this value.</param>
public sealed class FairShares<THolder>(int most, int divisor = 4) where THolder : notnull
{
    private readonly Lock _gate = new();
    private readonly Dictionary<THolder, int> _held = [];
    private int _total;

    /// <summary>Takes a slot, which is free again when the result is disposed.</summary>
    /// <returns>Null if the holder has its share already.</returns>
    public IDisposable? TryTake(THolder holder)
    {
        lock (_gate)
        {
            var held = _held.GetValueOrDefault(holder);
            if (divisor * held >= most - _total) return null;
            (_held[holder], _total) = (held + 1, _total + 1);
        }

        return new Slot(this, holder);
    }

    private void Release(THolder holder)
    {
        lock (_gate)
        {
            _total--;
            if (--_held[holder] == 0) _held.Remove(holder);
        }
    }

    private sealed class Slot(FairShares<THolder> shares, THolder holder) : IDisposable
    {
        private int _isDisposed;

        public void Dispose()
        {
            if (Interlocked.Exchange(ref _isDisposed, 1) == 0) shares.Release(holder);
        }
    }
}
