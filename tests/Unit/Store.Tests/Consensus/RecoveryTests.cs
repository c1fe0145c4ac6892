using MiniKube.ControlPlane.Store.Consensus;

namespace MiniKube.Store.Tests.Consensus;

/// <summary>A member starts from the newest valid snapshot that the log refers to, and every entry after it.</summary>
public sealed class RecoveryTests
{
    private const int MinPuts = 200;

    private int _puts;

    [Fact]
    public async Task A_damaged_newest_snapshot_loses_nothing()
    {
        await using var cluster = await StoppedAsync();
        string newest = Files(cluster)[^1];
        byte[] bytes = await File.ReadAllBytesAsync(newest);
        bytes[bytes.Length / 2] ^= 1;
        await File.WriteAllBytesAsync(newest, bytes);
        await HasEverythingAsync(cluster);
    }

    [Fact]
    public async Task A_snapshot_without_a_mark_in_the_log_is_ignored()
    {
        await using var cluster = await StoppedAsync();
        string newest = Files(cluster)[^1];
        File.Copy(newest, Path.Combine(Path.GetDirectoryName(newest)!, $"{_puts * 10:x16}.snap"));
        await HasEverythingAsync(cluster);
    }

    [Fact]
    public async Task A_missing_newest_snapshot_loses_nothing()
    {
        await using var cluster = await StoppedAsync();
        File.Delete(Files(cluster)[^1]);
        await HasEverythingAsync(cluster);
    }

    [Fact]
    public async Task The_only_voter_becomes_leader_at_once()
    {
        await using var cluster = await StoppedAsync();
        await HasEverythingAsync(cluster);
        LeaderChange won = cluster.Hosts[1].LeaderChanges[0];
        Assert.Equal((1ul, "elected as the only voter"), (won.Leader, won.Reason));
    }

    [Fact]
    public async Task A_new_only_voter_becomes_leader_without_a_tick()
    {
        await using var cluster = new TestCluster(1) { TickInterval = TimeSpan.FromHours(1) };
        await cluster.StartAllAsync();
        await TestCluster.EventuallyAsync(() => cluster.Hosts[1].LeaderChanges.Any(change => change.Leader == 1));
    }

    private async Task<TestCluster> StoppedAsync()
    {
        var cluster = new TestCluster(1, snapshotCount: 30);
        await cluster.StartAllAsync();
        // Only a put starts a snapshot, and not while the one before it is still being written.
        while (_puts < MinPuts || Files(cluster).Length < 2) await TestCluster.PutAsync(cluster.Hosts[1], $"v{_puts++}");
        await cluster.StopAsync(1);
        return cluster;
    }

    private async Task HasEverythingAsync(TestCluster cluster)
    {
        await cluster.StartAllAsync();
        await cluster.Hosts[1].ReadIndexAsync(CancellationToken.None);
        Assert.Equal(Enumerable.Range(0, _puts).Select(i => $"v{i}"), cluster.Machines[1].Items);
        Assert.Equal(1, cluster.Machines[1].Restores);
    }

    private static string[] Files(TestCluster cluster) =>
        [.. Directory.GetFiles(Path.Combine(cluster.FolderOf(1), "member", "snap"), "*.snap").Order(StringComparer.Ordinal)];
}
