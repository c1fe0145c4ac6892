using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.Store.Consensus.Peers;
using MiniKube.ControlPlane.Store.Wal;
using MiniKube.Machinery.Raft;

namespace MiniKube.ControlPlane.Store.Consensus;

/// <summary>
/// Owns the write-ahead log, in a loop of its own because syncs block. A turn takes all work that gathered during the last sync, writes it,
/// syncs once, and then sends the promises that depend on it. A failure ends the member; on a full disk the writer waits for space.
/// </summary>
/// <param name="restored">Index of the snapshot that the member starts from.</param>
internal sealed class DiskWriter(
    WriteAheadLog wal, ulong restored, ILoopThread thread, CoreInbox core, IPeerTransport peers, TimeProvider time, ILogger log)
    : ITurnLoop, IDisposable
{
    private const int MaxQueued = 512;
    private const int MaxBatch = 256;
    private const int ChunkBytes = 8 << 20;
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan SpareCheckInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan CloseTimeout = TimeSpan.FromSeconds(5);

    private readonly ConcurrentQueue<DiskWork> _queue = new();
    private readonly ConcurrentQueue<TaskCompletionSource> _retries = new();
    private readonly CancellationTokenSource _giveUp = new(Timeout.InfiniteTimeSpan, time);
    private readonly List<DiskWork> _batch = [];
    private int _queued;
    private ulong _marked = restored;

    /// <summary>How much of the batch is written: complete pieces of work, and entries of the next one.</summary>
    private int _written;
    private int _entries;

    private long? _refusedAt;
    private bool _retriesNow;
    private volatile bool _closing;
    private bool _full;

    /// <summary>While the next segment is being made, the loop checks whether that failed: it then has to try again itself.</summary>
    public TimeSpan MaxSleep => _refusedAt is not null ? RetryInterval
        : wal.SpaceShortage is not null || wal.IsPreparing ? SpareCheckInterval : Timeout.InfiniteTimeSpan;

    /// <summary>How fast the disk is.</summary>
    public DiskPace Pace { get; } = new(time);

    /// <summary>Why there is no room for more entries; null while there is.</summary>
    public string? Shortage => _refusedAt is null ? null : wal.SpaceShortage?.Message;

    /// <summary>Why the log's next segment could not be made; null if it could. There may still be room in the current one.</summary>
    public string? SegmentShortage => wal.SpaceShortage?.Message;

    /// <summary>Bytes written to the log.</summary>
    public long WrittenBytes => wal.WrittenBytes;

    /// <summary>Index of the last snapshot whose mark in the log is durable, so that a restart can use it; 0 for none.</summary>
    public ulong MarkedIndex => Volatile.Read(ref _marked);

    /// <summary>Adds work. The core bounds how much is under way, so there is always room.</summary>
    public void Enqueue(DiskWork work)
    {
        if (Interlocked.Increment(ref _queued) > MaxQueued) throw new InvalidOperationException("the disk queue is full");
        _queue.Enqueue(work);
        thread.Wake();
    }

    /// <summary>
    /// Checks for space at once instead of after the usual interval; <see cref="SegmentShortage"/> is up to date when this completes.
    /// </summary>
    public async Task RetrySegmentAsync(CancellationToken cancellationToken)
    {
        if (SegmentShortage is null) return;
        var retried = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _retries.Enqueue(retried);
        thread.Wake();
        using CancellationTokenRegistration end = cancellationToken.Register(() => retried.TrySetCanceled(cancellationToken));
        await retried.Task;
    }

    /// <summary>Ends the loop once everything queued is written, or after a while if the disk is full.</summary>
    public void Close()
    {
        _closing = true;
        _giveUp.CancelAfter(CloseTimeout);
        _giveUp.Token.Register(thread.Wake);
        thread.Wake();
    }

    public void Dispose()
    {
        _giveUp.Dispose();
        wal.Dispose();
    }

    /// <inheritdoc/>
    public bool Turn()
    {
        IReadOnlyList<TaskCompletionSource> retries = TakeRetries();
        _retriesNow = retries.Count > 0;
        while (Write())
        {
            Sync();
            Report();
        }

        if (_batch.Count == 0 && wal.SpaceShortage is not null) wal.RetrySpare();
        if (_retriesNow) _ = CompleteRetriesAsync(retries);
        if (_batch.Count > 0) return !_giveUp.IsCancellationRequested;
        LogSpace();
        if (!_closing) return true;
        wal.Flush(sync: true);
        return false;
    }

    /// <summary>
    /// The first step of a turn: takes what has gathered and writes it. False when there is nothing to write, or no room for it yet.
    /// </summary>
    public bool Write()
    {
        if (_refusedAt is { } since && !_retriesNow && time.GetElapsedTime(since) < RetryInterval) return false;
        while (_batch.Count < MaxBatch && _written == 0 && _entries == 0 && _queue.TryDequeue(out DiskWork? next))
        {
            Interlocked.Decrement(ref _queued);
            _batch.Add(next);
        }

        if (_batch.Count > 0) Pace.Begin();
        for (; _written < _batch.Count; _written++)
            if (!TryWrite(_batch[_written])) return false;
        return _batch.Count > 0;
    }

    /// <summary>The second step: makes what was written durable.</summary>
    public void Sync()
    {
        bool sync = false;
        foreach (DiskWork work in _batch) sync |= work is DiskWork.MarkSnapshot or DiskWork.Store { Ready.MustSync: true };
        wal.Flush(sync);
    }

    /// <summary>The last step: tells everybody what is durable. With nothing left to write, this thread takes the core's turn.</summary>
    public void Report()
    {
        foreach (DiskWork work in _batch) Report(work);
        _batch.Clear();
        _written = 0;
        Pace.End();
        peers.Flush();
        if (_queue.IsEmpty) core.RunTurn();
        else core.Wake();
    }

    private void Report(DiskWork work)
    {
        switch (work)
        {
            case DiskWork.Store store:
                if (store.Ready.Snapshot is { } received) Volatile.Write(ref _marked, received.Index);
                foreach (Message promise in store.Ready.MessagesAfterPersist) peers.Send(promise);
                core.Stored();
                break;
            case DiskWork.MarkSnapshot mark:
                Volatile.Write(ref _marked, mark.Point.Index);
                core.Post(new CoreCommand.SnapshotStored(mark.Point));
                Release(mark.ReleaseThrough, all: false);
                break;
            case DiskWork.FreeSpace space:
                Release(space.Through, all: true);
                break;
            case DiskWork.Confirm confirm:
                confirm.Durable.TrySetResult();
                break;
        }
    }

    private void Release(ulong through, bool all)
    {
        if (through > 0 && wal.Release(through, all) is { } last) core.Post(new CoreCommand.LogReleased(last));
    }

    private IReadOnlyList<TaskCompletionSource> TakeRetries()
    {
        if (_retries.IsEmpty) return [];
        var taken = new List<TaskCompletionSource>();
        while (_retries.TryDequeue(out TaskCompletionSource? retry)) taken.Add(retry);
        return taken;
    }

    private async Task CompleteRetriesAsync(IReadOnlyList<TaskCompletionSource> retries)
    {
        await wal.SettleAsync();
        foreach (TaskCompletionSource retry in retries) retry.TrySetResult();
    }

    /// <summary>Writes a piece of work, or as much of it as there is room for; the next call continues there.</summary>
    private bool TryWrite(DiskWork work)
    {
        if (work is DiskWork.Store store) return TryWrite(store);
        if (!HasRoom([])) return false;
        if (work is DiskWork.MarkSnapshot mark) wal.Append(mark.Point);
        return true;
    }

    private bool TryWrite(DiskWork.Store store)
    {
        ReadOnlySpan<Entry> entries = store.Ready.Entries.Span;
        do
        {
            ReadOnlySpan<Entry> chunk = Chunk(entries[_entries..]);
            if (!HasRoom(chunk)) return false;
            if (_entries == 0 && store.Ready.Snapshot is { } snapshot) wal.Append(snapshot);
            wal.Append(chunk, store.OnDisk.AsSpan(_entries, chunk.Length));
            _entries += chunk.Length;
        }
        while (_entries < entries.Length);

        _entries = 0;
        if (store.State is { } state) wal.Append(state);
        return true;
    }

    private static ReadOnlySpan<Entry> Chunk(ReadOnlySpan<Entry> entries)
    {
        int count = 0;
        for (long bytes = 0; count < entries.Length && (count == 0 || bytes + entries[count].Size <= ChunkBytes); count++)
            bytes += entries[count].Size;
        return entries[..count];
    }

    /// <summary>Whether these entries fit, along with hard states and snapshot marks.</summary>
    private bool HasRoom(ReadOnlySpan<Entry> entries)
    {
        try
        {
            wal.Reserve(entries);
            _refusedAt = null;
        }
        catch (WalNoSpaceException)
        {
            _refusedAt = time.GetTimestamp();
        }

        LogSpace();
        return _refusedAt is null;
    }

    private void LogSpace()
    {
        bool full = wal.SpaceShortage is not null;
        if (full == _full) return;
        _full = full;
        if (full) ConsensusLog.DiskFull(log, wal.SpaceShortage!.Message);
        else ConsensusLog.DiskHasSpace(log);
    }
}
