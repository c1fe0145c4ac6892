using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.Store.Consensus;
using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.ControlPlane.Store.Backups;

/// <summary>How often backups are taken, and how long they are kept.</summary>
internal sealed record BackupSchedule(TimeSpan Interval, BackupRetention Retention);

/// <summary>
/// Runs on the leader: takes a backup when the newest one in the folder is older than the interval, has it verified by a restore drill, and
/// deletes old ones. It relies on the contents of the folder only, so that a new leader continues where the old one stopped.
/// </summary>
internal sealed class BackupLoop
{
    private static readonly TimeSpan AbandonedAfter = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan RetryAfter = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan LongestInterval = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan ShortestInterval = TimeSpan.FromSeconds(1);

    private readonly IConsensus _consensus;
    private readonly BackupTaker _taker;
    private readonly BackupCatalog _catalog;
    private readonly BackupSchedule _schedule;
    private readonly Func<string, CancellationToken, Task<BackupRecord>> _drill;
    private readonly TimeProvider _time;
    private readonly ILogger _log;
    private readonly MetricValue _failures;
    private readonly MetricValue _lastTaken;
    private readonly MetricValue _lastProven;

    /// <summary>The timestamp of the last failure. The next attempt waits, because each one fills a nearly full disk again.</summary>
    private long? _failedAt;

    /// <param name="drill">Restores a backup, stores the result in its record and returns that.</param>
    public BackupLoop(
        IConsensus consensus, BackupTaker taker, BackupCatalog catalog, BackupSchedule schedule,
        Func<string, CancellationToken, Task<BackupRecord>> drill, MetricRegistry metrics, TimeProvider time, ILogger log)
    {
        (_consensus, _taker, _catalog, _schedule, _drill, _time, _log) = (consensus, taker, catalog, schedule, drill, time, log);
        _failures = metrics.Counter("mk_store_backup_failures_total", "Backups or restore drills that failed.").With();
        _lastTaken = metrics.Gauge("mk_store_backup_last_taken_timestamp_seconds", "When this member took its last backup.").With();
        _lastProven = metrics.Gauge(
            "mk_store_backup_last_proven_timestamp_seconds",
            "When a drill last restored a backup and found everything, as this member saw it while it was the leader.").With();
    }

    /// <summary>The loop for the options of a member; null if they specify no backup folder.</summary>
    public static BackupLoop? For(StoreOptions options, StoreParts parts, ILogger log, TimeProvider time)
    {
        if (options.BackupDir.Length == 0) return null;
        var catalog = new BackupCatalog(options.BackupDir);
        var taker = new BackupTaker(parts.Consensus, parts.State, catalog, time);
        var schedule = new BackupSchedule(options.BackupInterval, BackupRetention.Parse(options.BackupRetention)!);
        var drill = new DrillProcess(Environment.ProcessPath!, options.BackupDir, catalog);
        return new BackupLoop(
            parts.Consensus, taker, catalog, schedule,
            (file, cancellationToken) => options.BackupDrill
                ? drill.RunAsync(file, cancellationToken)
                : Task.FromResult(catalog.Read(file)), parts.Metrics, time, log);
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var pause = TimeSpan.FromTicks(Math.Clamp(_schedule.Interval.Ticks / 4, ShortestInterval.Ticks, LongestInterval.Ticks));
        using var timer = new PeriodicTimer(pause, _time);
        while (await timer.WaitForNextTickAsync(cancellationToken)) await CheckAsync(cancellationToken);
    }

    /// <summary>Does whatever is due.</summary>
    internal async Task CheckAsync(CancellationToken cancellationToken)
    {
        if (!_consensus.Leader.IsLeader || IsWaitingToRetry()) return;
        try
        {
            var backups = _catalog.List();
            // The drill may have been run by hand, by another leader, or before a restart.
            _lastProven.Set(backups.Where(b => b.Failure is null).Max(b => b.ProvenAt)?.ToUnixTimeSeconds() ?? 0);
            if (Scheduled(backups) is [{ } newest, ..] && _time.GetUtcNow() - newest.TakenAt < _schedule.Interval) return;
            DeleteOld(); // also before the backup, because it may need the space, and the last attempt may have failed
            var taken = await _taker.TakeAsync(cancellationToken);
            _lastTaken.Set(taken.TakenAt.ToUnixTimeSeconds());
            BackupLog.Taken(_log, taken.File, taken.Revision, taken.Keys, taken.Size);
            await DrillAsync(taken, cancellationToken);
            DeleteOld();
        }
        catch (Exception e) when (e is not OperationCanceledException || !cancellationToken.IsCancellationRequested)
        {
            // No failure of a backup is a reason to stop the member.
            _failures.Increment();
            BackupLog.Failed(_log, e);
            _failedAt = _time.GetTimestamp();
        }
    }

    private bool IsWaitingToRetry() =>
        _failedAt is { } at && _time.GetElapsedTime(at) < (_schedule.Interval < RetryAfter ? _schedule.Interval : RetryAfter);

    /// <summary>Leaves out backups that were saved by hand, and those that a wrong clock has dated in the future.</summary>
    private List<BackupRecord> Scheduled(IEnumerable<BackupRecord> backups) =>
        [.. backups.Where(b => BackupCatalog.IsScheduled(b.File) && b.TakenAt - _time.GetUtcNow() < _schedule.Interval)];

    private void DeleteOld()
    {
        foreach (var part in _catalog.ListUnfinished(_time.GetUtcNow() - AbandonedAfter)) TryRemove(part);
        foreach (var old in _schedule.Retention.ToDelete(Scheduled(_catalog.List()), _time.GetUtcNow()))
        {
            if (TryRemove(old.File)) BackupLog.Removed(_log, old.File);
        }
    }

    /// <summary>A file that cannot be deleted must not prevent new backups.</summary>
    private bool TryRemove(string file)
    {
        try
        {
            _catalog.Remove(file);
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            BackupLog.NotRemoved(_log, file, e.Message);
            return false;
        }
    }

    private async Task DrillAsync(BackupRecord taken, CancellationToken cancellationToken)
    {
        var drilled = await _drill(taken.File, cancellationToken);
        if (drilled.Failure is { } failure)
        {
            _failures.Increment();
            BackupLog.Disproven(_log, taken.File, failure);
            return;
        }

        if (drilled.ProvenAt is not { } at) return;
        _lastProven.Set(at.ToUnixTimeSeconds());
        BackupLog.Proven(_log, taken.File);
    }
}
