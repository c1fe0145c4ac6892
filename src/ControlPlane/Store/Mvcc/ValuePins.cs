namespace MiniKube.ControlPlane.Store.Mvcc;

/// <summary>Delays the removal of values while a pinned view is being read, for example to write a snapshot.</summary>
internal sealed class ValuePins(IValueTier values)
{
    private readonly Lock _gate = new();
    private readonly List<(long Id, int Length)> _waiting = [];
    private int _pins;

    /// <summary>Number of pinned views.</summary>
    public int Count => Volatile.Read(ref _pins);

    public void Pin()
    {
        lock (_gate) _pins++;
    }

    /// <summary>Removes a value with the next <see cref="Flush"/>. Called by the applier.</summary>
    public void Remove(in KeyVersion version) => _waiting.Add((version.ValueId, version.ValueLength));

    /// <summary>
    /// Removes the pending values, unless a view is pinned. Called by the applier after it has published a view without these values.
    /// </summary>
    public void Flush()
    {
        if (_waiting.Count == 0) return;
        lock (_gate)
        {
            if (_pins > 0) return;
            values.RemoveAll(_waiting);
        }

        _waiting.Clear();
    }

    /// <summary>Forgets the pending removals, because the values start again. Called by the applier.</summary>
    public void Clear() => _waiting.Clear();

    public void Unpin()
    {
        lock (_gate) _pins--;
    }
}

/// <summary>A view whose values are kept until it is disposed.</summary>
internal sealed class PinnedView : IDisposable
{
    private ValuePins? _pins;

    /// <param name="view">Called after the pin is set, so that no value of the view can be removed in between.</param>
    public PinnedView(Func<MvccView> view, ValuePins pins)
    {
        pins.Pin();
        _pins = pins;
        View = view();
    }

    public MvccView View { get; }

    public void Dispose() => Interlocked.Exchange(ref _pins, null)?.Unpin();
}
