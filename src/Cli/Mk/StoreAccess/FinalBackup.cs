using System.Globalization;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Lifecycle;
using MiniKube.Machinery.Cluster.Pki;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Hosting;
using MiniKube.Machinery.Hosting.Files;
using MiniKube.Machinery.Portability;

namespace MiniKube.Cli.Mk.StoreAccess;

/// <summary>Turns the data of a machine's stopped store member into a backup, before that data is deleted.</summary>
internal static class FinalBackup
{
    /// <summary>Can be repeated. What cannot be saved that way is copied beside the backups: damaged data, and what a restore or a
    /// recovery has set aside.</summary>
    /// <returns>The backup; null if none could be made.</returns>
    public static async Task<string?> SaveAsync(ClusterPaths paths, Progress progress, CancellationToken cancellationToken)
    {
        var (data, member) = (MachineFolder.StoreData(paths).ToList(), Path.Combine(paths.Store(1), "member"));
        if (data.Count == 0) return null;
        // It is dated by its last write, so that the data of a machine that was long off does not pass for the newest backup.
        var written = data.Where(Directory.Exists).SelectMany(folder => Directory.GetFiles(folder, "*.wal", SearchOption.AllDirectories))
            .DefaultIfEmpty(data[0]).Max(File.GetLastWriteTimeUtc);
        var name = Path.Combine(paths.Backups, string.Create(CultureInfo.InvariantCulture, $"reset-{written:yyyyMMdd'T'HHmmss'Z'}"));
        var file = name + ".db";
        MachineFolder.FreeSpace(paths);
        FileModes.CreatePrivateFolder(paths.Backups);
        ClusterKeys.EnsureSealed(paths);
        ClusterKeys.WriteSealed(file + KeptData.AttachmentSuffix,
            await File.ReadAllBytesAsync(paths.PkiFile(ClusterKeys.SealedFile), cancellationToken));
        var isSaved = await TrySaveAsync(paths, file, written, cancellationToken);
        if (isSaved) data.Remove(member);
        foreach (var entry in data) await CopyAsync(entry, name, cancellationToken);
        progress.Line(isSaved ? "✓" : "!", "store", !isSaved ? $"no backup could be made of it, so its files are kept in {name}"
            : $"saved as the backup {file}" + (data.Count > 0 ? $"; its older data is in {name}" : ""));
        return isSaved ? file : null;
    }

    private static async Task<bool> TrySaveAsync(ClusterPaths paths, string file, DateTime written, CancellationToken cancellationToken)
    {
        var part = file + ".part";
        if ((await StoreProgram.CallAsync(["snapshot", "save", part, $"--data-dir={paths.Store(1)}"], cancellationToken)).ExitCode != 0)
        {
            File.Delete(part);
            return false;
        }

        File.SetLastWriteTimeUtc(part, written);
        File.Move(part, file, overwrite: true);
        DurableFiles.SyncFolder(paths.Backups);
        string[] drill = ["drill", $"--backup-dir={paths.Backups}", $"--backup={Path.GetFileName(file)}"];
        return (await StoreProgram.CallAsync(drill, cancellationToken)).ExitCode == 0;
    }

    /// <summary>Hard links need no space, but the backups may be on another disk.</summary>
    private static async Task CopyAsync(string folder, string parent, CancellationToken cancellationToken) => (await Tool.RunAsync("sh",
        ["-c", typeof(FinalBackup).Assembly.ReadText("copy-folder.sh"), "keep", folder, parent],
        cancellationToken: cancellationToken)).Require();
}
