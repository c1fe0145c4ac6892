using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Volumes.Claims;

namespace MiniKube.Node.Kubelet.Volumes.Types.HostPath;

/// <summary>A path of the node itself, from the pod or from a PersistentVolume, checked against the type that is expected there.</summary>
public sealed class HostPathType(StandardPaths? standard = null) : IVolumeType
{
    private readonly StandardPaths _standard = standard ?? new();

    public string Name => "kubernetes.io/host-path";

    public bool Handles(ResolvedVolume volume) => Source(volume) is not null && !volume.IsBlock;

    public Task<MountedVolume> PublishAsync(VolumeContext context, CancellationToken cancellationToken)
    {
        var source = Source(context.Source)!;
        var path = Check(_standard.ToOwn(source.Path), source.Type);
        return Task.FromResult(new MountedVolume(path, context.Source.IsReadOnly)
        {
            Meter = context.Source.Persistent is null ? null : VolumeMeter.OfFileSystem(path),
            // Other runtime handlers may refuse nested mounts. Their pods see what the node has mounted there.
            Subfolders = string.IsNullOrEmpty(context.Pod.Spec?.RuntimeClassName) ? [.. Subfolders(source.Path)] : [],
        });
    }

    /// <summary>Such as <c>pods</c> in <c>/var/log</c>. A read-only volume must already have the mount point.</summary>
    private IEnumerable<(string Name, string HostPath)> Subfolders(string path) =>
        from folder in _standard.Inside(path)
        let own = _standard.ToOwn(folder)
        where own != folder && new DirectoryInfo(folder) is { Exists: true, LinkTarget: null }
        select (Path.GetFileName(folder), own);

    private static HostPathVolumeSource? Source(ResolvedVolume volume) =>
        volume.Persistent is { } persistent ? persistent.Spec?.HostPath : volume.Volume.HostPath;

    /// <exception cref="VolumeException">The path is not what the type says.</exception>
    public static string Check(string path, string? type)
    {
        switch (type)
        {
            case null or "":
                return path;
            case "DirectoryOrCreate" when !Path.Exists(path):
                Directory.CreateDirectory(path);
                return path;
            case "FileOrCreate" when !Path.Exists(path):
                CreateFile(path);
                return path;
        }
        var (wanted, name) = type switch
        {
            "Directory" or "DirectoryOrCreate" => (InodeKind.Folder, "a directory"),
            "File" or "FileOrCreate" => (InodeKind.File, "a file"),
            "Socket" => (InodeKind.Socket, "a socket file"),
            "CharDevice" => (InodeKind.CharDevice, "a character device"),
            "BlockDevice" => (InodeKind.BlockDevice, "a block device"),
            _ => throw new VolumeException($"{type} is an invalid volume type"),
        };
        var found = KindOf(path);
        if (found == wanted) return path;
        var unknown = $"hostPath type check failed, {path} is not {name}, unable to determine its type";
        throw new VolumeException(found switch
        {
            null => $"{unknown}: path \"{path}\" does not exist",
            InodeKind.Other => $"{unknown}: only recognise file, directory, socket, block device and character device",
            InodeKind.Folder => $"hostPath type check failed: {path} is not {name}, it's a Directory",
            _ => $"hostPath type check failed: {path} is not {name}, it's a {found}",
        });
    }

    /// <returns>Null if there is no such path.</returns>
    internal static InodeKind? KindOf(string path)
    {
        if (!Path.Exists(path)) return null;
        using var found = Inode.At(path);
        return found.Kind;
    }

    private static void CreateFile(string path)
    {
        try
        {
            using var file = File.Open(path, FileMode.CreateNew);
        }
        catch (IOException e)
        {
            throw new VolumeException($"open {path}: {e.Message}", e);
        }
    }
}
