using System.Diagnostics;
using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.ControlPlane.Store.Backups.S3;

/// <summary>Where the scheduled backups are copied to.</summary>
/// <param name="Url">As in <see cref="BackupRecord.UploadedTo"/>.</param>
/// <param name="RunAsync">Uploads the backup of that name, and notes the outcome in its record. Throws if it fails.</param>
internal sealed record BackupUpload(string Url, Func<string, CancellationToken, Task> RunAsync);

/// <summary>Uploads in a separate process, so that the S3 library takes none of the member's memory. That process also reads the
/// credentials, so new ones need no restart.</summary>
internal static class UploadProcess
{
    /// <summary>Null if the options name no bucket.</summary>
    public static BackupUpload? For(StoreOptions options, string program) => BucketAddress.Parse(options.BackupS3Url) is { } address
        ? new BackupUpload(address.ToString(), (file, cancellationToken) => RunAsync(program,
            [
                "upload", $"--backup={file}", $"--backup-dir={options.BackupDir}", $"--backup-s3-url={address}",
                $"--backup-s3-config={options.BackupS3Config}", $"--backup-retention={options.BackupRetention}",
            ], cancellationToken))
        : null;

    private static async Task RunAsync(string program, string[] arguments, CancellationToken cancellationToken)
    {
        var result = await Programs.RunAsync(new ProcessStartInfo(program, arguments), input: null, cancellationToken);
        await Task.Yield(); // leaves the thread that polls the sockets and pipes, which the caller's disk must not block
        if (result.ExitCode != 0) throw new IOException($"the upload exited with code {result.ExitCode}: {result.Error.Trim()}");
    }
}
