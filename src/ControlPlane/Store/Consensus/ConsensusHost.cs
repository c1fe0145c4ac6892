using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.Store.Consensus.Peers;
using MiniKube.ControlPlane.Store.Membership;
using MiniKube.ControlPlane.Store.Snapshots;
using MiniKube.Machinery.Raft;

namespace MiniKube.ControlPlane.Store.Consensus;

/// <summary>
/// One member's consensus: recovers from its disk, drives the Raft core, and implements <see cref="IConsensus"/> for everything above.
/// Three loops do the work: the core (<see cref="CoreLoop"/>), the disk (<see cref="DiskWriter"/>) and the state machine (<see
/// cref="Applier"/>). None of them owns a thread or reads a clock directly (<see cref="ConsensusOptions.Loops"/>, <see
/// cref="ConsensusOptions.Time"/>), and continuations stay in the caller's context, so that a simulation can run whole members on one
/// thread.
/// </summary>
public sealed partial class ConsensusHost : IConsensus, IPeerReports, ILogSpace, ILeaderHistory, IPeerComparison, IAsyncDisposable
{
    private readonly ConsensusOptions _options;
    private readonly IPeerTransport _peers;
    private readonly IStateMachine _machine;
    private readonly ILogger _log;
    private readonly ConsensusMetrics _metrics;
    private readonly Leadership _leadership;
    private readonly ILoopThread _coreThread;
    private readonly ILoopThread _diskThread;
    private readonly CoreInbox _inbox;
    private readonly PendingProposals _pending;
    private readonly ReadBarriers _reads;
    private readonly MembershipState _members = new();
    private readonly SnapshotStore _files;
    private readonly SnapshotTaker _snapshots;
    private readonly Applier _applier;
    private readonly DiskWriter _disk;
    private readonly CoreLoop _core;
    private readonly CancellationTokenSource _stop = new();
    private readonly TaskCompletionSource _completion = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <inheritdoc/>
    public event Action<LeaderInfo>? LeaderChanged
    {
        add => _leadership.Changed += value;
        remove => _leadership.Changed -= value;
    }

    /// <inheritdoc/>
    public event Action<MemberList>? MembersChanged;

    /// <inheritdoc/>
    public ulong ClusterId => _options.ClusterId;

    /// <inheritdoc/>
    public ulong MemberId => _options.Self.Id;

    /// <inheritdoc/>
    public LeaderInfo Leader => _leadership.Now;

    /// <inheritdoc/>
    public ulong CommittedIndex => Math.Max(_core.Committed, AppliedIndex);

    /// <inheritdoc/>
    public ulong AppliedIndex => _applier.AppliedIndex;

    /// <inheritdoc/>
    public MemberList Members => _members.List;

    /// <summary>
    /// Completes when the member has stopped, and fails if its disk or state machine failed. The process should then end.
    /// </summary>
    public Task Completion => _completion.Task;

    /// <inheritdoc/>
    public string? SpaceShortage => _disk.SegmentShortage;

    /// <inheritdoc/>
    public IReadOnlyList<LeaderChange> LeaderChanges => _leadership.Changes;

    /// <inheritdoc/>
    public (TimeSpan Average, TimeSpan Stall) Disk => (_disk.Pace.Average, _disk.Pace.Stall);

    /// <inheritdoc/>
    public async Task RetrySegmentAsync(CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(_options.RequestTimeout, _options.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, timeout.Token);
        try
        {
            await _disk.RetrySegmentAsync(either.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            // The disk is stalled: the last known result stands.
        }
    }

    /// <inheritdoc/>
    public async Task FreeSpaceAsync(CancellationToken cancellationToken)
    {
        await _applier.TakeSnapshotAsync(cancellationToken);
        if (await _snapshots.LastMarkedAsync(cancellationToken) is not { } marked || marked > _applier.AppliedIndex) return;
        _files.Prune(before: marked);
        _disk.Enqueue(new DiskWork.FreeSpace(marked));
    }

    /// <inheritdoc/>
    public ValueTask<ApplyResult> ProposeAsync(Proposal request, CancellationToken cancellationToken)
    {
        if (request.Length > _options.MaxRequestBytes) throw Failures.TooLarge(request.Length, _options.MaxRequestBytes);
        RequireRoom();
        return AwaitAsync(_pending.Add(RequestKind.State, request), cancellationToken);
    }

    /// <inheritdoc/>
    public Task ReadIndexAsync(CancellationToken cancellationToken)
    {
        Task round = _reads.Join(out bool wake);
        if (wake) _inbox.RunTurn();
        return round.WaitAsync(cancellationToken);
    }

    /// <summary>The state of the Raft core, on the leader with the followers' progress.</summary>
    public Task<RaftStatus> DescribeAsync(CancellationToken cancellationToken) => _inbox.DescribeAsync(cancellationToken);

    ValueTask IPeerReports.ReceiveAsync(Message message, bool more, CancellationToken cancellationToken) =>
        _inbox.ReceiveAsync(message, more, cancellationToken);

    void IPeerReports.Unreachable(ulong memberId) => _inbox.Post(new CoreCommand.Unreachable(memberId));

    void IPeerReports.Failed(Exception failure) => Fail(failure);

    void IPeerReports.SnapshotSent(ulong memberId, bool success) => _inbox.Post(new CoreCommand.SnapshotSent(memberId, success));

    Stream? IPeerReports.OpenSnapshot(ulong index) => _files.Open(index);

    async Task IPeerReports.ReceiveSnapshotAsync(Message offer, Stream file, CancellationToken cancellationToken)
    {
        SnapshotPoint point = offer.Snapshot ?? throw new InvalidDataException("an offer without a snapshot");
        try
        {
            if (point.Index > AppliedIndex) await _files.ReceiveAsync(point, file, cancellationToken);
        }
        catch (IOException)
        {
            _core.SnapshotFailed(point.Index);
            throw;
        }

        await _inbox.ReceiveAsync(offer, more: false, cancellationToken);
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<ApplyResult> AwaitAsync(PendingProposal pending, CancellationToken cancellationToken)
    {
        _inbox.Propose(pending);
        using CancellationTokenRegistration registration = cancellationToken.UnsafeRegister(
            static (state, token) => ((PendingProposal)state!).TrySetCanceled(token), pending);
        try
        {
            return await pending.Task;
        }
        catch (Exception)
        {
            _pending.Forget(pending);
            _metrics.Failed.Increment();
            throw;
        }
    }
}
