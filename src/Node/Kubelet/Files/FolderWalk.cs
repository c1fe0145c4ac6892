namespace MiniKube.Node.Kubelet.Files;

/// <summary>Visits everything in a folder that containers can change meanwhile. Links are not followed. A large folder is visited once,
/// even if it is moved to where the walk has not been yet.</summary>
public static class FolderWalk
{
    /// <summary>A folder is remembered if another visit would take this many steps. A remembered subfolder takes only one.</summary>
    private const int ManyEntries = 256;

    /// <summary>Limits the memory of a walk. It takes 25 million entries to reach this.</summary>
    private const int RememberedFolders = 100_000;

    /// <param name="maxDepth">Each level keeps file descriptors open.</param>
    /// <param name="visit">Is called for a folder after its content, and for the root last.</param>
    /// <returns>False if the walk has stopped because the folders are too deep.</returns>
    /// <exception cref="IOException">Something cannot be opened.</exception>
    public static bool TryVisit(Inode root, int maxDepth, Action<Inode> visit, CancellationToken cancellationToken)
    {
        var seen = new HashSet<(ulong Device, ulong Number)>();
        long entries = 0;
        return Visit(root, 0);

        bool Visit(Inode inode, int depth)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var before = ++entries;
            if (inode.Kind == InodeKind.Folder)
            {
                var (_, device, number) = inode.Identity;
                if (!seen.Add((device, number))) return true;
                if (depth == maxDepth) return false;
                foreach (var name in inode.Names())
                {
                    using var child = inode.Find(name);
                    if (child is not null && !Visit(child, depth + 1)) return false;
                }
                if (entries - before >= ManyEntries && seen.Count <= RememberedFolders) entries = before;
                else seen.Remove((device, number));
            }
            visit(inode);
            return true;
        }
    }
}
