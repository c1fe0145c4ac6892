namespace MiniKube.Node.Kubelet.Volumes;

/// <summary>Removes folders in which something may be mounted.</summary>
public static class VolumeFolders
{
    /// <summary>Unmounts what is at or below the folder, and removes the folder with all it holds. Idempotent.</summary>
    /// <exception cref="IOException">Something is still mounted. Its content must not be deleted.</exception>
    public static void Remove(string folder)
    {
        Unmount(folder);
        FolderRemoval.Remove(folder);
    }

    /// <summary>Like <see cref="Remove"/>, but fails instead of deleting any content.</summary>
    public static void RemoveMountPoint(string folder)
    {
        Unmount(folder);
        if (Directory.Exists(folder)) Directory.Delete(folder);
    }

    /// <inheritdoc cref="Remove"/>
    public static void Unmount(string folder)
    {
        if (!Directory.Exists(folder)) return;
        foreach (var mount in Posix.MountsBelow(folder)) Posix.Unmount(mount);
        if (Posix.MountsBelow(folder) is [var left, ..]) throw new IOException($"{left} is still mounted");
    }
}
