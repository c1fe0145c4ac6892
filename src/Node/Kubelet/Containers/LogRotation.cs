using System.Globalization;
using System.IO.Compression;
using System.Runtime.ExceptionServices;
using MiniKube.Node.Kubelet.Runtime;

namespace MiniKube.Node.Kubelet.Containers;

/// <summary>Rotates the logs of running containers that have grown beyond the limit: rename, let the runtime reopen, compress
/// the older ones, drop the oldest.</summary>
public sealed class LogRotation(IContainerRuntime runtime, long maxBytes, int maxFiles, TimeProvider time)
{
    /// <exception cref="RuntimeException">The runtime did not answer.</exception>
    public async Task RunOnceAsync(CancellationToken cancellationToken)
    {
        Exception? failure = null;
        foreach (var container in await runtime.ListContainersAsync(null, cancellationToken))
        {
            if (container.State != Cri.ContainerState.ContainerRunning) continue;
            var path = (await runtime.ContainerStatusAsync(container.Id, cancellationToken))?.LogPath;
            if (string.IsNullOrEmpty(path) || (new FileInfo(path) is { Exists: true } file && file.Length < maxBytes)) continue;
            try
            {
                using var folder = ContainerFile.OpenFolder(path, create: true);
                // If the log or its folder has been deleted, the runtime goes on writing to a file that nobody can read or measure.
                if (!File.Exists(path)) await runtime.ReopenContainerLogAsync(container.Id, cancellationToken);
                else await RotateAsync(container.Id, folder, Path.GetFileName(path), cancellationToken);
            }
            catch (Exception e) when (e is RuntimeException or IOException or UnauthorizedAccessException)
            {
                // One container's folder must not stop the rotation of the others.
                failure ??= e;
            }
        }
        if (failure is not null) ExceptionDispatchInfo.Throw(failure);
    }

    /// <summary>Deletes the log of a container, with its rotated files.</summary>
    /// <exception cref="IOException">A file cannot be deleted.</exception>
    public static void Delete(string path)
    {
        if (!Directory.Exists(Path.GetDirectoryName(path))) return;
        using var folder = ContainerFile.OpenFolder(path);
        var name = Path.GetFileName(path);
        foreach (var file in Rotated(folder, name).Append(Path.Combine(folder.Path, name))) File.Delete(file);
    }

    // With the default type of pattern, "0.log.*" would match "0.log", too.
    private static string[] Rotated(Inode folder, string name) =>
        Directory.GetFiles(folder.Path, name + ".*", new EnumerationOptions { MatchType = MatchType.Simple });

    // The folder is held, so that nobody can exchange it while files are moved, written and removed in it.
    private async Task RotateAsync(string id, Inode folder, string name, CancellationToken cancellationToken)
    {
        var path = Path.Combine(folder.Path, name);
        var rotated = $"{path}.{time.GetUtcNow().ToString("yyyyMMdd-HHmmss", CultureInfo.InvariantCulture)}";
        var older = Rotated(folder, name).Order(StringComparer.Ordinal).ToList();
        foreach (var plain in older.Where(f => !f.EndsWith(".gz", StringComparison.Ordinal)).ToArray())
        {
            await CompressAsync(folder, Path.GetFileName(plain), cancellationToken);
            older[older.IndexOf(plain)] = plain + ".gz";
        }
        foreach (var surplus in older.Take(Math.Max(0, older.Count - (maxFiles - 2)))) File.Delete(surplus);
        File.Move(path, rotated, overwrite: true);
        try
        {
            await runtime.ReopenContainerLogAsync(id, cancellationToken);
        }
        catch (RuntimeException)
        {
            if (!File.Exists(path)) File.Move(rotated, path);
            throw;
        }
    }

    private static async Task CompressAsync(Inode folder, string name, CancellationToken cancellationToken)
    {
        var packed = Path.Combine(folder.Path, name + ".gz");
        File.Delete(packed);
        await using (var source = ContainerFile.OpenRead(folder, name))
        await using (var target = new GZipStream(new FileStream(packed, FileMode.CreateNew), CompressionLevel.Fastest))
            await source.CopyToAsync(target, cancellationToken);
        File.Delete(Path.Combine(folder.Path, name));
    }
}
