using MiniKube.ControlPlane.Store.Consensus;
using MiniKube.Machinery.Tracing;

namespace MiniKube.ControlPlane.Store.Services;

/// <summary>Describes a write in a trace. Keys and values are not recorded.</summary>
internal static class CommitSteps
{
    public static void Committed(this TraceStep step, IConsensus consensus, ApplyResult entry)
    {
        var (leader, members) = (consensus.Leader, consensus.Members);
        var voters = members.Members.Count(member => !member.IsLearner);
        var majority = $"{(voters / 2) + 1} of {voters}";
        var way = leader.IsLeader ? "as the leader" : $"through the leader {members.Find(leader.LeaderId)?.Name}";
        step.With(record => record with
        {
            Text = $"Commits entry {entry.Index} of term {entry.Term} {way}, once a majority ({majority}) has it on disk.",
        });
    }
}
