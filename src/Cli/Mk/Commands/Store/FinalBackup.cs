using System.Globalization;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Lifecycle;
using MiniKube.Machinery.Cluster.Pki;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Hosting.Files;
using MiniKube.Machinery.Portability;

namespace MiniKube.Cli.Mk.Commands.Store;

/// <summary>Turns the data of a machine's stopped store member into a backup, before that data is deleted.</summary>
internal static class FinalBackup
{
    /// <summary>Can be repeated. Data that cannot be saved, because it is damaged or the disk is full, is copied beside the backups.
    /// </summary>
    /// <returns>Where the data is now; null if there is none.</returns>
    public static async Task<string?> SaveAsync(ClusterPaths paths, CancellationToken cancellationToken)
    {
        var member = new DirectoryInfo(Path.Combine(paths.Store(1), "member"));
        if (!member.Exists) return null;
        // It is dated by its last write, so that the data of a machine that was long off does not pass for the newest backup.
        var written = member.EnumerateFiles("*.wal", SearchOption.AllDirectories).Select(log => log.LastWriteTimeUtc)
            .DefaultIfEmpty(member.LastWriteTimeUtc).Max();
        var name = Path.Combine(paths.Backups, string.Create(CultureInfo.InvariantCulture, $"reset-{written:yyyyMMdd'T'HHmmss'Z'}"));
        var (file, part, keys) = (name + ".db", name + ".db.part", paths.PkiFile(ClusterKeys.SealedFile));
        FileModes.CreatePrivateFolder(paths.Backups);
        ClusterKeys.EnsureSealed(paths);
        ClusterKeys.WriteSealed(file + KeptData.AttachmentSuffix, await File.ReadAllBytesAsync(keys, cancellationToken));
        if ((await StoreProgram.CallAsync(["snapshot", "save", part, $"--data-dir={paths.Store(1)}"], cancellationToken)).ExitCode == 0)
        {
            File.SetLastWriteTimeUtc(part, written);
            File.Move(part, file, overwrite: true);
            DurableFiles.SyncFolder(paths.Backups);
            string[] drill = ["drill", $"--backup-dir={paths.Backups}", $"--backup={Path.GetFileName(file)}"];
            if ((await StoreProgram.CallAsync(drill, cancellationToken)).ExitCode == 0) return $"saved as the backup {file}";
        }

        File.Delete(part);
        await CopyAsync(member.FullName, name, cancellationToken);
        return $"no backup could be made of it, so its files are kept in {name}";
    }

    /// <summary>Hard links need no space, but the backups may be on another disk.</summary>
    private static async Task CopyAsync(string folder, string parent, CancellationToken cancellationToken) => (await Tool.RunAsync("sh",
        ["-ec", """mkdir -p "$2"; cp -alf "$1" "$2" 2>/dev/null || cp -af "$1" "$2"; sync -f "$2" """, "keep", folder, parent],
        cancellationToken: cancellationToken)).Require();
}
