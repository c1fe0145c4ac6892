using System.Globalization;
using System.Text.Json;
using MiniKube.ControlPlane.Store.Backups;
using MiniKube.ControlPlane.Store.Backups.S3;
using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.ControlPlane.Store.Operations;

/// <summary>Flags of the backup commands.</summary>
public sealed record BackupCommandOptions
{
    [Flag("backup-dir", "Path to the directory of the backups.")]
    public string BackupDir { get; init; } = "";

    [Flag("backup", "Name of the backup; the newest if empty.")]
    public string Backup { get; init; } = "";

    [Flag("write-out", "Output format: table or json.")]
    public string WriteOut { get; init; } = "table";
}

/// <summary>Flags of <c>mk-store backups</c>.</summary>
public sealed record BackupListOptions
{
    [FlagGroup]
    public BackupCommandOptions Folder { get; init; } = new();

    [FlagGroup]
    public BucketOptions Bucket { get; init; } = new();
}

/// <summary><c>mk-store backups</c> lists the backups in a folder and a bucket; <c>mk-store drill</c> verifies one by restoring it.
/// </summary>
internal static class BackupCommands
{
    public static async Task<int> ListAsync(string[] args, TimeProvider time)
    {
        var bound = FlagBinder.Bind<BackupListOptions>("mk-store backups", args, "ETCD");
        if (bound.Options is not { Folder: var options, Bucket: var place }) return bound.Report();
        var local = options.BackupDir.Length == 0 && place.Url.Length > 0 ? [] : Open(options.BackupDir).List();
        IReadOnlyList<BackupRecord>? remote = null;
        try
        {
            using var bucket = place.Url.Length > 0 ? place.Open() : null;
            if (bucket is not null) remote = await new BucketCatalog(bucket, time).ListAsync(CancellationToken.None);
            return 0;
        }
        finally
        {
            // The folder's backups are listed even if the bucket cannot be read.
            var all = BackupCatalog.NewestFirst(local.UnionBy(remote ?? [], b => b.File));
            Console.Write(Render(all, options.WriteOut, time.GetUtcNow(), place.Url.Length > 0 ? b => Copy(b, local, remote) : null));
        }
    }

    public static async Task<int> DrillAsync(string[] args, TimeProvider time)
    {
        var bound = FlagBinder.Bind<BackupCommandOptions>("mk-store drill", args, "ETCD");
        if (bound.Options is not { } options) return bound.Report();
        var catalog = Open(options.BackupDir);
        var file = options.Backup.Length > 0
            ? options.Backup
            : catalog.List().FirstOrDefault()?.File ?? throw new InvalidOperationException($"there is no backup in {options.BackupDir}");
        if (!File.Exists(catalog.PathOf(file))) throw new InvalidOperationException($"there is no backup {file} in {options.BackupDir}");
        var began = time.GetTimestamp();
        var report = await new RestoreDrill(catalog, time).RunAsync(file, CancellationToken.None);
        Console.Write(Render(report, time.GetElapsedTime(began)));
        return report.Record.Failure is null ? 0 : 1;
    }

    /// <param name="copy">What to say of a backup's copy in the bucket; null if there is no bucket.</param>
    internal static string Render(
        IReadOnlyList<BackupRecord> backups, string format, DateTimeOffset now, Func<BackupRecord, string>? copy = null) => format switch
        {
            "json" => JsonSerializer.Serialize(backups, BackupJson.Default.IReadOnlyListBackupRecord) + "\n",
            "table" => Columns.Format(
                ["BACKUP", "AGE", "REVISION", "KEYS", "SIZE", "CLUSTER", "STATE", copy is null ? "" : "S3"],
                backups.Select(b => new[]
                {
                    b.File, Age(now - b.TakenAt), Known(b, b.Revision), Known(b, b.Keys), Text(b.Size),
                    b.ClusterId == 0 ? "?" : $"{b.ClusterId:x}", State(b, now), copy?.Invoke(b) ?? "",
                })),
            _ => throw new InvalidOperationException($"unknown output format {format}, expected table or json"),
        };

    /// <param name="remote">Null if the bucket cannot be read.</param>
    private static string Copy(BackupRecord backup, IReadOnlyList<BackupRecord> local, IReadOnlyList<BackupRecord>? remote)
    {
        if (backup.UploadFailure is { } failure) return $"FAILED: {failure}";
        if (remote is null) return "?";
        return remote.All(b => b.File != backup.File) ? "no" : local.Contains(backup) ? "yes" : "only there";
    }

    private static string Render(DrillReport report, TimeSpan took)
    {
        var rows = Columns.Format(
            ["CHECK", "RECORDED", "RESTORED", ""],
            report.Checks.Select(c => new[] { c.What, Short(c.Recorded), Short(c.Restored), c.Holds ? "ok" : "DIFFERS" }));
        var verdict = report.Record.Failure is { } failure
            ? $"NOT PROVEN: {failure}"
            : string.Create(
                CultureInfo.InvariantCulture, $"proven: restored into a temporary store and compared in {took.TotalSeconds:0.0} s");
        return $"{report.Record.File}\n{rows}{verdict}\n";
    }

    internal static BackupCatalog Open(string folder) =>
        Directory.Exists(folder)
            ? new BackupCatalog(folder)
            : throw new InvalidOperationException($"folder \"{folder}\" does not exist (--backup-dir)");

    private static string State(BackupRecord backup, DateTimeOffset now)
    {
        if (backup.Failure is { } failure) return $"FAILED: {failure}";
        return backup.ProvenAt is { } at ? $"proven ({Age(now - at)} ago)" : "unproven";
    }

    private static string Known(BackupRecord backup, long number) => backup.Sha256.Length > 0 ? Text(number) : "?";

    private static string Text(long number) => number.ToString(CultureInfo.InvariantCulture);

    private static string Short(string text) => text.Length > 16 ? text[..16] + "…" : text;

    private static string Age(TimeSpan span) => span switch
    {
        { TotalSeconds: < 120 } => string.Create(CultureInfo.InvariantCulture, $"{Math.Max(0, span.TotalSeconds):0}s"),
        { TotalMinutes: < 120 } => string.Create(CultureInfo.InvariantCulture, $"{span.TotalMinutes:0}m"),
        { TotalHours: < 48 } => string.Create(CultureInfo.InvariantCulture, $"{span.TotalHours:0}h"),
        _ => string.Create(CultureInfo.InvariantCulture, $"{span.TotalDays:0}d"),
    };
}
