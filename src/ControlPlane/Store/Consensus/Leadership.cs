using System.Globalization;
using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Raft;

namespace MiniKube.ControlPlane.Store.Consensus;

/// <summary>Who leads, as this member sees it, and why that changed. Thread-safe.</summary>
internal sealed class Leadership(LeaderInfo initial, LeaderHistory history, ConsensusMetrics metrics, ILogger log)
{
    private readonly Lock _gate = new();
    private LeaderInfo _now = initial;

    /// <summary>Raised on the core loop after the leader or the term changed.</summary>
    public event Action<LeaderInfo>? Changed;

    public LeaderInfo Now => Volatile.Read(ref _now);

    /// <summary>The last changes, newest first.</summary>
    public IReadOnlyList<LeaderChange> Changes => history.List;

    /// <summary>Whether this member is a learner, from the list of members: a promotion does not change the leader.</summary>
    public void SetLearner(bool isLearner)
    {
        lock (_gate)
        {
            if (_now.IsLearner != isLearner) Volatile.Write(ref _now, _now with { IsLearner = isLearner });
        }

        metrics.IsLearner.Set(isLearner ? 1 : 0);
    }

    /// <summary>This member no longer follows the leader, until <see cref="Change"/> is called.</summary>
    public void StepAside(ulong term, string why) => Publish(0, term, isLeader: false, now => history.AddAside(now, why));

    /// <param name="cause">The cause according to the core.</param>
    /// <param name="handOverReason">Why this member gave up leadership itself; null if it did not.</param>
    public void Change(ulong leader, ulong term, bool isLeader, LeaderCause cause, string? handOverReason) =>
        Publish(leader, term, isLeader, now => history.Add(now, cause, handOverReason));

    private void Publish(ulong leader, ulong term, bool isLeader, Func<LeaderInfo, LeaderChange> record)
    {
        LeaderInfo now;
        lock (_gate)
        {
            now = new LeaderInfo(leader, term, isLeader, _now.IsLearner);
            Volatile.Write(ref _now, now);
        }

        metrics.HasLeader.Set(now.HasLeader ? 1 : 0);
        metrics.IsLeader.Set(now.IsLeader ? 1 : 0);
        metrics.Term.Set(now.Term);
        if (now.HasLeader) metrics.LeaderChanges.Increment();
        string reason = record(now).Reason;
        if (now.IsLeader) ConsensusLog.BecameLeader(log, now.Term, reason);
        else if (now.HasLeader) ConsensusLog.LeaderElected(log, now.LeaderId.ToString("x", CultureInfo.InvariantCulture), now.Term, reason);
        else ConsensusLog.LeaderLost(log, now.Term, reason);
        Changed?.Invoke(now);
    }
}
