using System.Text;
using Microsoft.Win32.SafeHandles;

namespace MiniKube.Machinery.Hosting.Files;

/// <summary>Removes folders that containers have written to. Links are removed and never followed, names need not be text, and the depth of
/// folders is neither bounded by the length of a path nor by the stack: inner folders are first moved up to the top.</summary>
public static class FolderRemoval
{
    /// <summary>Removes the folder with all it holds; nothing happens when there is none. Nothing may be mounted below it.</summary>
    /// <param name="path">A path whose parent folders containers cannot write to.</param>
    /// <exception cref="IOException">Something cannot be removed.</exception>
    public static void Remove(string path) => TryRemove(path, CancellationToken.None);

    /// <summary>Removes the folder unless cancelled, since a container can keep adding files. A later call continues the work.</summary>
    /// <returns>Whether the folder is gone.</returns>
    public static bool TryRemove(string path, CancellationToken cancellationToken)
    {
        if (!Directory.Exists(path)) return true;
        try
        {
            using var parent = FolderCalls.OpenPath(Path.GetDirectoryName(path)!);
            var name = Encoding.UTF8.GetBytes(Path.GetFileName(path));
            return FolderCalls.Remove(parent, name) || TryRemoveFolder(parent, name, null, cancellationToken);
        }
        catch (IOException) when (!Directory.Exists(path))
        {
            return true; // another program has removed it meanwhile
        }
    }

    /// <param name="top">Where inner folders are moved. Null if this is the top folder.</param>
    private static bool TryRemoveFolder(SafeFileHandle parent, byte[] folderName, SafeFileHandle? top, CancellationToken cancellationToken)
    {
        using var folder = FolderCalls.OpenFolder(parent, folderName);
        while (FolderCalls.NextNames(folder) is { Count: > 0 } names)
        {
            if (cancellationToken.IsCancellationRequested) return false;
            foreach (var name in names)
            {
                if (FolderCalls.Remove(folder, name)) continue;
                if (top is not null) FolderCalls.Move(folder, name, top, Encoding.ASCII.GetBytes(Guid.NewGuid().ToString("N")));
                else if (!TryRemoveFolder(folder, name, folder, cancellationToken)) return false;
            }
            // What was moved here, or skipped because others were removed, is found by looking again.
            FolderCalls.Rewind(folder);
        }

        FolderCalls.RemoveFolder(parent, folderName);
        return true;
    }
}
