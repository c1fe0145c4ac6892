using Etcdserverpb;
using Grpc.Core;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.ControlPlane.Store.Leases;
using MiniKube.ControlPlane.Store.Mvcc;
using MiniKube.ControlPlane.Store.Services;
using MiniKube.ControlPlane.Store.Space;
using MiniKube.ControlPlane.Store.State;
using MiniKube.ControlPlane.Store.Watch;
using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.Store.Tests.Space;

/// <summary>When a member raises and clears the NOSPACE alarm, and releases its reserved space.</summary>
public sealed class SpaceGuardTests : IDisposable
{
    private const long Water = 100_000;

    private readonly string _folder = Directory.CreateTempSubdirectory("mk-space-").FullName;
    private readonly StoreStateMachine _state = new(new MemoryValueTier(), new WatchHub(), new LeaseClock(TimeProvider.System));
    private readonly LocalConsensus _consensus;
    private readonly DiskReserve _reserve;
    private Func<SpaceReading>? _measure;
    private SpaceReading _reading = new(0, 1000, 10 * Water, Water, null);

    public SpaceGuardTests()
    {
        _consensus = new LocalConsensus(_state);
        _reserve = new DiskReserve(Path.Combine(_folder, "reserve"), Water);
    }

    public void Dispose()
    {
        _state.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    [Theory]
    [InlineData(0, 1000, 0)]
    [InlineData(699, 1000, 0)]
    [InlineData(700, 1000, 1)]
    [InlineData(949, 1000, 1)]
    [InlineData(950, 1000, 2)]
    [InlineData(5000, 1000, 2)]
    [InlineData(5000, 0, 0)]
    public void Levels_are_at_70_and_95_percent(long used, long quota, int level) =>
        Assert.Equal((SpaceLevel)level, new SpaceReading(used, quota, Water, Water, null).Level);

    [Fact]
    public void A_reserve_of_no_bytes_is_never_missing() => Assert.False(new DiskReserve(Path.Combine(_folder, "none"), 0).IsMissing);

    [Fact]
    public async Task A_space_level_is_reported_without_an_alarm()
    {
        var guard = Guard(autoDisarm: true);
        _reading = _reading with { Used = 720 };
        await guard.CheckAsync(default);
        Assert.Equal(("72% of the quota is used", (string?)null), (guard.State.Note, guard.State.DiskShortage));
        Assert.Empty(_state.Alarms.All);
    }

    [Fact]
    public async Task A_full_disk_frees_the_reserve_and_raises_the_alarm()
    {
        var guard = Guard(autoDisarm: true);
        await guard.CheckAsync(default);
        Assert.True(_reserve.IsHeld);
        _reading = _reading with { DiskFree = Water - 1 };
        await guard.CheckAsync(default);
        Assert.False(_reserve.IsHeld);
        Assert.True(_state.Alarms.IsRaised(AlarmType.Nospace));
        Assert.NotNull(guard.State.DiskShortage);
    }

    [Fact]
    public async Task A_log_that_cannot_grow_means_a_full_disk()
    {
        var guard = Guard(autoDisarm: true);
        _reading = _reading with { LogShortage = "no segment" };
        await guard.CheckAsync(default);
        Assert.True(_state.Alarms.IsRaised(AlarmType.Nospace));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_alarm_is_cleared_automatically_only_if_configured(bool autoDisarm)
    {
        var guard = Guard(autoDisarm);
        _reading = _reading with { DiskFree = 0 };
        await guard.CheckAsync(default);
        _reading = _reading with { DiskFree = Water + 1 };
        await guard.CheckAsync(default);
        Assert.True(_state.Alarms.IsRaised(AlarmType.Nospace));
        _reading = _reading with { DiskFree = 4 * Water };
        await guard.CheckAsync(default);
        Assert.Equal(!autoDisarm, _state.Alarms.IsRaised(AlarmType.Nospace));
        Assert.True(_reserve.IsHeld);
        Assert.Null(guard.State.DiskShortage);
    }

    [Fact]
    public async Task The_quota_alarm_is_cleared_well_below_the_quota()
    {
        var guard = Guard(autoDisarm: true);
        await guard.CheckAsync(default);
        var alarm = new AlarmRequest
        {
            Action = AlarmRequest.Types.AlarmAction.Activate,
            MemberID = _consensus.MemberId,
            Alarm = AlarmType.Nospace,
        };
        await _consensus.ProposeAsync(StoreCommand.Encode(alarm), default);
        _reading = _reading with { Used = 940 };
        await guard.CheckAsync(default);
        Assert.True(_state.Alarms.IsRaised(AlarmType.Nospace));
        _reading = _reading with { Used = 800 };
        await guard.CheckAsync(default);
        Assert.False(_state.Alarms.IsRaised(AlarmType.Nospace));
    }

    [Fact]
    public async Task The_quota_alarm_is_cleared_on_a_disk_with_little_room()
    {
        var guard = Guard(autoDisarm: true);
        await guard.CheckAsync(default);
        var alarm = new AlarmRequest
        {
            Action = AlarmRequest.Types.AlarmAction.Activate,
            MemberID = _consensus.MemberId,
            Alarm = AlarmType.Nospace,
        };
        await _consensus.ProposeAsync(StoreCommand.Encode(alarm), default);
        _reading = _reading with { DiskFree = Water + 1 };

        await guard.CheckAsync(default);

        Assert.Empty(_state.Alarms.All);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_alarm_of_a_removed_member_is_cleared_only_if_configured(bool autoDisarm)
    {
        var guard = Guard(autoDisarm);
        await guard.CheckAsync(default);
        var alarm = new AlarmRequest { Action = AlarmRequest.Types.AlarmAction.Activate, MemberID = 0xDEAD, Alarm = AlarmType.Nospace };
        await _consensus.ProposeAsync(StoreCommand.Encode(alarm), default);
        await guard.CheckAsync(default);
        Assert.Equal(!autoDisarm, _state.Alarms.IsRaised(AlarmType.Nospace));
    }

    [Fact]
    public async Task An_alarm_disarmed_during_a_check_is_not_raised_because_of_that_check()
    {
        var guard = Guard(autoDisarm: false);
        _reading = _reading with { DiskFree = 0 };
        await guard.CheckAsync(default);
        _measure = () =>
        {
            var before = _reading;
            _reading = _reading with { DiskFree = 4 * Water };
            Disarm();
            return before;
        };
        await guard.CheckAsync(default);
        Assert.Empty(_state.Alarms.All);
        _measure = null;
        await guard.CheckAsync(default);
        Assert.Empty(_state.Alarms.All);
    }

    [Fact]
    public async Task Writes_after_disarming_depend_on_the_current_space()
    {
        var guard = Guard(autoDisarm: false);
        var node = new StoreNode(_consensus, _state, new StoreLimits(1000, 10, 0, 1), NullLogger.Instance) { Space = guard };
        _reading = _reading with { DiskFree = 0 };
        await guard.CheckAsync(default);
        _reading = _reading with { DiskFree = 4 * Water };
        await Assert.ThrowsAsync<RpcException>(async () => await node.RequireSpaceAsync(new PutRequest()));
        Disarm();
        await node.RequireSpaceAsync(new PutRequest());
        _reading = _reading with { DiskFree = 0 };
        await guard.CheckAsync(default);
        Disarm();
        await Assert.ThrowsAsync<RpcException>(async () => await node.RequireSpaceAsync(new PutRequest()));
    }

    private void Disarm() =>
        _state.Alarms.Apply(
            new AlarmRequest
            {
                Action = AlarmRequest.Types.AlarmAction.Deactivate,
                MemberID = _consensus.MemberId,
                Alarm = AlarmType.Nospace,
            });

    private SpaceGuard Guard(bool autoDisarm) =>
        new(_consensus, _state, () => _measure?.Invoke() ?? _reading, _reserve, autoDisarm, new MetricRegistry(), NullLogger.Instance);
}
