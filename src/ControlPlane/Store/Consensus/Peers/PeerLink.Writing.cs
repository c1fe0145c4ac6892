using MiniKube.ControlPlane.Store.Wal;

namespace MiniKube.ControlPlane.Store.Consensus.Peers;

/// <summary>Writes queued messages to the open connection.</summary>
internal sealed partial class PeerLink
{
    /// <summary>Sends messages until the connection breaks, and then fails with the reason.</summary>
    private Task WriteOnThreadAsync(PeerStream stream, CancellationTokenSource broken)
    {
        var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        void Run()
        {
            Exception? why = null;
            try
            {
                using CancellationTokenRegistration stop = broken.Token.Register(_wake.Raise);
                while (!broken.IsCancellationRequested)
                {
                    lock (_writing)
                        while (TryFill(MaxBatchBytes)) stream.Write(_frame.Finish());
                    if (_failed is { } failed && failed.Item1 == stream) throw new IOException(failed.Item2.Message, failed.Item2);
                    _wake.Wait(Timeout.InfiniteTimeSpan);
                }
            }
            catch (Exception failure) when (failure is IOException or ObjectDisposedException or InvalidOperationException)
            {
                why = broken.IsCancellationRequested ? null : new IOException(failure.Message, failure);
            }

            broken.Cancel();
            if (why is null) ended.TrySetResult();
            else ended.TrySetException(why);
        }

        new Thread(Run) { Name = "peer", IsBackground = true }.Start();
        return ended.Task;
    }

    /// <summary>Sends the queued messages without blocking. Returns false if some are left for the link's thread.</summary>
    private bool TryWriteWithoutBlocking()
    {
        if (_open is not { } stream || !_writing.TryEnter()) return false;
        try
        {
            while (!_queue.IsEmpty && stream.HasRoom && TryFill(MaxBytesOnCallerThread, FitsOnCallerThread)) stream.Write(_frame.Finish());
        }
        catch (Exception failure) when (failure is IOException or ObjectDisposedException or InvalidOperationException)
        {
            _failed = Tuple.Create(stream, failure);
            return false;
        }
        finally
        {
            _writing.Exit();
        }

        return _queue.IsEmpty;
    }

    /// <summary>
    /// Whether a message is small enough to be sent by the calling thread. That thread must never wait for room in the socket: it may be
    /// the one that would be told about it.
    /// </summary>
    private static bool FitsOnCallerThread(Message message)
    {
        long bytes = 0;
        foreach (Entry entry in message.Entries.Span) bytes += entry.Size;
        return message.Type != MessageType.Snapshot && bytes <= MaxBytesOnCallerThread;
    }

    /// <summary>
    /// Moves queued messages into the frame, up to the first that does not fit. Returns false if there are none. Requires
    /// <see cref="_writing"/>.
    /// </summary>
    private bool TryFill(int maxBytes, Func<Message, bool>? fits = null)
    {
        _frame.Clear();
        while (_frame.Count < MaxBatchMessages && _frame.Length < maxBytes && _queue.TryPeek(out Message? next)
            && fits?.Invoke(next) != false && _queue.TryDequeue(out Message? message))
        {
            Interlocked.Decrement(ref _queued);
            if (message.Type == MessageType.Snapshot)
            {
                _ = _snapshots.SendAsync(_channel!, message, OwnHello(), _stop.Token);
                continue;
            }

            Add(message);
        }

        if (_frame.Count > 0) _sent.Add(_frame.Length);
        return _frame.Count > 0;
    }

    /// <summary>Older entries are read from the disk. If they are damaged, a new connection would not help.</summary>
    private void Add(Message message)
    {
        try
        {
            _frame.Add(message);
        }
        catch (WalReleasedException)
        {
            Lost(message);
        }
        catch (Exception damage) when (damage is IOException or UnauthorizedAccessException)
        {
            _reports.Failed(damage);
        }
    }

    /// <summary>
    /// Discards the messages for a broken connection. Takes the lock, because another thread may still be taking messages for it.
    /// </summary>
    private void DropQueue()
    {
        lock (_writing)
        {
            while (_queue.TryDequeue(out Message? message))
            {
                Interlocked.Decrement(ref _queued);
                Lost(message);
            }
        }

        ReportUnreachable();
    }

    private void Lost(Message message)
    {
        if (message.Type == MessageType.Snapshot) _reports.SnapshotSent(_peer.Id, false);
        else if (message.Type == MessageType.Append) ReportUnreachable();
    }

    /// <summary>Closing a link says nothing about the member. If it is the leader, the report could start an election.</summary>
    private void ReportUnreachable()
    {
        if (!_stop.IsCancellationRequested) _reports.Unreachable(_peer.Id);
    }
}
