namespace MiniKube.Node.Kubelet.Files;

/// <summary>Opens what the node keeps of a container, its logs for one, at <c>&lt;root&gt;/&lt;pod&gt;/&lt;container&gt;/&lt;file&gt;</c>.
/// A pod that may write to the node's log folder could put links there, to have the kubelet read or write other files; below the root none
/// is followed.</summary>
public static class ContainerFile
{
    private const UnixFileMode FolderMode = (UnixFileMode)0b111_101_101;

    /// <summary>The folder that the file lies in.</summary>
    /// <param name="create">Whether missing folders are created.</param>
    /// <exception cref="IOException">It does not exist, or a link is in the way.</exception>
    public static Inode OpenFolder(string path, bool create = false)
    {
        var folder = Path.GetDirectoryName(path)!;
        var root = Path.GetDirectoryName(Path.GetDirectoryName(folder)) ?? "/";
        if (create) Directory.CreateDirectory(root);
        using var trusted = Inode.At(root);
        return InnerPath.Open(trusted, Path.GetRelativePath(root, folder), create ? FolderMode : null, followLinks: false);
    }

    /// <exception cref="IOException">It does not exist, is not a regular file, or the path has a link.</exception>
    public static FileStream OpenRead(string path)
    {
        using var folder = OpenFolder(path);
        return OpenRead(folder, Path.GetFileName(path));
    }

    /// <inheritdoc cref="OpenRead(string)"/>
    public static FileStream OpenRead(Inode folder, string name)
    {
        using var file = InnerPath.Open(folder, name, followLinks: false);
        return file.OpenRead();
    }
}
