using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using MiniKube.ControlPlane.Store.Backups;
using MiniKube.ControlPlane.Store.Consensus;
using MiniKube.ControlPlane.Store.Leases;
using MiniKube.ControlPlane.Store.Mvcc;
using MiniKube.ControlPlane.Store.State;
using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.Store.Tests.Backups;

/// <summary>Hourly backups, of which two are kept, when something goes wrong.</summary>
public sealed class BackupLoopTests : IDisposable
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    private readonly string _folder = Directory.CreateTempSubdirectory("mk-backups-").FullName;
    private readonly FakeTimeProvider _time = new();
    private readonly StoreStateMachine _state;
    private readonly LocalConsensus _consensus;
    private readonly BackupCatalog _catalog;
    private readonly BackupLoop _loop;
    private Exception? _drillFailure;

    public BackupLoopTests()
    {
        _state = new StoreStateMachine(new MemoryValueTier(), listener: null, new LeaseClock(_time));
        _consensus = new LocalConsensus(_state);
        _catalog = new BackupCatalog(_folder);
        _loop = new BackupLoop(
            _consensus, new BackupTaker(_consensus, _state, _catalog, _time), _catalog,
            new BackupSchedule(Hour, new BackupRetention(2, null)),
            (file, _) => _drillFailure is null ? Task.FromResult(_catalog.Read(file)) : throw _drillFailure,
            new MetricRegistry(), _time, NullLogger.Instance);
    }

    public void Dispose()
    {
        _state.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    [Fact]
    public async Task Backups_do_not_pile_up_while_drills_end_without_a_result()
    {
        _drillFailure = new InvalidDataException("the restore drill exited with code 137");
        await RunAsync(hours: 6);
        Assert.Equal(3, _catalog.List().Count);
    }

    [Fact]
    public async Task Old_backups_are_deleted_although_no_new_one_can_be_taken()
    {
        for (var age = 1; age <= 4; age++) Add(BackupCatalog.NameFor(_time.GetUtcNow() - (age * Hour), 1, 0xC1), -age * Hour);
        _consensus.Failing = ConsensusFailure.Timeout;
        await _loop.CheckAsync(default);
        Assert.Equal(2, _catalog.List().Count);
    }

    [Fact]
    public async Task A_failed_backup_is_repeated_after_a_pause()
    {
        _consensus.Failing = ConsensusFailure.Timeout;
        await _loop.CheckAsync(default);
        _consensus.Failing = null;
        _time.Advance(TimeSpan.FromMinutes(4));
        await _loop.CheckAsync(default);
        Assert.Empty(_catalog.List());
        _time.Advance(TimeSpan.FromMinutes(1));
        await _loop.CheckAsync(default);
        Assert.Single(_catalog.List());
    }

    [Fact]
    public async Task A_drill_that_cannot_be_started_does_not_end_the_loop()
    {
        _drillFailure = new System.ComponentModel.Win32Exception("Resource temporarily unavailable");
        await RunAsync(hours: 2);
        Assert.Equal(2, _catalog.List().Count);
    }

    [Fact]
    public async Task A_backup_that_was_saved_by_hand_is_kept()
    {
        var mine = Add("before-upgrade.db", -Hour);
        await RunAsync(hours: 4);
        Assert.True(File.Exists(mine));
        Assert.Equal(3, _catalog.List().Count);
    }

    [Fact]
    public async Task A_backup_from_the_future_neither_stops_nor_replaces_new_ones()
    {
        Add(BackupCatalog.NameFor(_time.GetUtcNow() + (100 * Hour), 1, _consensus.ClusterId), 100 * Hour);
        await RunAsync(hours: 4);
        Assert.Equal(2, _catalog.List().Count(b => b.TakenAt < _time.GetUtcNow()));
    }

    [Fact]
    public async Task An_interrupted_backup_is_deleted_unless_it_may_still_be_written()
    {
        var (abandoned, current) = (Add(Part(1), -Hour), Add(Part(2), TimeSpan.Zero));
        await _loop.CheckAsync(default);
        Assert.Equal((false, true), (File.Exists(abandoned), File.Exists(current)));
    }

    [Fact]
    public async Task A_file_that_cannot_be_deleted_stops_neither_backups_nor_other_deletions()
    {
        // Permissions do not stop root, but a folder in the place of the record does.
        Directory.CreateDirectory(Add(Part(1), -Hour) + ".json");
        for (var age = 1; age <= 4; age++) Add(BackupCatalog.NameFor(_time.GetUtcNow() - (age * Hour), 1, 0xC1), -age * Hour);
        await _loop.CheckAsync(default);
        Assert.Equal([_time.GetUtcNow(), _time.GetUtcNow() - Hour], _catalog.List().Select(b => b.TakenAt));
    }

    [Fact]
    public async Task A_drill_that_is_killed_leaves_no_temporary_files()
    {
        var program = Path.Combine(_folder, "drill");
        await File.WriteAllTextAsync(program, "#!/bin/sh\nmktemp >\"$0.made\"\nkill -9 $$\n");
        File.SetUnixFileMode(program, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        Add("a.db", TimeSpan.Zero);
        await Assert.ThrowsAsync<InvalidDataException>(() => new DrillProcess(program, _folder, _catalog).RunAsync("a.db", default));
        Assert.False(File.Exists(Assert.Single(await File.ReadAllLinesAsync(program + ".made"))));
    }

    [Fact]
    public async Task Only_backups_that_are_proven_to_be_its_own_are_deleted()
    {
        const string OldName = "store-19990101T000000Z-r";
        var (other, twin) = (BackupCatalog.NameFor(_time.Start, 1, 0xC2), BackupCatalog.NameFor(_time.Start, 2, _consensus.ClusterId));
        string[] kept = [Add(other, TimeSpan.Zero), Add(other + ".part", -Hour), Add(twin, -Hour), Add(OldName + "1.db", -Hour)];
        var ownOfOldRelease = Add(OldName + "2.db", -Hour);
        var record = _catalog.Read(twin);
        await _catalog.PutAsync(record with { RestoredAt = _time.Start - (2 * Hour) }, default);
        await _catalog.PutAsync(record with { File = OldName + "2.db" }, default);

        await RunAsync(hours: 4);

        Assert.All(kept, file => Assert.True(File.Exists(file), file));
        Assert.False(File.Exists(ownOfOldRelease));
    }

    [Fact]
    public async Task A_recent_backup_of_another_cluster_delays_no_backup()
    {
        Add(BackupCatalog.NameFor(_time.Start, 1, 0xC2), TimeSpan.Zero);
        await _loop.CheckAsync(default);
        Assert.Equal([0xC1ul, 0xC2ul], _catalog.List().Select(b => b.ClusterId).Order());
    }

    private string Part(long revision) => BackupCatalog.NameFor(_time.Start, revision, _consensus.ClusterId) + ".part";

    private async Task RunAsync(int hours)
    {
        for (var check = 0; check < hours * 4; check++)
        {
            await _loop.CheckAsync(default);
            _time.Advance(Hour / 4);
        }
    }

    /// <summary>Creates a file whose time is relative to now.</summary>
    private string Add(string file, TimeSpan when)
    {
        var path = _catalog.PathOf(file);
        File.WriteAllText(path, "");
        File.SetLastWriteTimeUtc(path, (_time.GetUtcNow() + when).UtcDateTime);
        return path;
    }
}
