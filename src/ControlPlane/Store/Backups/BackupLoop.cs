using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.Store.Backups.S3;
using MiniKube.ControlPlane.Store.Consensus;
using MiniKube.ControlPlane.Store.State;
using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.ControlPlane.Store.Backups;

/// <summary>How often backups are taken, and how long they are kept.</summary>
internal sealed record BackupSchedule(TimeSpan Interval, BackupRetention Retention);

/// <summary>
/// Runs on the leader: takes a backup when the newest one in the folder is older than the interval, has it verified by a restore drill,
/// uploads it, and deletes old ones. It relies on the contents of the folder only, so that a new leader continues where the old one
/// stopped. One with a folder of its own therefore begins with a backup, and an unreachable bucket delays none. It ignores the backups of
/// other clusters, including those that this one was restored from.
/// </summary>
internal sealed class BackupLoop
{
    private static readonly TimeSpan AbandonedAfter = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan RetryAfter = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan RetryUploadAfter = TimeSpan.FromMinutes(1);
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
    private readonly MetricValue _uploadFailures;
    private readonly MetricValue _lastUploaded;

    /// <summary>The timestamp of the last failure. The next attempt waits, because each one fills a nearly full disk again.</summary>
    private long? _failedAt;
    private long? _uploadFailedAt;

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
        _uploadFailures = metrics.Counter("mk_store_backup_upload_failures_total", "Uploads of backups that failed.").With();
        _lastUploaded = metrics.Gauge(
            "mk_store_backup_last_uploaded_timestamp_seconds", "When this member last uploaded a backup.").With();
    }

    /// <summary>A file of which each backup gets a copy; empty for none.</summary>
    public string Attachment { get; init; } = "";

    /// <summary>Null if the backups stay in the folder.</summary>
    public BackupUpload? Upload { get; init; }

    /// <summary>The loop for the options of a member; null if they specify no backup folder.</summary>
    public static BackupLoop? For(StoreOptions options, StoreParts parts, ILogger log, TimeProvider time)
    {
        if (options.BackupDir.Length == 0) return null;
        var catalog = new BackupCatalog(options.BackupDir);
        var taker = new BackupTaker(parts.Consensus, parts.State, catalog, time);
        var schedule = new BackupSchedule(options.BackupInterval, BackupRetention.Parse(options.BackupRetention)!);
        var program = OwnProgram(Environment.ProcessPath!, Environment.GetCommandLineArgs()[0]);
        var drill = new DrillProcess(program, options.BackupDir, catalog);
        return new BackupLoop(
            parts.Consensus, taker, catalog, schedule,
            (file, cancellationToken) => options.BackupDrill
                ? drill.RunAsync(file, cancellationToken)
                : Task.FromResult(catalog.Read(file)), parts.Metrics, time, log)
        {
            Attachment = options.BackupAttachment,
            Upload = UploadProcess.For(options, program),
        };
    }

    /// <summary>The command that starts another store. The native executable is one only if it is started by a link of that name.
    /// </summary>
    internal static string OwnProgram(string executable, string startedAs)
    {
        const string name = "mk-store";
        var beside = Path.Join(Path.GetDirectoryName(executable), name);
        return File.Exists(beside) ? beside : Path.GetFileName(startedAs) == name ? startedAs : executable;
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
        if (!_consensus.Leader.IsLeader) return;
        if (!IsWaiting(_failedAt, RetryAfter)) await TakeIfDueAsync(cancellationToken);
        if (Upload is not null && !IsWaiting(_uploadFailedAt, RetryUploadAfter)) await UploadNewestAsync(Upload, cancellationToken);
    }

    private async Task TakeIfDueAsync(CancellationToken cancellationToken)
    {
        try
        {
            var backups = _catalog.List().Where(_taker.Cluster.Owns).ToList();
            // The drill may have been run by hand, by another leader, or before a restart.
            _lastProven.Set(backups.Where(b => b.Failure is null).Max(b => b.ProvenAt)?.ToUnixTimeSeconds() ?? 0);
            if (Scheduled(backups) is [{ } newest, ..] && _time.GetUtcNow() - newest.TakenAt < _schedule.Interval)
            {
                // A power cut can fall between a backup and its attachment.
                if (!File.Exists(Attachment) || File.Exists(_catalog.PathOf(newest.File + BackupCatalog.AttachmentSuffix))) return;
                await AttachAsync(newest, cancellationToken);
                return;
            }

            DeleteOld(); // also before the backup, because it may need the space, and the last attempt may have failed
            var taken = await _taker.TakeAsync(cancellationToken);
            _lastTaken.Set(taken.TakenAt.ToUnixTimeSeconds());
            BackupLog.Taken(_log, taken.File, taken.Revision, taken.Keys, taken.Size);
            await AttachAsync(taken, cancellationToken);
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

    /// <summary>Older backups that have missed their upload are not made up for: the newest one replaces them.</summary>
    private async Task UploadNewestAsync(BackupUpload upload, CancellationToken cancellationToken)
    {
        try
        {
            if (Scheduled(_catalog.List()) is not [{ } newest, ..] || newest.UploadedTo == upload.Url) return;
            await upload.RunAsync(newest.File, cancellationToken);
            _lastUploaded.Set(_time.GetUtcNow().ToUnixTimeSeconds());
            BackupLog.Uploaded(_log, newest.File, upload.Url);
        }
        catch (Exception e) when (e is not OperationCanceledException || !cancellationToken.IsCancellationRequested)
        {
            _failures.Increment();
            _uploadFailures.Increment();
            BackupLog.UploadFailed(_log, upload.Url, e.Message);
            _uploadFailedAt = _time.GetTimestamp();
        }
    }

    /// <summary>A backup without its attachment is still worth keeping.</summary>
    private async Task AttachAsync(BackupRecord taken, CancellationToken cancellationToken)
    {
        if (Attachment.Length == 0) return;
        try
        {
            await using var source = File.OpenRead(Attachment);
            await _catalog.AttachAsync(taken.File, target => source.CopyToAsync(target, cancellationToken));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            _failures.Increment();
            BackupLog.NotAttached(_log, taken.File, e.Message);
        }
    }

    private bool IsWaiting(long? failedAt, TimeSpan pause) =>
        failedAt is { } at && _time.GetElapsedTime(at) < (_schedule.Interval < pause ? _schedule.Interval : pause);

    /// <summary>Leaves out backups of other clusters, those saved by hand, and those that a wrong clock has dated in the future.</summary>
    private List<BackupRecord> Scheduled(IEnumerable<BackupRecord> backups) =>
    [
        .. backups.Where(_taker.Cluster.Owns)
            .Where(b => BackupCatalog.IsScheduled(b.File) && b.TakenAt - _time.GetUtcNow() < _schedule.Interval),
    ];

    private void DeleteOld()
    {
        var abandoned = _catalog.ListUnfinished(_time.GetUtcNow() - AbandonedAfter);
        foreach (var part in abandoned.Where(part => BackupCatalog.ClusterInName(part) == _consensus.ClusterId)) TryRemove(part);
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
