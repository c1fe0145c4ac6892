using Etcdserverpb;
using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.Store.Auth;
using MiniKube.ControlPlane.Store.Consensus;
using MiniKube.ControlPlane.Store.State;
using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.ControlPlane.Store.Space;

/// <summary>
/// Monitors the quota and the disk of one member, and warns at 70% and 95% of the quota. When the disk is full while a majority of the
/// store has room, the member only gives up leadership. Otherwise it releases the reserve, raises the NOSPACE alarm for the whole cluster
/// (which ends writes, but not reads, deletes and compaction), and frees garbage among the values and, as soon as there is room for a
/// snapshot, the log before it. When there is space again, it restores the reserve. If configured, a member clears its own alarm when it
/// has room, and the leader clears the alarms of all others when a majority has room.
/// </summary>
internal sealed class SpaceGuard
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(2);

    private readonly IConsensus _consensus;
    private readonly StoreStateMachine _state;
    private readonly Func<SpaceReading> _read;
    private readonly IDiskReserve _reserve;
    private readonly bool _autoDisarm;
    private readonly ILogger _log;
    private volatile SpaceState _current = SpaceState.Ample;
    private Task _freeing = Task.CompletedTask;
    private Task _shrinking = Task.CompletedTask;
    private ulong _shrunkAt;

    /// <param name="read">Measures the space; must be fast.</param>
    /// <param name="autoDisarm">Clear the alarm when there is space again, without waiting for the operator.</param>
    public SpaceGuard(
        IConsensus consensus, StoreStateMachine state, Func<SpaceReading> read, IDiskReserve reserve, bool autoDisarm,
        MetricRegistry metrics, ILogger log)
    {
        (_consensus, _state, _read, _reserve, _autoDisarm, _log) = (consensus, state, read, reserve, autoDisarm, log);
        metrics.Observe("mk_store_space_used_ratio", "Part of the quota that keys and values take.", () => _read().Ratio);
        metrics.Observe("mk_store_space_level", "0 below 70% of the quota, 1 from 70%, 2 from 95%.", () => (int)_read().Level);
        metrics.Observe("mk_store_disk_free_bytes", "Bytes free where the data is.", () => _read().DiskFree);
        metrics.Observe("mk_store_disk_full", "Whether the disk counts as full.", () => _current.DiskShortage is null ? 0 : 1);
    }

    /// <summary>The result of the last check.</summary>
    public SpaceState State => _current;

    /// <summary>Whether this member's disk is full, and the others cannot do without it.</summary>
    public bool StopsWrites => _current.DiskShortage is not null && Disks?.HasMajorityWithRoom != true;

    private IDiskReports? Disks => _consensus as IDiskReports;

    /// <summary>Creates the guard of a member.</summary>
    public static SpaceGuard For(StoreOptions options, long quota, StoreParts parts, ILogger log)
    {
        Directory.CreateDirectory(Path.Combine(options.DataFolder, "member"));
        var reserve = DiskReserve.For(options.DataFolder, options.UnsafeNoFsync ? 0 : options.DiskReserveBytes);
        var disk = new DriveInfo(Path.GetFullPath(options.DataFolder));
        parts.Metrics.Observe("mk_store_disk_size_bytes", "Size of the disk where the data is, without blocks that are reserved for root.",
            () => disk.TotalSize - disk.TotalFreeSpace + disk.AvailableFreeSpace);
        SpaceReading Read() =>
            new(parts.State.View.Size, quota, disk.AvailableFreeSpace, reserve.Bytes, (parts.Consensus as ILogSpace)?.SpaceShortage);
        return new SpaceGuard(parts.Consensus, parts.State, Read, reserve, options.NospaceAutoDisarm, parts.Metrics, log);
    }

    public async Task RunAsync(TimeProvider time, CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(CheckInterval, time);
        do
        {
            try
            {
                await CheckAsync(cancellationToken);
            }
            catch (ConsensusException e)
            {
                SpaceLog.AlarmFailed(_log, e);
            }
        }
        while (await timer.WaitForNextTickAsync(cancellationToken));
    }

    /// <summary>Measures again, so that writes are not refused because of an old measurement after the alarm was disarmed.</summary>
    public async Task<bool> IsSpaceShortAsync(CancellationToken cancellationToken)
    {
        var reading = await MeasureAsync(cancellationToken);
        Note(reading);
        return StopsWrites;
    }

    /// <summary>Measures the space and acts on the result.</summary>
    internal async Task CheckAsync(CancellationToken cancellationToken)
    {
        var wasRaised = OwnAlarm(); // first: an alarm that is disarmed from here on is not raised again for what is measured now
        Disks?.HasAlarm = wasRaised;
        var reading = wasRaised ? _read() : await MeasureAsync(cancellationToken);
        Note(reading);
        if (reading.DiskShortage is { } shortage) await HandleShortageAsync(shortage, wasRaised, cancellationToken);
        else if (reading.DiskFree >= (reading.LowWater * 2) + _reserve.Bytes && _reserve.IsMissing && _reserve.TryHold())
            SpaceLog.ReserveHeld(_log, _reserve.Bytes);
        if (OwnAlarm() && (!reading.IsDiskSettled || _reserve.IsMissing))
        {
            FreeValues();
            Shrink(reading, cancellationToken);
        }

        if (!_autoDisarm) return;
        if (OwnAlarm() && HasRoom(reading) && reading.IsQuotaSettled) await ClearAsync(cancellationToken);
        if (!_consensus.Leader.IsLeader) return;
        foreach (var member in await FindNeedlessAlarmsAsync(reading, cancellationToken))
            await AlarmAsync(member, AlarmRequest.Types.AlarmAction.Deactivate, cancellationToken);
    }

    /// <summary>
    /// A member that has raised the alarm has room only when it holds its reserve again, because releasing the reserve does not fix a full
    /// disk. It tells the others the same, so each alarm is cleared either by its member or by the leader.
    /// </summary>
    private bool HasRoom(SpaceReading reading) => reading.DiskShortage is null && !(OwnAlarm() && _reserve.IsMissing);

    private void Note(SpaceReading reading)
    {
        var before = _current;
        var note = reading.DiskShortage ?? (reading.Level == SpaceLevel.Ample ? null : $"{reading.Ratio * 100:0}% of the quota is used");
        _current = new SpaceState(reading.Level, reading.DiskShortage, note);
        Disks?.IsDiskFull = !HasRoom(reading);
        if (before.DiskShortage is null && reading.DiskShortage is { } shortage) SpaceLog.DiskFull(_log, shortage);
        if (reading.Level > before.Level) SpaceLog.Filling(_log, reading.Ratio * 100, reading.Used, reading.Quota);
        else if (reading.Level < before.Level) SpaceLog.Emptying(_log, reading.Ratio * 100, reading.Used, reading.Quota);
        if (before.DiskShortage is not null && reading.DiskShortage is null) SpaceLog.DiskHasSpace(_log, reading.DiskFree);
    }

    /// <summary>The log's last attempt to grow may be a second old, so it tries again.</summary>
    private async Task<SpaceReading> MeasureAsync(CancellationToken cancellationToken)
    {
        var reading = _read();
        if (reading.LogShortage is null || _consensus is not ILogSpace log) return reading;
        await log.RetrySegmentAsync(cancellationToken);
        return _read();
    }

    private async Task HandleShortageAsync(string shortage, bool wasRaised, CancellationToken cancellationToken)
    {
        if (_consensus.Leader.IsLearner) return; // no majority needs it
        if (Disks is { } disks)
        {
            await disks.AskOthersAsync(cancellationToken);
            if (disks.HasMajorityWithRoom)
            {
                // The reserve is kept for the moment when a second disk fills up. Whatever fills this one would take it at once.
                await disks.StepAsideAsync(cancellationToken);
                return;
            }
        }

        if (_reserve.Release()) SpaceLog.ReserveReleased(_log, shortage, _reserve.Bytes);
        if (!wasRaised) await AlarmAsync(_consensus.MemberId, AlarmRequest.Types.AlarmAction.Activate, cancellationToken);
    }

    /// <summary>On a small disk it helps to compact value files even if they contain little garbage.</summary>
    private void FreeValues()
    {
        if (!_freeing.IsCompleted) return;
        if (_freeing.Exception is { } failure) SpaceLog.FreeingFailed(_log, failure);
        _freeing = _state.FreeSpaceAsync();
    }

    /// <summary>
    /// Takes a snapshot, which allows deleting the log before it, if there is room for one. Only once: while writes are refused, there is
    /// nothing new for another one.
    /// </summary>
    private void Shrink(SpaceReading reading, CancellationToken cancellationToken)
    {
        if (!_shrinking.IsCompleted || reading.Used >= reading.DiskFree / 2 || _consensus.AppliedIndex == _shrunkAt
            || _consensus is not ILogSpace log) return;
        if (_shrinking.Exception is { } failure) SpaceLog.FreeingFailed(_log, failure);
        _shrinking = ShrinkAsync(log, cancellationToken);
    }

    private async Task ShrinkAsync(ILogSpace log, CancellationToken cancellationToken)
    {
        var applied = _consensus.AppliedIndex;
        await log.FreeSpaceAsync(cancellationToken);
        if (log.SpaceShortage is null) _shrunkAt = applied; // otherwise it may have been unable to leave its present segment
    }

    private async Task ClearAsync(CancellationToken cancellationToken)
    {
        await AlarmAsync(_consensus.MemberId, AlarmRequest.Types.AlarmAction.Deactivate, cancellationToken);
        SpaceLog.AlarmCleared(_log);
    }

    private async Task AlarmAsync(ulong member, AlarmRequest.Types.AlarmAction action, CancellationToken cancellationToken)
    {
        var request = new AlarmRequest { Action = action, MemberID = member, Alarm = AlarmType.Nospace };
        await _consensus.ProposeAsync(StoreCommand.Encode(request, Caller.Store), cancellationToken);
    }

    /// <summary>Finds the members whose alarms can end although those members cannot end them: they do not vote, or they are full or down
    /// while a majority has room. The others raise their own alarms if they are short of space.</summary>
    private async Task<IEnumerable<ulong>> FindNeedlessAlarmsAsync(SpaceReading reading, CancellationToken cancellationToken)
    {
        var raisers = _state.Alarms.All.Where(a => a.Alarm == AlarmType.Nospace).Select(a => a.MemberID).ToList();
        var withoutVote = raisers.FindAll(id => _consensus.Members.Find(id) is not { IsLearner: false });
        if (raisers.Count == withoutVote.Count || !reading.IsQuotaSettled || Disks is not { } disks) return withoutVote;

        await disks.AskOthersAsync(cancellationToken);
        ulong[] withoutRoom = HasRoom(reading) ? [.. disks.WithoutRoom] : [.. disks.WithoutRoom, _consensus.MemberId];
        var voters = _consensus.Members.Members.Count(member => !member.IsLearner);
        var hasMajority = voters - withoutRoom.Length > voters / 2;
        return hasMajority ? withoutVote.Concat(raisers.Intersect(withoutRoom)) : withoutVote;
    }

    private bool OwnAlarm() => _state.Alarms.All.Any(a => a.MemberID == _consensus.MemberId && a.Alarm == AlarmType.Nospace);
}
