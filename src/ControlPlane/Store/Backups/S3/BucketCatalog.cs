using System.Text.Json;

namespace MiniKube.ControlPlane.Store.Backups.S3;

/// <summary>The backups in a bucket, with the same names as in a <see cref="BackupCatalog"/>. A backup is written after its record and
/// its attachment, and deleted before them, so one that is listed is complete. Several clusters can share a prefix.</summary>
internal sealed class BucketCatalog(Bucket bucket, TimeProvider time)
{
    private const int MaxRecordBytes = 64 << 10;
    private const int MaxParallelReads = 8;

    /// <summary>Another member may still be uploading the backup that a newer record belongs to.</summary>
    private static readonly TimeSpan AbandonedAfter = TimeSpan.FromDays(1);

    /// <summary>Newest first.</summary>
    public async Task<IReadOnlyList<BackupRecord>> ListAsync(CancellationToken cancellationToken) =>
        await DescribeAsync(await bucket.ListAsync(cancellationToken), cancellationToken);

    /// <summary>Uploads a backup, and notes the outcome in its local record.</summary>
    /// <param name="retention">Applied afterwards to the scheduled backups of the same cluster; null to delete none.</param>
    public async Task UploadAsync(BackupCatalog folder, string file, BackupRetention? retention, CancellationToken cancellationToken)
    {
        var record = folder.Read(file) with { UploadedTo = null, UploadFailure = null };
        if (File.Exists(folder.PathOf(file + BackupCatalog.AttachmentSuffix)))
            await PutFileAsync(folder, file + BackupCatalog.AttachmentSuffix, cancellationToken);
        using (var json = new MemoryStream(JsonSerializer.SerializeToUtf8Bytes(record, BackupJson.Default.BackupRecord)))
            await bucket.PutAsync(file + BackupCatalog.RecordSuffix, json, cancellationToken);
        await PutFileAsync(folder, file, cancellationToken);
        await folder.PutAsync(folder.Read(file) with { UploadedTo = bucket.Address.ToString(), UploadFailure = null }, cancellationToken);
        if (retention is not null) await DeleteOldAsync(ClusterIdentity.Of(record), retention, cancellationToken);
    }

    /// <summary>Copies a backup with its record, and its attachment if it has one.</summary>
    public async Task DownloadAsync(BackupRecord record, BackupCatalog folder, CancellationToken cancellationToken)
    {
        try
        {
            await folder.AttachAsync(record.File,
                target => bucket.GetAsync(record.File + BackupCatalog.AttachmentSuffix, target, cancellationToken));
        }
        catch (FileNotFoundException)
        {
            // It has none.
        }

        await folder.AddAsync(record.File, async target =>
        {
            await bucket.GetAsync(record.File, target, cancellationToken);
            return record;
        }, cancellationToken);
    }

    private async Task PutFileAsync(BackupCatalog folder, string name, CancellationToken cancellationToken)
    {
        await using var content = File.OpenRead(folder.PathOf(name));
        await bucket.PutAsync(name, content, cancellationToken);
    }

    /// <summary>A backup that a wrong clock has dated in the future is neither counted nor deleted.</summary>
    private async Task DeleteOldAsync(ClusterIdentity cluster, BackupRetention retention, CancellationToken cancellationToken)
    {
        var objects = (await bucket.ListAsync(cancellationToken)).Where(o => BackupCatalog.IsScheduled(BackupOf(o.Name))).ToList();
        var backups = await DescribeAsync(objects, cancellationToken);
        var now = time.GetUtcNow();
        var old = retention.ToDelete([.. backups.Where(b => cluster.Owns(b) && b.TakenAt <= now)], now).Select(b => b.File).ToHashSet();
        var present = backups.Select(b => b.File).ToHashSet();
        bool IsOwn(BucketObject o) => cluster.Id != 0 && BackupCatalog.ClusterInName(o.Name) == cluster.Id;
        bool IsAbandoned(BucketObject o) => IsOwn(o) && !present.Contains(BackupOf(o.Name)) && now - o.ModifiedAt > AbandonedAfter;
        foreach (var found in objects.Where(o => old.Contains(BackupOf(o.Name)) || IsAbandoned(o)).OrderBy(o => o.Name.Length))
            await bucket.DeleteAsync(found.Name, cancellationToken);
    }

    private static string BackupOf(string name) => Path.GetExtension(name) is BackupCatalog.RecordSuffix or BackupCatalog.AttachmentSuffix
        ? Path.GetFileNameWithoutExtension(name)
        : name;

    private async Task<IReadOnlyList<BackupRecord>> DescribeAsync(IReadOnlyList<BucketObject> objects, CancellationToken cancellationToken)
    {
        var readable = objects.Where(o => o.Size <= MaxRecordBytes).Select(o => o.Name).ToHashSet();
        List<BackupRecord> records = [];
        foreach (var some in objects.Where(o => Path.GetExtension(o.Name) == BackupCatalog.Suffix).Chunk(MaxParallelReads))
        {
            records.AddRange(await Task.WhenAll(some.Select(async backup =>
            {
                var name = backup.Name + BackupCatalog.RecordSuffix;
                var record = readable.Contains(name) ? await ReadRecordAsync(name, cancellationToken) : null;
                return (record ?? BackupCatalog.WithoutRecord(backup.Name, backup.ModifiedAt, backup.Size)) with
                {
                    File = backup.Name,
                    Size = backup.Size,
                    UploadedTo = bucket.Address.ToString(),
                };
            })));
        }

        return BackupCatalog.NewestFirst(records);
    }

    /// <summary>Null if it is damaged, or has just been deleted.</summary>
    private async Task<BackupRecord?> ReadRecordAsync(string name, CancellationToken cancellationToken)
    {
        try
        {
            using var json = new MemoryStream();
            await bucket.GetAsync(name, json, cancellationToken);
            return JsonSerializer.Deserialize(json.ToArray(), BackupJson.Default.BackupRecord);
        }
        catch (Exception e) when (e is FileNotFoundException or JsonException)
        {
            return null;
        }
    }
}
