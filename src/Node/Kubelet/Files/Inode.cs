using Microsoft.Win32.SafeHandles;

namespace MiniKube.Node.Kubelet.Files;

public enum InodeKind
{
    Other,
    File,
    Folder,
    Link,
    Socket,
    CharDevice,
    BlockDevice,
}

/// <summary>A file, folder or other thing in a file system, held by its descriptor. Whoever can write to the folder around it may rename or
/// replace its name, but not exchange what is held here.</summary>
public sealed class Inode : IDisposable
{
    private const uint KindBits = 0xF000;
    private readonly SafeFileHandle _handle;
    private readonly uint _mode;

    private Inode(SafeFileHandle handle)
    {
        _handle = handle;
        (_mode, _, var group) = FolderCalls.Describe(handle);
        Group = group;
    }

    /// <summary>The group that owned it when it was opened.</summary>
    public long Group { get; }

    public InodeKind Kind => (_mode & KindBits) switch
    {
        0x8000 => InodeKind.File,
        0x4000 => InodeKind.Folder,
        0xA000 => InodeKind.Link,
        0xC000 => InodeKind.Socket,
        0x2000 => InodeKind.CharDevice,
        0x6000 => InodeKind.BlockDevice,
        _ => InodeKind.Other,
    };

    public UnixFileMode Mode => (UnixFileMode)(_mode & 0xFFF);

    /// <summary>A path that leads to exactly this, for as long as it is held.</summary>
    public string Path => $"/proc/self/fd/{_handle.DangerousGetHandle()}";

    /// <summary>Opens a path whose folders belong to the kubelet or the administrator; links are followed.</summary>
    /// <exception cref="IOException">It cannot be opened.</exception>
    public static Inode At(string path) => new(FolderCalls.OpenPath(path));

    /// <summary>What bears the name in this folder, a link itself and not what it points to; null when there is nothing.</summary>
    /// <param name="name">One step of a path.</param>
    /// <exception cref="IOException">This is not a folder, or it cannot be opened.</exception>
    public Inode? Find(ReadOnlySpan<byte> name) => FolderCalls.OpenPath(_handle, name) is { } found ? new Inode(found) : null;

    /// <summary>The folder of that name, created if necessary. Another process may put something else there first.</summary>
    /// <exception cref="IOException">It cannot be made.</exception>
    public Inode FindOrMakeFolder(ReadOnlySpan<byte> name, UnixFileMode mode)
    {
        if (Find(name) is { } known) return known;
        var own = FolderCalls.MakeFolder(_handle, name, mode);
        var made = Find(name) ?? throw new IOException("a folder disappeared while it was made");
        // The process's mask has cut the mode.
        if (own && made.Kind == InodeKind.Folder) File.SetUnixFileMode(made.Path, mode);
        return made;
    }

    /// <summary>Removes an empty folder in this one.</summary>
    /// <exception cref="IOException">It cannot be removed.</exception>
    public void RemoveFolder(ReadOnlySpan<byte> name) => FolderCalls.RemoveFolder(_handle, name);

    /// <summary>How many names it has, and what distinguishes it from everything else on the machine.</summary>
    public (uint Names, ulong Device, ulong Number) Identity => FolderCalls.Identify(_handle);

    public long AllocatedBytes => FolderCalls.AllocatedBytes(_handle);

    /// <summary>Where this link points to.</summary>
    public byte[] ReadLink() => FolderCalls.ReadLink(_handle);

    /// <summary>The names in this folder, without <c>.</c> and <c>..</c>.</summary>
    public IEnumerable<byte[]> Names()
    {
        using var open = FolderCalls.OpenFolder(_handle, "."u8);
        while (FolderCalls.NextNames(open) is { Count: > 0 } names)
        {
            foreach (var name in names) yield return name;
        }
    }

    /// <summary>Changes the group of exactly this, even of a link.</summary>
    public void SetGroup(long group) => FolderCalls.ChangeGroup(_handle, group);

    /// <exception cref="IOException">It is not a plain file: reading a pipe or a device may never end.</exception>
    public FileStream OpenRead() => Kind == InodeKind.File
        ? FolderCalls.OpenWithoutWaiting(Path, FileAccess.Read)
        : throw new IOException("not a regular file");

    public void Dispose() => _handle.Dispose();
}
