using MiniKube.ControlPlane.Store.Backups.Etcd;
using MiniKube.ControlPlane.Store.Consensus;
using MiniKube.ControlPlane.Store.State;
using MiniKube.ControlPlane.Store.Threads;


namespace MiniKube.ControlPlane.Store.Backups;

/// <summary>Takes a backup of the running store, with a record of its contents. Reads and writes continue meanwhile.</summary>
internal sealed class BackupTaker(IConsensus consensus, StoreStateMachine state, BackupCatalog catalog, TimeProvider time)
{
    /// <summary>The cluster that it takes backups of.</summary>
    public ClusterIdentity Cluster => ClusterIdentity.Of(consensus.ClusterId, state.Ancestry);

    /// <exception cref="ConsensusException">There is no quorum, so the backup could miss acknowledged writes.</exception>
    /// <exception cref="IOException">The backup cannot be written.</exception>
    public async Task<BackupRecord> TakeAsync(CancellationToken cancellationToken)
    {
        await consensus.ReadIndexAsync(cancellationToken);
        var (members, applied, term) = (consensus.Members, consensus.AppliedIndex, consensus.Leader.Term);
        await using var moment = state.CaptureForReading();
        var now = time.GetUtcNow();
        var file = BackupCatalog.NameFor(now, moment.View.Revision, consensus.ClusterId);
        var origin = new SnapshotOrigin(moment, members, applied, term) { ClusterId = consensus.ClusterId };
        var snapshot = await OwnThreads.RunAsync(() => new EtcdSnapshotWriter(origin), cancellationToken);
        return await catalog.AddAsync(
            file,
            async target =>
            {
                var digest = await snapshot.WriteAsync(target, cancellationToken);
                return new BackupRecord
                {
                    File = file,
                    TakenAt = now,
                    MemberId = consensus.MemberId,
                    Revision = moment.View.Revision,
                    Keys = snapshot.Keys.LiveKeys,
                    Versions = snapshot.Keys.Count,
                    Leases = moment.Leases.Count,
                    KeysHash = snapshot.Keys.Hash,
                    Sha256 = Convert.ToHexStringLower(digest),
                }.With(snapshot.Cluster);
            },
            cancellationToken);
    }
}
