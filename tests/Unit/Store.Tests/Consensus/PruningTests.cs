using MiniKube.ControlPlane.Store.Consensus;
using MiniKube.ControlPlane.Store.Snapshots;
using MiniKube.Raft.V1;

namespace MiniKube.Store.Tests.Consensus;

/// <summary>A snapshot file without a mark in the log is useless for a restart, so it must not replace one that has a mark.</summary>
public sealed class PruningTests : IAsyncLifetime
{
    private readonly TestCluster _cluster = new(1, snapshotCount: 100);
    private readonly List<string> _values = [];

    private ConsensusHost Host => _cluster.Hosts[1];

    private string Folder => Path.Combine(_cluster.FolderOf(1), "member", "snap");

    /// <summary>Leaves a marked snapshot, no log before it, and a newer file without a mark.</summary>
    public async ValueTask InitializeAsync()
    {
        await _cluster.StartAllAsync();
        await PutAsync(60);
        await Host.FreeSpaceAsync(default);
        await PutAsync(20);
        var header = new SnapshotHeader { Point = new() { Index = Host.AppliedIndex, Term = Host.Leader.Term } };
        await using ISnapshotSource state = _cluster.Machines[1].CaptureSnapshot();
        await new SnapshotStore(Folder).SaveAsync(header, target => state.WriteToAsync(target, default), default);
    }

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_defragmentation_whose_snapshot_fails_keeps_the_marked_one(bool isDiskFull)
    {
        _cluster.Machines[1].SnapshotFailure =
            isDiskFull ? new IOException("No space left on device") : new InvalidDataException("a value is missing");
        await Host.FreeSpaceAsync(default);
        await _cluster.StopAsync(1);
        await AssertCompleteAsync();
    }

    [Fact]
    public async Task A_new_snapshot_keeps_the_marked_one()
    {
        ulong unmarked = Host.AppliedIndex;
        await PutAsync(90);
        await TestCluster.EventuallyAsync(() => string.CompareOrdinal(Newest(), Path.Combine(Folder, $"{unmarked:x16}.snap")) > 0);
        await _cluster.StopAsync(1);
        File.Delete(Newest());
        await AssertCompleteAsync();
    }

    [Fact]
    public async Task A_defragmentation_leaves_one_file()
    {
        await PutAsync(1);
        await Host.FreeSpaceAsync(default);
        await _cluster.StopAsync(1);
        Assert.Single(Directory.GetFiles(Folder));
        await AssertCompleteAsync();
    }

    private string Newest() => Directory.GetFiles(Folder, "*.snap").Max(StringComparer.Ordinal)!;

    private async Task PutAsync(int count)
    {
        for (int i = 0; i < count; i++)
        {
            _values.Add($"{_values.Count}".PadRight(4000));
            await TestCluster.PutAsync(Host, _values[^1]);
        }
    }

    private async Task AssertCompleteAsync()
    {
        await _cluster.StartAllAsync();
        await Host.ReadIndexAsync(default);
        Assert.Equal(_values, _cluster.Machines[1].Items);
    }
}
