using Etcdserverpb;
using Google.Protobuf;
using Microsoft.Extensions.Time.Testing;
using MiniKube.ControlPlane.Store;
using MiniKube.ControlPlane.Store.Backups;
using MiniKube.ControlPlane.Store.Consensus;
using MiniKube.ControlPlane.Store.Leases;
using MiniKube.ControlPlane.Store.Mvcc;
using MiniKube.ControlPlane.Store.Operations.Recovery;
using MiniKube.ControlPlane.Store.State;

namespace MiniKube.Store.Tests.Backups;

/// <summary>The revision, the identity and the ancestry of a restored cluster.</summary>
public sealed class RestoreTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("mk-restore-").FullName;
    private readonly FakeTimeProvider _time = new(new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero));
    private readonly BackupCatalog _catalog;
    private int _restores;

    public RestoreTests() => _catalog = new BackupCatalog(_folder);

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task Restores_continue_above_each_other_whichever_backup_they_take()
    {
        var original = await BackUpAsync();
        var first = await RestoreAsync(original);
        var ofFirst = await SaveAsync("first.db");

        RestoredCluster[] all = [first, await RestoreAsync(ofFirst), await RestoreAsync(original), await RestoreAsync(ofFirst)];

        // Each of these clusters has had a minute, at 20,000 writes a second.
        Assert.All(all.Zip(all.Skip(1)), pair => Assert.True(pair.Second.Revision > pair.First.Revision + (60 * 20_000)));
        Assert.Distinct(all.Select(cluster => cluster.ClusterId));
    }

    [Theory]
    [InlineData(1970)]
    [InlineData(2200)]
    public void A_wrong_clock_still_raises_the_revision(int year) => Assert.Equal(
        500 + RestoredRevision.FixedStep, RestoredRevision.After(500, new DateTimeOffset(year, 1, 1, 0, 0, 0, TimeSpan.Zero)));

    [Fact]
    public async Task A_revision_that_the_store_cannot_hold_is_refused()
    {
        var file = await BackUpAsync();
        var error = await Assert.ThrowsAsync<InvalidOperationException>(() => RestoreAsync(file, new() { BumpRevision = long.MaxValue }));
        Assert.Contains("--bump-revision", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_snapshot_without_a_record_knows_its_cluster_and_its_ancestors()
    {
        var first = await RestoreAsync(await BackUpAsync());
        var second = await RestoreAsync(await SaveAsync("first.db"));
        var restoredAt = _time.GetUtcNow();
        await SaveAsync("second.db");

        var record = (await new RestoreDrill(_catalog, _time).RunAsync("second.db", CancellationToken.None)).Record;

        Assert.Equal((second.ClusterId, restoredAt, null), (record.ClusterId, record.RestoredAt, record.Failure));
        Assert.Equal([first.ClusterId, 0xC1], record.Ancestors);
    }

    [Theory]
    [InlineData(null)]
    [InlineData(7L)]
    public async Task Members_that_were_restored_one_by_one_complete_the_restore_once(long? step)
    {
        var flags = new StoreOptions
        {
            Name = "a",
            InitialAdvertisePeerUrls = ["http://127.0.0.1:1"],
            InitialCluster = "a=http://127.0.0.1:1,b=http://127.0.0.1:2",
        };
        await RestoreAsync(await BackUpAsync(), new RestoreOptions { BumpRevision = step, Store = flags });
        using var member = await OfflineMember.ReadAsync(LastFolder(), CancellationToken.None);
        var consensus = new LocalConsensus(member.State);

        await RestoredMembers.CompleteRestoreAsync(consensus, member.State, _time, CancellationToken.None);
        var late = new MiniKube.Store.V1.RestoreCompletion { RestoredAt = 1, Revision = RestoredRevision.Max };
        await consensus.ProposeAsync(StoreCommand.Encode(late), CancellationToken.None);

        var expected = (2 + step) ?? RestoredRevision.After(0, _time.GetUtcNow());
        Assert.Equal((expected, expected), (member.State.View.Revision, member.State.View.CompactRevision));
        Assert.Equal(_time.GetUtcNow().ToUnixTimeMilliseconds(), member.State.Ancestry.RestoredAt);
    }

    [Fact]
    public async Task A_slow_member_delays_a_drill_and_does_not_fail_it()
    {
        var failures = new Queue<ConsensusFailure>([ConsensusFailure.NoLeader, ConsensusFailure.Timeout, ConsensusFailure.Stopped]);

        var error = await Assert.ThrowsAsync<ConsensusException>(
            () => RestoreDrill.RepeatWhileSlowAsync(() => throw new ConsensusException(failures.Dequeue(), "failed")));

        Assert.Equal(ConsensusFailure.Stopped, error.Failure);
    }

    private string LastFolder() => Path.Combine(_folder, $"data-{_restores}");

    /// <returns>A backup at revision 2.</returns>
    private async Task<string> BackUpAsync()
    {
        using var state = new StoreStateMachine(new MemoryValueTier(), listener: null, new LeaseClock(_time));
        var consensus = new LocalConsensus(state);
        await consensus.ProposeAsync(StoreCommand.Encode(new PutRequest { Key = ByteString.CopyFromUtf8("a") }), CancellationToken.None);
        var record = await new BackupTaker(consensus, state, _catalog, _time).TakeAsync(CancellationToken.None);
        return _catalog.PathOf(record.File);
    }

    private Task<RestoredCluster> RestoreAsync(string file, RestoreOptions? options = null)
    {
        options ??= new RestoreOptions();
        _restores++;
        _time.Advance(TimeSpan.FromMinutes(1));
        var inNewFolder = options with { Store = options.Store with { DataDir = LastFolder() } };
        return SnapshotRestore.RestoreAsync(file, inNewFolder, _time, CancellationToken.None);
    }

    /// <summary>Saves the cluster that was restored last.</summary>
    private async Task<string> SaveAsync(string name)
    {
        using var member = await OfflineMember.ReadAsync(LastFolder(), CancellationToken.None);
        await MemberRecovery.SaveAsync(member, _catalog.PathOf(name), CancellationToken.None);
        return _catalog.PathOf(name);
    }
}
