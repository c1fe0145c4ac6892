namespace MiniKube.ControlPlane.Store.Backups;

/// <summary>Which backup a restore takes from a folder or a bucket.</summary>
internal static class BackupChoice
{
    /// <summary>
    /// The clusters that a restore could mean. If they form a line of succession, that is only the last one. Otherwise it is all of them,
    /// and the user has to choose.
    /// </summary>
    /// <param name="backups">Newest first, and not empty.</param>
    public static IReadOnlyList<BackedUpCluster> Candidates(IReadOnlyList<BackupRecord> backups)
    {
        var clusters = BackedUpCluster.Of(backups);
        if (clusters.Count == 0)
        {
            return [new BackedUpCluster(backups)];
        }

        // Earlier releases named no cluster in on-demand backups. A cluster that records its ancestry names itself in all its backups.
        var latest = clusters[0];
        List<BackupRecord> unnamed = [.. backups.Where(backup => backup.ClusterId == 0 && backup.TakenAt > latest.StartedAt)];
        if (latest.Newest.RestoredAt is not null && unnamed.Exists(backup => backup.Sha256.Length > 0))
        {
            return [new BackedUpCluster(unnamed), .. clusters];
        }

        var isSuccession = clusters.Zip(clusters.Skip(1)).All(pair => pair.First.Succeeds(pair.Second));
        return isSuccession ? [new BackedUpCluster(BackupCatalog.NewestFirst([.. latest.Backups, .. unnamed]))] : clusters;
    }

    /// <summary>The newest proven backup; if there is none, the newest that has not been drilled; or else the newest.</summary>
    public static BackupRecord Best(BackedUpCluster cluster) =>
        cluster.Backups.OrderBy(backup => backup.Failure is not null).ThenBy(backup => backup.ProvenAt is null).First();
}
