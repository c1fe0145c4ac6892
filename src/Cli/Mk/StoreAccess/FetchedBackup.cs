using System.Text.Json;
using System.Text.Json.Serialization;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Cli.Mk.StoreAccess;

/// <summary>An intact backup on this machine. Disposing of it deletes what was downloaded.</summary>
public sealed class FetchedBackup : IDisposable
{
    internal const string AttachmentSuffix = Machinery.Cluster.Lifecycle.KeptData.AttachmentSuffix;

    private readonly DirectoryInfo _downloads;
    private readonly BucketAccess? _access;

    private FetchedBackup(DirectoryInfo downloads, BucketAccess? access, Record record)
    {
        (_access, BucketUrl) = (access, access is null ? null : record.UploadedTo);
        (_downloads, FilePath, TakenAt) = (downloads, record.File, record.TakenAt);
        IsProven = record is { ProvenAt: not null, Failure: null };
        Attachment = File.Exists(FilePath + AttachmentSuffix) ? File.ReadAllBytes(FilePath + AttachmentSuffix) : null;
    }

    public string FilePath { get; }

    public string Name => Path.GetFileName(FilePath);

    public DateTimeOffset TakenAt { get; }

    public bool IsProven { get; }

    /// <summary>The prefix that it was downloaded from; null if it was on this machine.</summary>
    public string? BucketUrl { get; }

    /// <summary>The store's <c>--backup-attachment</c> at the time of the backup; null if it had none.</summary>
    public byte[]? Attachment { get; }

    /// <summary>The settings that it was downloaded with, if it is from that URL; otherwise null. Those that come with the backup may
    /// have been revoked since.</summary>
    public BucketAccess? AccessTo(string? url) => url == BucketUrl ? _access : null;

    /// <summary>Creates the data of the only member of a new store.</summary>
    /// <exception cref="CommandException">The folder has a member's data already, or cannot be written.</exception>
    public async Task RestoreAsync(string name, string peerUrl, string dataFolder, CancellationToken cancellationToken) =>
        StoreProgram.Require(await StoreProgram.CallAsync(
            ["snapshot", "restore", FilePath, .. StoreSnapshot.OnlyMember(name, peerUrl, dataFolder)], cancellationToken));

    public void Dispose() => _downloads.Delete(recursive: true);

    /// <param name="access">Null if the source is on this machine.</param>
    /// <param name="question">Asked if the source has backups of several clusters.</param>
    internal static async Task<FetchedBackup> FetchAsync(string source, BucketAccess? access, ClusterQuestion question,
        CancellationToken cancellationToken)
    {
        var downloads = Directory.CreateTempSubdirectory("mk-restore-");
        try
        {
            var result = await CallAsync(source);
            if (result.ExitCode == ClusterQuestion.ExitCode)
            {
                result = await CallAsync(await question.AskAsync(result, cancellationToken));
            }

            result = result with { Error = result.Error.Replace($"{downloads.FullName}/", "the backup ", StringComparison.Ordinal) };
            var record = JsonSerializer.Deserialize(StoreProgram.Require(result), FetchJson.Default.Record)!;
            return new FetchedBackup(downloads, access, record);
        }
        catch
        {
            downloads.Delete(recursive: true);
            throw;
        }

        Task<ToolResult> CallAsync(string chosen)
        {
            string[] arguments = ["fetch", chosen, $"--backup-dir={downloads.FullName}"];
            return access?.RunAsync(arguments, cancellationToken) ?? StoreProgram.CallAsync(arguments, cancellationToken);
        }
    }

    internal sealed record Record(string File, DateTimeOffset TakenAt, DateTimeOffset? ProvenAt, string? Failure, string? UploadedTo);
}

[JsonSerializable(typeof(FetchedBackup.Record))]
internal sealed partial class FetchJson : JsonSerializerContext;
