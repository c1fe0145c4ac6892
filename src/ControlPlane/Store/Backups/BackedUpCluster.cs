namespace MiniKube.ControlPlane.Store.Backups;

/// <summary>
/// Tells clusters apart. The ID alone does not: members that are restored twice with the same flags derive the same ID both times.
/// </summary>
/// <param name="Id">0 if unknown.</param>
/// <param name="RestoredAt">Null for a cluster without a recorded ancestry.</param>
internal readonly record struct ClusterIdentity(ulong Id, DateTimeOffset? RestoredAt)
{
    public static ClusterIdentity Of(ulong id, MiniKube.Store.V1.Ancestry? ancestry) =>
        new(id, ancestry?.RestoredAt > 0 ? DateTimeOffset.FromUnixTimeMilliseconds(ancestry.RestoredAt) : null);

    public static ClusterIdentity Of(BackupRecord backup) => new(backup.ClusterId, backup.RestoredAt);

    /// <summary>Whether the backup is proven to be this cluster's.</summary>
    public bool Owns(BackupRecord backup) => Id != 0 && this == Of(backup);
}

/// <summary>A cluster, as far as its backups in a folder or a bucket describe it.</summary>
/// <param name="Backups">Newest first, and not empty.</param>
internal sealed record BackedUpCluster(IReadOnlyList<BackupRecord> Backups)
{
    private static readonly TimeSpan DefaultInterval = TimeSpan.FromHours(1);

    public BackupRecord Newest => Backups[0];

    public ulong Id => Newest.ClusterId;

    public IReadOnlyList<ulong> Ancestors => Newest.Ancestors ?? [];

    /// <summary>The earliest time at which it is known to have run.</summary>
    public DateTimeOffset StartedAt => Newest.RestoredAt ?? Backups[^1].TakenAt;

    /// <summary>Its ID as <c>mk store status</c> shows it, with the addresses of its members.</summary>
    public string Name
    {
        get
        {
            if (Id == 0)
            {
                return "an unknown cluster";
            }

            return Newest.Hosts is null ? $"cluster {Id:x}" : $"cluster {Id:x} ({string.Join(", ", Newest.Hosts)})";
        }
    }

    /// <summary>The clusters that the backups name, the one with the newest backup first.</summary>
    /// <param name="backups">Newest first.</param>
    public static List<BackedUpCluster> Of(IEnumerable<BackupRecord> backups) =>
        [.. backups.Where(backup => backup.ClusterId != 0).GroupBy(ClusterIdentity.Of).Select(same => new BackedUpCluster([.. same]))];

    /// <summary>Whether it started after the other's last backup, and was restored from the other or from one of its ancestors.</summary>
    public bool Succeeds(BackedUpCluster other)
    {
        if (StartedAt < other.Newest.TakenAt || MayRunBeside(other))
        {
            return false;
        }

        // Earlier releases recorded no ancestry, but their restores show in the revision.
        var wasRestoredEarlier = Ancestors.Count == 0 && Newest.Revision >= RestoredRevision.FixedStep;
        var hasUnknownParent = wasRestoredEarlier || Ancestors is [0, ..];
        return hasUnknownParent || Ancestors.Intersect([other.Id, .. other.Ancestors]).Any();
    }

    /// <summary>A practice copy on other machines looks like a successor until the real cluster's next backup is overdue.</summary>
    private bool MayRunBeside(BackedUpCluster other)
    {
        var isElsewhere = Newest.Hosts is not null && other.Newest.Hosts?.Intersect(Newest.Hosts).Any() == false;
        var interval = other.Backups.Count > 1 ? other.Backups[0].TakenAt - other.Backups[1].TakenAt : TimeSpan.Zero;
        var overdueAt = other.Newest.TakenAt + (2 * (interval > DefaultInterval ? interval : DefaultInterval));
        return isElsewhere && Newest.TakenAt < overdueAt;
    }
}
