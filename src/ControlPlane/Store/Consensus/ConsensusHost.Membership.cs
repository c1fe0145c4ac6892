using MiniKube.ControlPlane.Store.Membership;
using MiniKube.Machinery.Raft;

namespace MiniKube.ControlPlane.Store.Consensus;

/// <summary>Changes of membership and leadership.</summary>
public sealed partial class ConsensusHost
{
    private static readonly TimeSpan PublishPause = TimeSpan.FromSeconds(1);

    /// <inheritdoc/>
    public async Task<MemberList> ChangeMembershipAsync(MemberChange change, CancellationToken cancellationToken)
    {
        RequireRoom();
        await ReadIndexAsync(cancellationToken);
        if (MemberRules.Refusal(Members, change, _options.MaxLearners) is { } refusal) throw refusal;
        if (_options.StrictReconfigCheck && QuorumGuard.Refusal(Members, change, MemberId, _peers.IsConnected) is { } danger) throw danger;
        if (change.Kind == MemberChangeKind.Promote)
        {
            if (!Leader.IsLeader) return await PromoteThroughLeaderAsync(change, cancellationToken);
            await CheckCaughtUpAsync(change.Member.Id, cancellationToken);
        }

        var record = Proposal.Of(MemberRecords.Encode(change));
        PendingProposal pending = change.Kind == MemberChangeKind.Publish
            ? _pending.Add(RequestKind.Membership, record)
            : _pending.Add(RequestKind.Membership, record, context => ConfChange.Single(StepType(change.Kind), change.Member.Id, context));
        ApplyResult result = await AwaitAsync(pending, cancellationToken);
        return (MemberList)result.Value!;
    }

    /// <inheritdoc/>
    public Task TransferLeadershipAsync(ulong targetMemberId, CancellationToken cancellationToken) =>
        TransferLeadershipAsync(targetMemberId, "it was asked to", cancellationToken);

    private async Task TransferLeadershipAsync(ulong targetMemberId, string why, CancellationToken cancellationToken)
    {
        LeaderInfo leader = Leader;
        if (!leader.IsLeader) throw Failures.NotLeader();
        if (targetMemberId == MemberId) return;
        if (Members.Find(targetMemberId) is not { IsLearner: false })
            throw Failures.Refused(ConsensusFailure.BadTransferee, "bad leader transferee");
        var seen = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        void Watch(LeaderInfo now)
        {
            if (now.HasLeader && now.LeaderId != MemberId) seen.TrySetResult();
        }

        TimeSpan limit = (_options.TickInterval * (_options.ElectionTicks * 2)) + _core.ExtraTime;
        using var late = new CancellationTokenSource(limit, _options.Time);
        using CancellationTokenRegistration tooLate = late.Token.Register(
            () => seen.TrySetException(new ConsensusException(ConsensusFailure.TransferFailed, "leadership was not taken over in time")));
        using CancellationTokenRegistration givenUp = cancellationToken.Register(() => seen.TrySetCanceled(cancellationToken));
        LeaderChanged += Watch;
        try
        {
            _inbox.Post(new CoreCommand.TransferLeadership(targetMemberId, why));
            await seen.Task;
        }
        finally
        {
            LeaderChanged -= Watch;
        }
    }

    private static ConfChangeType StepType(MemberChangeKind kind) => kind switch
    {
        MemberChangeKind.Add or MemberChangeKind.Promote => ConfChangeType.AddVoter,
        MemberChangeKind.AddLearner => ConfChangeType.AddLearner,
        MemberChangeKind.Remove => ConfChangeType.Remove,
        _ => ConfChangeType.Update,
    };

    /// <summary>Only the leader knows how far a learner has caught up.</summary>
    private async Task<MemberList> PromoteThroughLeaderAsync(MemberChange change, CancellationToken cancellationToken)
    {
        if (!Leader.HasLeader) throw Failures.NoLeader();
        using var timeout = new CancellationTokenSource(_options.RequestTimeout + _core.ExtraTime, _options.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        await _peers.ForwardAsync(Leader.LeaderId, change, either.Token);
        await ReadIndexAsync(cancellationToken);
        return Members;
    }

    /// <summary>A learner is ready once it has nine tenths of the leader's log.</summary>
    private async Task CheckCaughtUpAsync(ulong learner, CancellationToken cancellationToken)
    {
        RaftStatus status = await DescribeAsync(cancellationToken);
        if (status.Role != RaftRole.Leader) throw Failures.NotLeader();
        MemberProgress progress = status.Progress.FirstOrDefault(p => p.Id == learner);
        if (progress.Match * 10 < status.LastIndex * 9 || !progress.RecentlyActive)
            throw Failures.Refused(ConsensusFailure.LearnerNotReady, "can only promote a learner member which is in sync with leader");
    }

    /// <summary>
    /// Before stopping, asks the most up-to-date voter to take over, so that the cluster does not have to wait for an election.
    /// </summary>
    private async Task HandOverAsync()
    {
        try
        {
            if (!Leader.IsLeader || _completion.Task.IsCompleted) return;
            RaftStatus status = await DescribeAsync(CancellationToken.None);
            ulong successor = Successors.Best(status, MemberId, except: _withoutRoom);
            if (successor == 0) return;

            // If the whole cluster is being stopped, the successor goes away without taking over.
            using var gone = new CancellationTokenSource();
            void CheckSuccessor(object? _)
            {
                if (!_peers.IsConnected(successor)) gone.Cancel();
            }

            await using ITimer checks = _options.Time.CreateTimer(CheckSuccessor, null, _options.TickInterval, _options.TickInterval);
            await TransferLeadershipAsync(successor, "it is stopping", gone.Token);
        }
        catch (Exception e) when (e is ConsensusException or OperationCanceledException)
        {
            // The cluster elects a leader instead.
        }
    }

    /// <summary>
    /// Makes this member's name and client URLs known as soon as the cluster accepts the change. Stopping fails the pending call.
    /// </summary>
    private async Task PublishAsync(CancellationToken cancellationToken)
    {
        Member self = _options.Self;
        while (!cancellationToken.IsCancellationRequested)
        {
            try
            {
                await ReadIndexAsync(CancellationToken.None);
                Member? known = Members.Find(MemberId);
                if (known is null || (known.Name == self.Name && known.ClientUrls.AsSpan().SequenceEqual(self.ClientUrls.AsSpan()))) return;
                await ChangeMembershipAsync(new MemberChange(MemberChangeKind.Publish, self), CancellationToken.None);
                return;
            }
            catch (ConsensusException failure)
            {
                if (failure.Failure == ConsensusFailure.Stopped) return;
                await Task.Delay(PublishPause, _options.Time, cancellationToken);
            }
        }
    }
}
