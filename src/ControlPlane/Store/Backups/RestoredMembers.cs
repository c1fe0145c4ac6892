using MiniKube.ControlPlane.Store.Auth;
using MiniKube.ControlPlane.Store.Consensus;
using MiniKube.ControlPlane.Store.State;
using MiniKube.Store.V1;

namespace MiniKube.ControlPlane.Store.Backups;

/// <summary>
/// Members that were restored one by one must start from the same state, so none of them could take the revision from its own clock. They
/// agree on it through the log, before they serve clients.
/// </summary>
internal static class RestoredMembers
{
    /// <summary>Returns at once unless the member has just been restored. Otherwise it waits for a quorum.</summary>
    public static async Task CompleteRestoreAsync(IConsensus consensus, StoreStateMachine state, TimeProvider time,
        CancellationToken cancellationToken)
    {
        while (state.IsRestoreIncomplete)
        {
            var now = time.GetUtcNow();
            var completion = new RestoreCompletion
            {
                RestoredAt = now.ToUnixTimeMilliseconds(),
                Revision = state.Ancestry.HasFixedRevision ? 0 : RestoredRevision.After(state.View.Revision, now),
            };
            try
            {
                await consensus.ProposeAsync(StoreCommand.Encode(completion, Caller.Store), cancellationToken);
            }
            catch (ConsensusException e) when (e.Failure != ConsensusFailure.Stopped)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(100), time, cancellationToken);
            }
        }
    }
}
