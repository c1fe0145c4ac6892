using System.Collections.Concurrent;
using MiniKube.Machinery.Hosting.Loops;
using MiniKube.Machinery.Limits;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Protections.VerifiedPulls;
using MiniKube.Node.Kubelet.Volumes;
using MiniKube.Node.Kubelet.Volumes.Types.Image;

namespace MiniKube.Node.Kubelet.Protections.ImageChecks;

/// <summary>To create a container, containerd reads files of its image without checking them. With a device or a huge file as /etc/passwd
/// or /etc/group, a pod could use up the memory of the node. From a checkpoint, it takes the annotations of the container and the name of
/// another image. Each image is checked before its first use. Thread-safe.</summary>
public sealed class ImageCheck(IImageContents contents, KubeletPaths paths) : IPodGuard
{
    public const int MaxBytes = 4 * 1024 * 1024;

    public static readonly Limit UserFiles = new("image-user-files", MaxBytes, "bytes")
    {
        IsForTenants = true,
        Rule = "The files /etc/passwd and /etc/group of an image, which containerd reads into memory. They must be regular files, or "
            + "direct links to such files. Otherwise the container does not start.",
        InKubernetes = "No limit.",
    };

    private const int MaxLinks = 16;

    /// <summary>The first file that containerd 2.1 and later read from an image whose manifest says that it is a checkpoint.</summary>
    private const string CheckpointFile = "/spec.dump";

    /// <summary>The maximum length, in characters. A path that exceeded the kernel's limit would appear not to exist.</summary>
    private const int LongestPath = 512;

    private readonly ConcurrentDictionary<string, bool> _accepted = new(StringComparer.Ordinal);
    private readonly KeyedLocks _locks = new();

    async Task IPodGuard.PreConfigureContainerAsync(Pod pod, string container, string image, CancellationToken cancellationToken)
    {
        if (await ProblemAsync(pod.Uid, image, cancellationToken) is { } problem) throw new ContainerConfigException(problem);
    }

    /// <param name="image">The ID of an image that is on the node.</param>
    /// <returns>Why no container may be created from the image, or null.</returns>
    public async Task<string?> ProblemAsync(string podUid, string image, CancellationToken cancellationToken)
    {
        using var turn = await _locks.EnterAsync(image, cancellationToken);
        if (_accepted.ContainsKey(image)) return null;
        try
        {
            await CheckAsync(paths.CheckedImage(podUid), image, cancellationToken);
            _accepted[image] = true;
            return null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or VolumeException)
        {
            if (e.Message == ContainerdSnapshots.TooManyLayers) return ImageManifest.LayerCount.Refuse(e.Message);
            return e.InnerException is NotSupportedException ? null : $"failed to check the image: {e.Message}";
        }
    }

    private async Task CheckAsync(string folder, string image, CancellationToken cancellationToken)
    {
        var key = "check-" + image;
        try
        {
            Directory.CreateDirectory(folder);
            await contents.MountAsync(key, image, folder, cancellationToken);
            if (Path.Exists(folder + CheckpointFile))
                throw new IOException($"it contains {CheckpointFile}, and checkpoints of containers cannot be restored");
            var etc = Follow(folder, "/etc", links: 1);
            foreach (var name in new[] { "passwd", "group" })
            {
                var file = folder + Follow(folder, Path.Combine(etc, name), MaxLinks);
                if (!File.Exists(file)) continue;
                using var inode = Inode.At(file);
                if (inode.Kind != InodeKind.File || new FileInfo(file).Length > MaxBytes)
                    throw new IOException(UserFiles.Refuse($"/etc/{name} must be a regular file of at most {MaxBytes} bytes"));
            }
        }
        finally
        {
            VolumeFolders.Remove(folder);
            await contents.ReleaseAsync(key, CancellationToken.None);
        }
    }

    /// <summary>Follows only those symbolic links that containerd and the kernel resolve to the same file.</summary>
    private static string Follow(string root, string start, int links)
    {
        for (var path = start; ;)
        {
            if (new FileInfo(root + path).LinkTarget is not { } target) return path;
            path = Path.TrimEndingDirectorySeparator(Path.GetFullPath(target, Path.GetDirectoryName(path)!));
            var returns = target.Split('/').SkipWhile(step => step is "" or "." or "..").Contains("..");
            if (links-- == 0 || returns || path.Length > LongestPath || target.Contains('\uFFFD') || HasLinkedFolder(root, path))
                throw new IOException($"{start} is a symbolic link that does not lead directly to its target");
        }
    }

    private static bool HasLinkedFolder(string root, string path) =>
        Path.GetDirectoryName(path) is { } folder && (new FileInfo(root + folder).LinkTarget is not null || HasLinkedFolder(root, folder));
}
