using System.Text.Json;
using MiniKube.ControlPlane.Store.Backups;
using MiniKube.ControlPlane.Store.Backups.Etcd;
using MiniKube.ControlPlane.Store.Backups.S3;
using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.ControlPlane.Store.Operations;

/// <summary>The flags that name a bucket.</summary>
public sealed record BucketOptions
{
    [Flag("backup-s3-url", "Where the backups are in S3-compatible storage: s3://BUCKET/PREFIX.")]
    public string Url { get; init; } = "";

    [Flag("backup-s3-config", "Path to a JSON file with the endpoint, region and credentials of the S3 server.")]
    public string Config { get; init; } = "";

    internal Bucket Open() => new(
        BucketAddress.Parse(Url) ?? throw new InvalidOperationException($"the URL of the backups {BucketAddress.Expected}"),
        BucketSettings.Load(Config));
}

/// <summary>Flags of <c>mk-store upload</c>.</summary>
public sealed record UploadOptions
{
    [Flag("backup-dir", "Path to the directory of the backups.")]
    public string BackupDir { get; init; } = "";

    [Flag("backup", "Name of the backup; the newest if empty.")]
    public string Backup { get; init; } = "";

    [Flag("backup-retention", "How many scheduled backups to keep in the bucket, or for how long; all if empty.")]
    public string Retention { get; init; } = "";

    [FlagGroup]
    public BucketOptions Bucket { get; init; } = new();
}

/// <summary>Flags of <c>mk-store fetch</c>.</summary>
public sealed record FetchOptions
{
    [Flag("backup-dir", "Path to the directory that a backup from a bucket is downloaded to.")]
    public string BackupDir { get; init; } = "";

    [Flag("backup-s3-config", "Path to a JSON file with the endpoint, region and credentials of the S3 server.")]
    public string Config { get; init; } = "";
}

/// <summary><c>mk-store upload</c> copies a backup to a bucket, <c>mk-store fetch</c> gets one for a restore, and
/// <c>mk-store check-bucket</c> tries what scheduled backups need.</summary>
internal static class BucketCommands
{
    public static async Task<int> UploadAsync(string[] args, TimeProvider time)
    {
        var bound = FlagBinder.Bind<UploadOptions>("mk-store upload", args, "ETCD");
        if (bound.Options is not { } options) return bound.Report();
        Console.WriteLine($"uploaded {await UploadAsync(options, time, CancellationToken.None)}");
        return 0;
    }

    /// <summary>Prints the backup's record as JSON, with the path of the file.</summary>
    public static async Task<int> FetchAsync(string source, string[] args, TimeProvider time)
    {
        var bound = FlagBinder.Bind<FetchOptions>("mk-store fetch", args, "ETCD");
        if (bound.Options is not { } options) return bound.Report();
        try
        {
            var record = await FetchAsync(source, options, time, CancellationToken.None);
            Console.WriteLine(JsonSerializer.Serialize(record, BackupJson.Default.BackupRecord));
            return 0;
        }
        catch (SeveralClustersException e)
        {
            await Console.Error.WriteLineAsync($"Error: {e.Message}");
            Console.WriteLine(string.Join('\n', e.Sources));
            return SeveralClustersException.ExitCode;
        }
    }

    /// <summary>Prints how many backups the bucket has.</summary>
    public static async Task<int> CheckAsync(string[] args)
    {
        var bound = FlagBinder.Bind<BucketOptions>("mk-store check-bucket", args, "ETCD");
        if (bound.Options is not { } options) return bound.Report();
        using var bucket = options.Open();
        var backups = (await bucket.ListAsync(CancellationToken.None)).Count(o => Path.GetExtension(o.Name) == BackupCatalog.Suffix);
        var name = $"access-check-{Guid.NewGuid():N}";
        using var content = new MemoryStream("mk-store"u8.ToArray());
        await bucket.PutAsync(name, content, CancellationToken.None);
        await bucket.GetAsync(name, Stream.Null, CancellationToken.None);
        await bucket.DeleteAsync(name, CancellationToken.None);
        Console.WriteLine($"{bucket.Address} can be listed, written, read and deleted from; backups: {backups}");
        return 0;
    }

    /// <returns>The backup's URL.</returns>
    internal static async Task<string> UploadAsync(UploadOptions options, TimeProvider time, CancellationToken cancellationToken)
    {
        var retention = options.Retention.Length == 0 ? null : BackupRetention.Parse(options.Retention)
            ?? throw new InvalidOperationException($"--backup-retention {options.Retention} is neither a count nor a duration");
        var folder = BackupCommands.Open(options.BackupDir);
        var file = Choose(folder.List(), options.Backup, options.BackupDir, (backups, _) => backups[0]).File;
        try
        {
            using var bucket = options.Bucket.Open();
            await new BucketCatalog(bucket, time).UploadAsync(folder, file, retention, cancellationToken);
            return $"{bucket.Address}/{file}";
        }
        catch (Exception e) when (e is IOException or InvalidDataException or UnauthorizedAccessException)
        {
            await folder.PutAsync(folder.Read(file) with { UploadFailure = e.Message }, cancellationToken);
            throw;
        }
    }

    /// <param name="source">A backup, or the place of several: in a bucket, or on this machine.</param>
    /// <returns>Its record, in which the file is a full path. The file is intact.</returns>
    internal static async Task<BackupRecord> FetchAsync(string source, FetchOptions options, TimeProvider time,
        CancellationToken cancellationToken)
    {
        var (folder, record) = source.StartsWith(BucketAddress.Scheme, StringComparison.Ordinal)
            ? await DownloadAsync(source, options, time, cancellationToken)
            : FindLocal(source);
        var digest = await SnapshotIntegrity.CheckAsync(folder.PathOf(record.File), skipCheck: false, cancellationToken);
        return record.Sha256.Length == 0 || record.Sha256 == Convert.ToHexStringLower(digest)
            ? record with { File = folder.PathOf(record.File) }
            : throw new InvalidDataException($"{record.File} is not the file that its record describes: the SHA-256 differs");
    }

    private static (BackupCatalog Folder, BackupRecord Record) FindLocal(string source)
    {
        if (source.Contains("://", StringComparison.Ordinal))
            throw new InvalidOperationException("backups can only be fetched from an s3:// URL, a folder or a file");
        if (!Path.Exists(source)) throw new InvalidOperationException($"{source} does not exist");
        var isFile = File.Exists(source);
        var folder = new BackupCatalog(isFile ? Path.GetDirectoryName(Path.GetFullPath(source))! : source);
        return (folder, isFile ? folder.Read(Path.GetFileName(source)) : Choose(folder.List(), "", source, Best));
    }

    private static async Task<(BackupCatalog Folder, BackupRecord Record)> DownloadAsync(string source, FetchOptions options,
        TimeProvider time, CancellationToken cancellationToken)
    {
        var slash = source.LastIndexOf('/');
        var isFile = slash > BucketAddress.Scheme.Length && Path.GetExtension(source) == BackupCatalog.Suffix;
        var folder = BackupCommands.Open(options.BackupDir);
        using var bucket = new BucketOptions { Url = isFile ? source[..slash] : source, Config = options.Config }.Open();
        var catalog = new BucketCatalog(bucket, time);
        var record = Choose(await catalog.ListAsync(cancellationToken), isFile ? source[(slash + 1)..] : "", $"{bucket.Address}", Best);
        await catalog.DownloadAsync(record, folder, cancellationToken);
        return (folder, record);
    }

    private static BackupRecord Choose(IReadOnlyList<BackupRecord> backups, string name, string place,
        Func<IReadOnlyList<BackupRecord>, string, BackupRecord> byDefault)
    {
        if (backups.Count == 0) throw new InvalidOperationException($"there is no backup in {place}");
        return name.Length == 0 ? byDefault(backups, place) : backups.FirstOrDefault(b => b.File == name)
            ?? throw new InvalidOperationException($"there is no backup {name} in {place}; the newest is {backups[0].File}");
    }

    /// <exception cref="SeveralClustersException">The user has to choose.</exception>
    private static BackupRecord Best(IReadOnlyList<BackupRecord> backups, string place)
    {
        var clusters = BackupChoice.Candidates(backups);
        if (clusters.Count > 1)
        {
            throw new SeveralClustersException(place, clusters);
        }

        var best = BackupChoice.Best(clusters[0]);
        return best.Failure is null ? best : throw new InvalidOperationException(
            $"all backups of the latest cluster have failed their drill; to use one anyway, name it: {best.File}");
    }
}
