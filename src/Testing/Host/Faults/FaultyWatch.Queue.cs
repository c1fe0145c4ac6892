using MiniKube.ControlPlane.ApiServer.Storage.Cache;

namespace MiniKube.Testing.Host.Faults;

/// <summary>The way of an event: from the cache's queue to <c>_held</c>, and when no fault objects, to <c>_ready</c>.</summary>
internal sealed partial class FaultyWatch : IWatchEvents
{
    /// <summary>Beyond this, events stay in the cache's queue, which ends the watch when it is full. The client then resumes.</summary>
    private const int MaxHeld = 100_000;

    private readonly Queue<WatchItem> _held = new();
    private readonly Queue<WatchItem> _ready = new();
    private TaskCompletionSource _wake = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private IWatchEvents? _source;
    private Task<bool>? _arrival;
    private bool _sourceHasEnded;

    public bool IsEmpty => _ready.Count == 0;

    public long QueuedBytes { get; private set; }

    public long HeldBytes => QueuedBytes + (_source?.HeldBytes ?? 0);

    public async ValueTask<bool> WaitAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            if (_arrival is { IsCompleted: true }) (_sourceHasEnded, _arrival) = (!await _arrival, null);
            Task change;
            TimeSpan pause;
            bool isSilent;
            lock (faults.Gate)
            {
                if (_error is not null) throw _error;
                if (_isClosed) return false;
                if (!(isSilent = _isSilent)) cancellationToken.ThrowIfCancellationRequested();
                TakeArrived();
                pause = PassOn();
                if (_ready.Count > 0) return true;
                if (_sourceHasEnded && _held.Count == 0 && !isSilent) return false;
                change = NextChange();
            }

            if (!isSilent)
                await change.WaitAsync(pause, faults.Time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            else if (!await WaitBeyondTimeoutAsync(change))
                return false;
        }
    }

    public bool TryRead(out WatchItem item)
    {
        if (!_ready.TryDequeue(out item)) return false;
        QueuedBytes -= CacheWatcher.SizeOf(item);
        return true;
    }

    public void Dispose()
    {
        faults.Unregister(this);
        _source?.Dispose();
    }

    private void Wake() => _wake.TrySetResult();

    private void Receive(WatchItem item)
    {
        _held.Enqueue(item);
        foreach (var fault in _attached) fault.Hold(item);
    }

    private void TakeArrived()
    {
        while (_held.Count < MaxHeld && _source!.TryRead(out var item)) Receive(item);
    }

    /// <returns>When to try again.</returns>
    private TimeSpan PassOn()
    {
        _holding = [];
        while (_held.TryPeek(out var next))
        {
            if (_attached.Count > 0 && Objections(next) is [_, ..] objections)
            {
                _holding = [.. objections.Select(objection => objection.Fault)];
                if (next.Type != WatchItemType.Bookmark) Array.ForEach(_holding, Fire);
                return objections[0].Pause;
            }

            _ready.Enqueue(_held.Dequeue());
            QueuedBytes += CacheWatcher.SizeOf(next);
        }

        return Timeout.InfiniteTimeSpan;
    }

    private (WatchFault Fault, TimeSpan Pause)[] Objections(WatchItem item) =>
        [.. _attached.Select(fault => (Fault: fault, Pause: fault.Hold(item))).Where(answer => answer.Pause != TimeSpan.Zero)];

    /// <summary>Completes when an event arrives, or a fault comes or goes.</summary>
    private Task NextChange()
    {
        if (_wake.Task.IsCompleted) _wake = new(TaskCreationOptions.RunContinuationsAsynchronously);
        return _sourceHasEnded || _held.Count >= MaxHeld
            ? _wake.Task
            : Task.WhenAny(_wake.Task, _arrival ??= _source!.WaitAsync(CancellationToken.None).AsTask());
    }

    /// <returns>False if the client has disconnected or the server stops.</returns>
    private async Task<bool> WaitBeyondTimeoutAsync(Task change)
    {
        using var gone = CancellationTokenSource.CreateLinkedTokenSource(request.Exchange.Http.RequestAborted, faults.Stopping);
        await change.WaitAsync(gone.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return !gone.IsCancellationRequested;
    }
}
