using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.Store.Membership;
using MiniKube.ControlPlane.Store.Snapshots;
using MiniKube.Raft.V1;
using SnapshotPoint = MiniKube.Machinery.Raft.Log.SnapshotPoint;

namespace MiniKube.ControlPlane.Store.Consensus;

/// <summary>
/// Takes a snapshot after a number of entries or bytes: the applier freezes the state, a background task writes it, and the disk writer
/// marks it in the log. One at a time.
/// </summary>
internal sealed class SnapshotTaker(
    ConsensusOptions options, SnapshotStore files, DiskWriter disk, ConsensusMetrics metrics, ILogger log) : IDisposable
{
    /// <summary>A state up to this size is written so quickly that it does not matter whether its snapshot saves anything.</summary>
    private const long SmallState = 16 << 20;

    private readonly CancellationTokenSource _stop = new();
    private Task _running = Task.CompletedTask;
    private ulong _lastIndex;
    private long _bytesSince;
    private long _lastSize;

    /// <summary>The last snapshot that was restored or written. A crash can leave a newer file that the core does not know.</summary>
    private ulong _knownIndex;

    /// <summary>
    /// No scheduled snapshot is taken before this index is applied: a member that is still reading its log would write what it has just
    /// read.
    /// </summary>
    public ulong NotBefore { get; init; }

    public void Restored(ulong index, long size)
    {
        _lastIndex = _knownIndex = index;
        _lastSize = size;
        _bytesSince = 0;
    }

    /// <summary>
    /// Called by the applier after each batch. A snapshot is due after a number of entries, but not before the log has grown by the size of
    /// the last snapshot, and the two together are twice as large as the next one. Snapshots then never write more than the log does,
    /// however large the state is. None is taken while a large state only grows, when it would be nearly as large as what it replaces.
    /// </summary>
    public void MaybeTake(IStateMachine machine, MembershipState members, SnapshotPoint point, long bytes)
    {
        _bytesSince += bytes;
        if (point.Index < NotBefore) return;
        long last = Volatile.Read(ref _lastSize);
        long size = Math.Max(last, machine.Size > SmallState ? (2 * machine.Size) - last : 0);
        bool due = (point.Index >= _lastIndex + options.SnapshotCount && _bytesSince >= size)
            || _bytesSince >= Math.Max(options.SnapshotBytes, size);
        if (due) Take(machine, members, point, throttled: true);
    }

    /// <summary>
    /// Takes a snapshot for a follower that needs one, unless one is being written or the last one is from this very index.
    /// </summary>
    public void TakeNow(IStateMachine machine, MembershipState members, SnapshotPoint point) =>
        Take(machine, members, point, throttled: false);

    private void Take(IStateMachine machine, MembershipState members, SnapshotPoint point, bool throttled)
    {
        if (!_running.IsCompleted || _stop.IsCancellationRequested || point.Index == 0) return;
        if (point.Index == _knownIndex && files.Indexes().Contains(point.Index)) return;
        _lastIndex = point.Index;
        _bytesSince = 0;
        ISnapshotSource source = machine.CaptureSnapshot();
        var header = new SnapshotHeader { Point = SnapshotPoints.ToWire(point), ClusterId = options.ClusterId };
        header.Members.AddRange(members.List.Members.Select(MemberRecords.ToRecord));
        header.Removed.AddRange(members.List.Removed);
        _running = Task.Factory.StartNew(
            () => WriteAsync(source, header, point, throttled), CancellationToken.None, TaskCreationOptions.DenyChildAttach,
            options.Snapshots).Unwrap();
    }

    /// <summary>
    /// Waits for the snapshot that is being written, if any. Returns the index of the last one that is marked in the log, after verifying
    /// its file; null if there is none.
    /// </summary>
    /// <exception cref="InvalidDataException">It is damaged.</exception>
    public async Task<ulong?> LastMarkedAsync(CancellationToken cancellationToken)
    {
        await _running.WaitAsync(cancellationToken);
        var durable = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        disk.Enqueue(new DiskWork.Confirm(durable));
        await durable.Task.WaitAsync(cancellationToken);
        ulong index = disk.MarkedIndex;
        Stream? file = files.Open(index);
        if (file is null) return null;
        await using (file) await SnapshotFile.VerifyAsync(file, cancellationToken);
        return index;
    }

    public Task StopAsync()
    {
        _stop.Cancel();
        return _running;
    }

    public void Dispose() => _stop.Dispose();

    private async Task WriteAsync(ISnapshotSource source, SnapshotHeader header, SnapshotPoint point, bool throttled)
    {
        long began = options.Time.GetTimestamp();
        try
        {
            await using (source)
                await files.SaveAsync(
                    header, target => source.WriteToAsync(throttled ? new ThrottledStream(target, options.Time) : target, _stop.Token),
                    _stop.Token);
            Volatile.Write(ref _lastSize, files.SizeOf(point.Index));

            // Until the new mark is durable, a restart needs the last marked file. A snapshot from the leader can be newer than this one.
            ulong oldest = files.Prune(before: Math.Min(disk.MarkedIndex, point.Index));
            metrics.Snapshots.Increment();
            ConsensusLog.SnapshotStored(log, point.Index, (long)options.Time.GetElapsedTime(began).TotalMilliseconds);
            disk.Enqueue(new DiskWork.MarkSnapshot(point, oldest));
            _knownIndex = point.Index;
        }
        catch (OperationCanceledException) when (_stop.IsCancellationRequested)
        {
            // The member stops; the entries are in the log.
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            // Values can be missing if a snapshot from the leader was installed meanwhile.
            ConsensusLog.SnapshotFailed(log, point.Index, failure);
        }
    }
}
