using MiniKube.ControlPlane.Store.Backups;
using MiniKube.ControlPlane.Store.Operations;

namespace MiniKube.Store.Tests.Backups;

/// <summary>Which backup a restore takes from a place that several clusters have used. Times are hours.</summary>
public sealed class BackupChoiceTests
{
    private const ulong Original = 0xA;
    private const ulong Restored = 0xB;
    private const ulong Third = 0xC;
    private const long RestoredByOldRelease = 1_000_000_500;

    [Fact]
    public void A_line_of_succession_needs_no_question() => Assert.Equal(["c-8"], Offered(
        Backup(Original, 1), Backup(Original, 2), Descendant(Restored, 4, restoredAt: 3, Original),
        Descendant(Third, 8, restoredAt: 7, Restored, Original)));

    [Fact]
    public void A_second_restore_of_a_backup_succeeds_the_first() => Assert.Equal(["c-6"], Offered(
        Descendant(Restored, 4, restoredAt: 3, Original), Descendant(Third, 6, restoredAt: 5, Original)));

    [Fact]
    public void An_old_cluster_that_returns_is_not_taken_silently() => Assert.Equal(["a-5", "b-4"], Offered(
        Backup(Original, 1), Descendant(Restored, 4, restoredAt: 3, Original), Backup(Original, 5)));

    [Fact]
    public void It_is_still_recognized_when_its_early_backups_are_gone() => Assert.Equal(["a-50", "b-4"], Offered(
        Descendant(Restored, 4, restoredAt: 3, Original), Backup(Original, 50)));

    [Fact]
    public void A_practice_copy_with_the_newest_backup_is_not_taken_silently() => Assert.Equal(["b-30", "a-4"], Offered(
        Backup(Original, 4), Descendant(Restored, 30, restoredAt: 3, Original)));

    [Theory]
    [InlineData(2, "b-2", "a-1")]
    [InlineData(4, "b-4")]
    public void A_copy_on_other_machines_is_a_successor_only_when_the_original_is_overdue(int hour, params string[] offered) =>
        Assert.Equal(offered, Offered(Backup(Original, 1) with { Hosts = ["10.0.0.1"] },
            Descendant(Restored, hour, restoredAt: 2, Original) with { Hosts = ["10.0.0.2"] }));

    [Fact]
    public void A_new_cluster_does_not_succeed_an_unrelated_one() =>
        Assert.Equal(["c-2", "a-1"], Offered(Backup(Original, 1), Backup(Third, 2)));

    [Fact]
    public void Two_restores_with_the_same_ID_are_two_clusters() => Assert.Equal(["b-5", "b-4"], Offered(
        Descendant(Restored, 4, restoredAt: 2, Original), Descendant(Restored, 5, restoredAt: 3, Original)));

    [Fact]
    public void A_proven_backup_of_the_predecessor_does_not_replace_an_unproven_one() => Assert.Equal(["b-4"], Offered(
        Backup(Original, 1), Descendant(Restored, 4, restoredAt: 3, Original) with { ProvenAt = null }));

    [Fact]
    public void A_succession_in_backups_of_earlier_releases_needs_no_question() => Assert.Equal(["0-5"], Offered(
        Backup(Original, 1), Backup(0, 2), Backup(Restored, 4) with { Revision = RestoredByOldRelease }, Backup(0, 5)));

    [Fact]
    public void Clusters_of_earlier_releases_that_overlap_are_listed() => Assert.Equal(["a-5", "b-4"], Offered(
        Backup(Original, 1), Backup(Restored, 4) with { Revision = RestoredByOldRelease }, Backup(Original, 5)));

    [Theory]
    [InlineData(2, "b-4")]
    [InlineData(5, "0-5", "b-4")]
    public void A_backup_that_names_no_cluster_is_not_that_of_a_restored_one(int hour, params string[] offered) =>
        Assert.Equal(offered, Offered(Backup(0, hour), Descendant(Restored, 4, restoredAt: 3, 0)));

    [Theory]
    [InlineData(Original, 1, "cluster b", true)]
    [InlineData(Restored, 1, "cluster a", false)]
    [InlineData(Restored, 5, "cluster a", true)]
    public void Each_cluster_names_the_other(ulong own, int lastOfOriginal, string other, bool ranAtSameTime)
    {
        var backups = BackupCatalog.NewestFirst([Backup(Original, lastOfOriginal), Descendant(Restored, 4, restoredAt: 3, Original)]);
        var places = new Dictionary<string, IReadOnlyList<BackupRecord>>(StringComparer.Ordinal) { ["s3://bucket"] = backups };

        var found = Assert.Single(OtherClusters.Find(own, places));

        Assert.Equal(("s3://bucket", other, ranAtSameTime), (found.Place, found.Name, found.RanAtSameTime));
    }

    private static DateTimeOffset At(int hour) => DateTimeOffset.UnixEpoch.AddHours(hour);

    private static BackupRecord Backup(ulong cluster, int hour) =>
        new() { File = $"{cluster:x}-{hour}", ClusterId = cluster, TakenAt = At(hour), ProvenAt = At(hour), Revision = 500, Sha256 = "ab" };

    private static BackupRecord Descendant(ulong cluster, int hour, int restoredAt, params ulong[] ancestors) =>
        Backup(cluster, hour) with { RestoredAt = At(restoredAt), Ancestors = ancestors, Revision = RestoredRevision.Max };

    private static IEnumerable<string> Offered(params BackupRecord[] backups) =>
        BackupChoice.Candidates(BackupCatalog.NewestFirst(backups)).Select(cluster => BackupChoice.Best(cluster).File);
}
