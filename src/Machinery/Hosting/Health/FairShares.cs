namespace MiniKube.Machinery.Hosting.Health;

/// <summary>Divides a limited number of slots, such as sockets, among holders that do not trust each other. Each can take a quarter of what
/// the others have left, so a few of them together cannot take all: that takes 22 of them for 1,000 slots. Thread-safe.</summary>
public sealed class FairShares(int most)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, int> _held = new(StringComparer.Ordinal);
    private int _total;

    /// <summary>Takes a slot, which is free again when the result is disposed.</summary>
    /// <returns>Null if the holder has its share already.</returns>
    public IDisposable? TryTake(string holder)
    {
        lock (_gate)
        {
            var held = _held.GetValueOrDefault(holder);
            if (4 * held >= most - (_total - held)) return null;
            (_held[holder], _total) = (held + 1, _total + 1);
        }

        return new Slot(this, holder);
    }

    private void Release(string holder)
    {
        lock (_gate)
        {
            _total--;
            if (--_held[holder] == 0) _held.Remove(holder);
        }
    }

    private sealed class Slot(FairShares shares, string holder) : IDisposable
    {
        private int _isDisposed;

        public void Dispose()
        {
            if (Interlocked.Exchange(ref _isDisposed, 1) == 0) shares.Release(holder);
        }
    }
}
