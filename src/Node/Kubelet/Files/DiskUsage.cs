namespace MiniKube.Node.Kubelet.Files;

/// <summary>Disk space, and the number of files that take it.</summary>
public readonly record struct DiskUsage(long Bytes, long Files)
{
    private const int MaxDepth = 200;
    private const long Most = 1L << 50;

    /// <summary>More than any disk has. It stands for what cannot be measured, so that containers cannot hide what they use.</summary>
    public static DiskUsage Immeasurable { get; } = new(Most, Most);

    public static DiskUsage operator +(DiskUsage a, DiskUsage b) => new(Add(a.Bytes, b.Bytes), Add(a.Files, b.Files));

    /// <summary>A sum that stops at what cannot be measured, so that it never overflows.</summary>
    public static long Add(long a, long b) => Math.Min(a + b, Most);

    /// <summary>What a file takes, or a folder with all it holds. Links are not followed.</summary>
    public static DiskUsage Of(string path, CancellationToken cancellationToken = default)
    {
        using var top = Find(path);
        var sum = default(DiskUsage);
        return top is null || FolderWalk.TryVisit(top, MaxDepth, inode => sum += Of(inode), cancellationToken) ? sum : Immeasurable;
    }

    /// <summary>Everything on the file system that contains the path, including deleted files.</summary>
    public static DiskUsage OfFileSystem(string path)
    {
        var (drive, inodes) = (new DriveInfo(path), Posix.FileSystem(path));
        return new DiskUsage(drive.TotalSize - drive.TotalFreeSpace, inodes.Files - inodes.FreeFiles);
    }

    /// <summary>Files that have no name any more, but take space until the last process has closed them.</summary>
    /// <param name="processes">The ids of the processes that may have opened them.</param>
    /// <param name="folder">Only files on its disk count, and those of containers. Others are in memory, or in volumes with a disk of their
    /// own.</param>
    public static DiskUsage OfDeletedFiles(IEnumerable<string> processes, string folder)
    {
        using var top = Find(folder);
        var disk = top?.Identity.Device;
        var (sum, left, known) = (default(DiskUsage), OpenFiles.MaxCount, new HashSet<(uint, ulong, ulong)>());
        foreach (var file in OpenFiles.Of(processes))
        {
            if (left-- == 0) return Immeasurable;
            try
            {
                // The kernel does not return a path that is too long.
                if (new FileInfo(file).LinkTarget?.EndsWith(" (deleted)", StringComparison.Ordinal) == false) continue;
                using var inode = Inode.At(file);
                var identity = inode.Identity;
                if (inode.Kind == InodeKind.File && identity.Names == 0
                    && (identity.Device == disk || Posix.FileSystem(file).IsOverlay) && known.Add(identity))
                    sum += new DiskUsage(inode.AllocatedBytes, 1);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // It has just been closed.
            }
        }

        return sum;
    }

    // Each name of a file gets a part. All are in the same folder at the top, because links cannot lead out of a mount.
    private static DiskUsage Of(Inode inode) =>
        new(inode.AllocatedBytes / (inode.Kind == InodeKind.Folder ? 1 : Math.Max(1, inode.Identity.Names)), 1);

    private static Inode? Find(string path)
    {
        try
        {
            return Path.Exists(path) ? Inode.At(path) : null;
        }
        catch (IOException)
        {
            return null; // it has just been removed
        }
    }
}
