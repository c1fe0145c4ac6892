using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;
using MiniKube.Machinery.Hosting.Files;
using MiniKube.Machinery.Portability;

namespace MiniKube.ControlPlane.Store.Backups;

/// <summary>
/// The folder of backups: saved snapshots (<c>*.db</c>), each with a record (<c>*.db.json</c>) and perhaps an attachment. A file gets its
/// final name only when it is complete and durable. Several members, and several clusters, can share a folder.
/// </summary>
internal sealed partial class BackupCatalog
{
    public const string Suffix = ".db";
    public const string RecordSuffix = ".json";
    public const string AttachmentSuffix = ".attachment";
    private const string Unfinished = ".part";

    private static readonly BackupJson Indented = new(new JsonSerializerOptions { WriteIndented = true });

    private readonly string _folder;

    public BackupCatalog(string folder)
    {
        _folder = Path.GetFullPath(folder);
        FileModes.CreatePrivateFolder(_folder);
    }

    public string PathOf(string file) => Path.Combine(_folder, file);

    public static string NameFor(DateTimeOffset takenAt, long revision, ulong clusterId) =>
        string.Create(CultureInfo.InvariantCulture, $"store-{takenAt.UtcDateTime:yyyyMMdd'T'HHmmss'Z'}-r{revision}-{clusterId:x}{Suffix}");

    /// <summary>Whether a name is from <see cref="NameFor"/>, or from an earlier release, whose names lack the cluster.</summary>
    public static bool IsScheduled(string file) => ScheduledName().IsMatch(file);

    /// <summary>The cluster in the name of a scheduled backup, or of a file that belongs to one; 0 if the name has none.</summary>
    public static ulong ClusterInName(string file)
    {
        var cluster = ScheduledName().Match(file.Split('.')[0] + Suffix).Groups["cluster"];
        return cluster.Success ? Convert.ToUInt64(cluster.Value, 16) : 0;
    }

    /// <summary>Describes a backup whose record is missing or damaged.</summary>
    public static BackupRecord WithoutRecord(string file, DateTimeOffset modifiedAt, long size) =>
        new() { File = file, TakenAt = modifiedAt, Size = size, ClusterId = ClusterInName(file) };

    /// <summary>
    /// All backups, newest first. A backup without a record, for example one that was copied here by hand, is described by its file alone.
    /// A backup that another process is deleting may be missing.
    /// </summary>
    public IReadOnlyList<BackupRecord> List() =>
        NewestFirst(Directory.EnumerateFiles(_folder, "*" + Suffix).Select(p => Find(Path.GetFileName(p))).OfType<BackupRecord>());

    public static IReadOnlyList<BackupRecord> NewestFirst(IEnumerable<BackupRecord> backups) =>
        [.. backups.OrderByDescending(r => r.TakenAt).ThenByDescending(r => r.Revision)];

    /// <summary>The record of a backup.</summary>
    /// <exception cref="FileNotFoundException">There is no such backup.</exception>
    public BackupRecord Read(string file) => Find(file) ?? throw new FileNotFoundException($"there is no backup {file}", PathOf(file));

    private BackupRecord? Find(string file)
    {
        try
        {
            using var source = File.OpenRead(PathOf(file + RecordSuffix));
            if (JsonSerializer.Deserialize(source, Indented.BackupRecord) is { } record) return record with { File = file };
        }
        catch (Exception e) when (e is FileNotFoundException or JsonException)
        {
            // Use what the file itself tells.
        }

        var alone = new FileInfo(PathOf(file));
        return alone.Exists ? WithoutRecord(file, alone.LastWriteTimeUtc, alone.Length) : null;
    }

    /// <summary>Writes a backup and its record. If this fails, nothing is left.</summary>
    /// <param name="file">Name of the backup.</param>
    /// <param name="write">Writes the snapshot and returns its record.</param>
    /// <param name="cancellationToken">Cancels writing.</param>
    public async Task<BackupRecord> AddAsync(string file, Func<Stream, Task<BackupRecord>> write, CancellationToken cancellationToken)
    {
        var part = PathOf(file + Unfinished);
        try
        {
            BackupRecord record;
            await using (var target = CreatePrivate(part))
            {
                record = await write(target);
                await target.FlushAsync(cancellationToken);
                record = record with { Size = target.Length };
                DurableFiles.SyncData(target.SafeFileHandle);
            }

            await PutAsync(record, cancellationToken);
            File.Move(part, PathOf(file), overwrite: true);
            DurableFiles.SyncFolder(_folder);
            return record;
        }
        finally
        {
            File.Delete(part);
        }
    }

    /// <summary>Replaces the record of a backup.</summary>
    public async Task PutAsync(BackupRecord record, CancellationToken cancellationToken)
    {
        var part = PathOf(record.File + RecordSuffix + Unfinished);
        await using (var target = CreatePrivate(part))
        {
            await JsonSerializer.SerializeAsync(target, record, Indented.BackupRecord, cancellationToken);
            await target.FlushAsync(cancellationToken);
            DurableFiles.SyncData(target.SafeFileHandle);
        }

        File.Move(part, PathOf(record.File + RecordSuffix), overwrite: true);
        DurableFiles.SyncFolder(_folder);
    }

    /// <summary>Writes the attachment of a backup. If this fails, nothing is left.</summary>
    public async Task AttachAsync(string file, Func<Stream, Task> write)
    {
        var part = PathOf(file + AttachmentSuffix + Unfinished);
        try
        {
            await using (var target = CreatePrivate(part))
            {
                await write(target);
                DurableFiles.Flush(target);
            }

            File.Move(part, PathOf(file + AttachmentSuffix), overwrite: true);
            DurableFiles.SyncFolder(_folder);
        }
        finally
        {
            File.Delete(part);
        }
    }

    public void Remove(string file)
    {
        File.Delete(PathOf(file));
        File.Delete(PathOf(file + AttachmentSuffix));
        File.Delete(PathOf(file + RecordSuffix));
    }

    /// <summary>The names of the files that a crash has left of backups. Another member may still be writing newer files.</summary>
    public IEnumerable<string> ListUnfinished(DateTimeOffset writtenBefore) => Directory.GetFiles(_folder, "store-*" + Unfinished)
        .Where(part => File.GetLastWriteTimeUtc(part) < writtenBefore.UtcDateTime)
        .Select(part => Path.GetFileName(part));

    private static FileStream CreatePrivate(string path) => new(path, new FileStreamOptions
    {
        Mode = FileMode.Create,
        Access = FileAccess.Write,
        Options = FileOptions.Asynchronous,
        BufferSize = 128 << 10,
    }.WithMode(FileModes.PrivateFile));

    [GeneratedRegex(@"^store-\d{8}T\d{6}Z-r\d+(-(?<cluster>[0-9a-f]{1,16}))?\.db$")]
    private static partial Regex ScheduledName();
}
