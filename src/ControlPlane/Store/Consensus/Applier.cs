using System.Runtime.ExceptionServices;
using System.Threading.Channels;
using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.Store.Membership;
using MiniKube.ControlPlane.Store.Snapshots;
using MiniKube.ControlPlane.Store.Wal;

namespace MiniKube.ControlPlane.Store.Consensus;

/// <summary>
/// Owns the state machine: applies committed entries in order, answers their proposers, lets reads through, takes snapshots and installs
/// the leader's. Whoever holds the semaphore works: usually a loop of its own, and for small batches the thread that brought them (<see
/// cref="ApplyHere"/>).
/// </summary>
#pragma warning disable CA1001 // the semaphore's wait handle is never used, so there is nothing to dispose of
internal sealed class Applier
#pragma warning restore CA1001
{
    private static readonly TimeSpan SlowBatch = TimeSpan.FromMilliseconds(100);

    /// <summary>A small batch has at most this many entries, and bytes.</summary>
    private const int SmallBatchEntries = RoundPace.EntriesWorthARound;

    private const int SmallBatchBytes = 64 << 10;

    // Bounded by what the core has under way.
    private readonly LockedQueue<ApplyWork> _queue = new();
    private readonly Channel<bool> _signal = Channel.CreateBounded<bool>(
        new BoundedChannelOptions(1) { SingleReader = true, FullMode = BoundedChannelFullMode.DropWrite });
    private readonly SemaphoreSlim _turn = new(1, 1);
    private readonly TaskCompletionSource _replayed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly IStateMachine _machine;
    private readonly CoreInbox _core;
    private readonly PendingProposals _pending;
    private readonly ReadBarriers _reads;
    private readonly MembershipState _members;
    private readonly SnapshotStore _files;
    private readonly SnapshotTaker _snapshots;
    private readonly ILogger _log;
    private readonly TimeProvider _time;
    private readonly bool _isCalledAfterTurns;
    private readonly ulong _replayThrough;
    private readonly ApplyContext _context = new();
    private readonly WalReader _reader;
    private readonly List<(PendingProposal Pending, ApplyResult Result)> _answers = [];
    private ExceptionDispatchInfo? _failure;
    private ulong _applied;
    private ulong _term;
    private SnapshotPoint _at = SnapshotPoint.Origin;

    /// <param name="replayThrough">The last index that was known to be committed when this member stopped.</param>
    public Applier(
        IStateMachine machine, CoreInbox core, PendingProposals pending, ReadBarriers reads, MembershipState members,
        SnapshotStore files, SnapshotTaker snapshots, ulong replayThrough, ConsensusOptions options, ILogger log)
    {
        _reader = new WalReader(options.Background);
        _machine = machine;
        _core = core;
        _pending = pending;
        _reads = reads;
        _members = members;
        _files = files;
        _snapshots = snapshots;
        _replayThrough = replayThrough;
        _isCalledAfterTurns = options.Loops.CallsAfterTurn;
        _time = options.Time;
        _log = log;
        if (replayThrough == 0) _replayed.SetResult();
    }

    /// <summary>The size of the state after the last batch. Any thread can read it.</summary>
    public long StateBytes { get; private set; }

    /// <summary>Batches that took long to apply.</summary>
    public long SlowBatches { get; private set; }

    /// <summary>Whether a snapshot of the leader is being installed.</summary>
    public bool IsInstalling { get; private set; }

    /// <summary>Index of the last entry whose batch is complete.</summary>
    public ulong AppliedIndex => Volatile.Read(ref _applied);

    /// <summary>Completes when everything that was known to be committed when this member stopped is applied again.</summary>
    public Task Replayed => _replayed.Task;

    /// <summary>Adds work. For the core loop only, which calls <see cref="ApplyHere"/> after each turn.</summary>
    public void Enqueue(ApplyWork work)
    {
        _queue.Enqueue(work);
        if (!_isCalledAfterTurns) _signal.Writer.TryWrite(true);
    }

    /// <summary>Takes a snapshot between two batches, if there is anything new; completes when the state is captured. Any thread.</summary>
    public async Task TakeSnapshotAsync(CancellationToken cancellationToken)
    {
        var begun = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _queue.Enqueue(new ApplyWork.TakeSnapshot(begun));
        _signal.Writer.TryWrite(true);
        await begun.Task.WaitAsync(cancellationToken);
    }

    /// <summary>Applies small batches on this thread, unless another one is applying, and leaves the rest to the loop.</summary>
    public void ApplyHere()
    {
        if (_queue.IsEmpty) return;
        if (_turn.Wait(0))
        {
            try
            {
                while (_failure is null && _queue.TryPeek(out ApplyWork? next) && IsSmall(next) && _queue.TryDequeue(out next))
                    ApplyBatch((ApplyWork.Apply)next);
            }
            catch (Exception failure)
            {
                _failure = ExceptionDispatchInfo.Capture(failure);
            }
            finally
            {
                _turn.Release();
            }
        }

        if (_failure is not null || !_queue.IsEmpty) _signal.Writer.TryWrite(true);
    }

    /// <summary>Brings the state machine to a snapshot before anything else runs.</summary>
    /// <param name="isVerified">The file's hash has just been checked.</param>
    public async Task RestoreAsync(SnapshotPoint point, bool isVerified, CancellationToken cancellationToken)
    {
        if (point.Index == 0) return;
        Stream file = _files.Open(point.Index) ?? throw new InvalidDataException($"snapshot file {point.Index} is missing");
        await using (file)
        {
            if (!isVerified) await SnapshotFile.VerifyAsync(file, cancellationToken);
            _members.Replace(SnapshotFile.ReadHeader(file));
            Stream state = SnapshotFile.StateStream(file);
            await using (state)
                await _machine.RestoreAsync(state, point.Index, cancellationToken);
        }

        _snapshots.Restored(point.Index, _files.SizeOf(point.Index));
        _at = point;
        NoteApplied(point.Index);
    }

    /// <summary>Applies until cancelled; fails with what the state machine threw, on whichever thread.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (await _signal.Reader.WaitToReadAsync(cancellationToken))
        {
            _signal.Reader.TryRead(out _);
            await _turn.WaitAsync(cancellationToken);
            try
            {
                _failure?.Throw();
                while (_queue.TryDequeue(out ApplyWork? work)) await DoAsync(work, cancellationToken);
            }
            catch (Exception failure)
            {
                _failure = ExceptionDispatchInfo.Capture(failure); // so that no other thread applies the following entries
                throw;
            }
            finally
            {
                _turn.Release();
            }
        }
    }

    /// <summary>Nothing is applied any more once this completes.</summary>
    public Task CloseAsync() => _turn.WaitAsync();

    private bool IsSmall(ApplyWork work)
    {
        if (work is not ApplyWork.Apply batch || batch.Entries.Length > SmallBatchEntries) return false;
        long bytes = 0;
        foreach (ref readonly Entry entry in batch.Entries.Span)
        {
            bytes += entry.Size;
            if (bytes > SmallBatchBytes || entry.Type == EntryType.ConfChange) return false;
            if (entry.Data.Length > RequestEnvelope.Size && !_machine.IsQuick(entry.Data.Span[RequestEnvelope.Size..])) return false;
        }

        return true;
    }

    private async ValueTask DoAsync(ApplyWork work, CancellationToken cancellationToken)
    {
        switch (work)
        {
            case ApplyWork.Apply batch:
                long began = _time.GetTimestamp();
                ApplyBatch(batch);
                if (_time.GetElapsedTime(began) > SlowBatch) SlowBatches++;
                break;
            case ApplyWork.TakeSnapshot request:
                _snapshots.TakeNow(_machine, _members, _at);
                request.Begun?.SetResult();
                break;
            case ApplyWork.InstallSnapshot install:
                IsInstalling = true;
                await RestoreAsync(install.Point, isVerified: false, cancellationToken);
                IsInstalling = false;
                _pending.FailSent();
                ConsensusLog.SnapshotInstalled(_log, install.Point.Index);
                _core.Post(new CoreCommand.SnapshotInstalled());
                break;
        }
    }

    private void ApplyBatch(ApplyWork.Apply batch)
    {
        ReadOnlySpan<Entry> entries = batch.Entries.Span;
        long bytes = 0;
        foreach (ref readonly Entry entry in entries)
        {
            bytes += entry.Size;
            if (entry.Type == EntryType.ConfChange) ApplyConfChange(entry);
            else if (!entry.Data.IsEmpty) ApplyRequest(entry);
            else _reader.Close();
        }

        ulong index = entries[^1].Index, term = entries[^1].Term;
        _machine.CompleteBatch(index);
        NoteApplied(index);
        _core.AppliedTo(index, isBehind: !_queue.IsEmpty);
        if (term > _term)
        {
            _term = term;
            foreach (PendingProposal lost in _pending.LostBefore(term)) _core.Propose(lost);
        }

        _at = new SnapshotPoint(index, term, batch.Configuration);
        StateBytes = _machine.Size;
        _snapshots.MaybeTake(_machine, _members, _at, bytes);
        Answer();
    }

    private void NoteApplied(ulong index)
    {
        Volatile.Write(ref _applied, index);
        _reads.Applied(index);
        if (index >= _replayThrough && !_replayed.Task.IsCompleted) _replayed.TrySetResult();
    }

    /// <summary>The last step of a batch, because callers may continue on this thread.</summary>
    private void Answer()
    {
        foreach ((PendingProposal pending, ApplyResult result) in _answers)
        {
            if (result.Value is ConsensusException refusal) pending.Fail(refusal);
            else pending.TrySetResult(result);
        }

        _answers.Clear();
    }

    private void ApplyRequest(in Entry entry)
    {
        (ReadOnlyMemory<byte> data, bool isBorrowed) = _reader.Read(entry.Data);
        if (!RequestEnvelope.TryRead(data.Span, out RequestEnvelope envelope))
            throw new InvalidDataException($"log entry {entry.Index} is not a request");
        PendingProposal? pending = _pending.Take(envelope);
        ReadOnlyMemory<byte> body = data[RequestEnvelope.Size..];
        object? result;
        if (envelope.Kind == RequestKind.Membership)
        {
            result = _members.Apply(MemberRecords.Decode(body.Span));
        }
        else
        {
            _context.Begin(pending is not null);
            _machine.Apply(new CommittedEntry(entry.Index, entry.Term, body) { IsBorrowed = isBorrowed }, _context);
            result = _context.Result;
        }

        if (pending is not null) _answers.Add((pending, new ApplyResult(entry.Index, entry.Term, result)));
    }

    private void ApplyConfChange(in Entry entry)
    {
        ReadOnlyMemory<byte> context = ConfChange.Decode(entry.Data).Context;
        if (!RequestEnvelope.TryRead(context.Span, out RequestEnvelope envelope)) return;
        object result = _members.Apply(MemberRecords.Decode(context.Span[RequestEnvelope.Size..]));
        if (_pending.Take(envelope) is { } pending) _answers.Add((pending, new ApplyResult(entry.Index, entry.Term, result)));
    }

    private sealed class ApplyContext : IApplyContext
    {
        public bool HasCaller { get; private set; }

        public object? Result { get; private set; }

        public void Begin(bool hasCaller) => (HasCaller, Result) = (hasCaller, null);

        public void SetResult(object? result) => Result = result;
    }
}
