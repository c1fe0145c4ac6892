using MiniKube.ControlPlane.Store.Consensus.Peers;
using MiniKube.Machinery.Raft;

namespace MiniKube.ControlPlane.Store.Consensus;

/// <summary>Which members have room on their disks.</summary>
public sealed partial class ConsensusHost : IDiskReports
{
    private volatile bool _hasAlarm;
    private volatile ulong[] _withoutRoom = [];

    bool IDiskReports.IsDiskFull
    {
        set
        {
            if (_disk.Pace.IsFull && !value) _withoutRoom = [];
            _disk.Pace.IsFull = value;
        }
    }

    bool IDiskReports.HasMajorityWithRoom => HasMajorityWithRoom;

    IReadOnlyCollection<ulong> IDiskReports.WithoutRoom => _withoutRoom;

    bool IDiskReports.HasAlarm { set => _hasAlarm = value; }

    bool IPeerReports.HasRoom => !_disk.Pace.IsFull && !(_hasAlarm ? _core.IsAside : _core.IsStuck);

    private bool HasMajorityWithRoom => OtherVoters.Except(_withoutRoom).Count() > Members.Members.Count(m => !m.IsLearner) / 2;

    private IEnumerable<ulong> OtherVoters => Members.Members.Where(m => !m.IsLearner && m.Id != MemberId).Select(m => m.Id);

    async Task IDiskReports.AskOthersAsync(CancellationToken cancellationToken)
    {
        using var late = new CancellationTokenSource(_options.TickInterval * _options.ElectionTicks, _options.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, late.Token);
        ulong[] others = [.. OtherVoters];
        bool?[] answers = await Task.WhenAll(others.Select(id => _peers.HasRoomAsync(id, either.Token)));
        cancellationToken.ThrowIfCancellationRequested();

        ulong[] before = _withoutRoom;
        _withoutRoom = [.. others.Where((id, i) => answers[i] is { } hasRoom ? !hasRoom : before.Contains(id))];
    }

    async Task IDiskReports.StepAsideAsync(CancellationToken cancellationToken)
    {
        if (!Leader.IsLeader) return;

        RaftStatus status = await DescribeAsync(cancellationToken);
        ulong successor = Successors.Best(status, MemberId, except: _withoutRoom);

        // The core forgets who is active at each election timeout, but the members with room have just answered.
        if (successor == 0) successor = OtherVoters.Except(_withoutRoom).FirstOrDefault();
        if (successor != 0) await TransferLeadershipAsync(successor, "its disk is full", cancellationToken);
    }

    /// <summary>Fails if this member cannot store another entry. While others can, the error sends the client to one of them.</summary>
    private void RequireRoom()
    {
        if (_disk.Shortage is { } shortage) throw HasMajorityWithRoom ? Failures.NoLeader() : Failures.NoSpace(shortage);
    }
}

/// <summary>Chooses the member that a leader hands over to.</summary>
internal static class Successors
{
    /// <returns>The responding voter with the longest log; 0 if there is none.</returns>
    public static ulong Best(RaftStatus status, ulong self, ulong[] except) => status.Progress
        .Where(p => p.Id != self && !p.IsLearner && p.RecentlyActive && !except.Contains(p.Id))
        .OrderByDescending(p => p.Match).FirstOrDefault().Id;
}
