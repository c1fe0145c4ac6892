namespace MiniKube.Node.Kubelet.Volumes;

/// <summary>Gives a volume to the group that a pod names in <c>fsGroup</c>. Other pods may write to the volume meanwhile, so everything is
/// changed by its open descriptor, and links are not followed.</summary>
public static class VolumeOwnership
{
    private const int MaxDepth = 256;
    private const UnixFileMode ForFiles = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.GroupWrite;
    private const UnixFileMode ForFolders = ForFiles | UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.SetGroup;

    /// <param name="changePolicy">With <c>OnRootMismatch</c>, a volume whose root folder is already right is left as it is.</param>
    /// <exception cref="IOException">Something cannot be changed, or the folders are too deep.</exception>
    public static void Apply(string path, long group, string? changePolicy, CancellationToken cancellationToken)
    {
        using var root = Inode.At(path);
        if (changePolicy == "OnRootMismatch" && root.Group == group && root.Mode.HasFlag(ForFolders)) return;
        // The root is changed last, so if it is right, an earlier walk has finished.
        if (!FolderWalk.TryVisit(root, MaxDepth, inode => Change(inode, group), cancellationToken))
            throw new IOException($"the volume has more than {MaxDepth} levels of folders");
    }

    private static void Change(Inode inode, long group)
    {
        inode.SetGroup(group);
        if (inode.Kind != InodeKind.Link)
            File.SetUnixFileMode(inode.Path, inode.Mode | (inode.Kind == InodeKind.Folder ? ForFolders : ForFiles));
    }
}
