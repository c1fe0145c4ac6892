using MiniKube.Machinery.Client.Events;
using MiniKube.Machinery.Hosting.Loops;
using MiniKube.Node.Kubelet.Images;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Runtime;
using MiniKube.Node.Kubelet.Volumes;
using MiniKube.Node.Kubelet.Volumes.Types.Image;

namespace MiniKube.Node.Kubelet.Containers;

/// <summary>Gives each new container a folder for each <c>VOLUME</c> of its image, with the image's files. Unlike Kubernetes, which leaves
/// this to the runtime, the kubelet keeps them in the container's folder. There they count as ephemeral storage from the first copied byte,
/// and end with the pod. Thread-safe.</summary>
/// <param name="readConfig">Takes the ID of an image.</param>
internal sealed class ImageVolumes(
    Func<string, CancellationToken, Task<ImageConfig>> readConfig, IImageContents contents, KubeletPaths paths, IEventRecorder events)
{
    private const int MaxVolumes = 256;
    private const UnixFileMode NewFolder = (UnixFileMode)0b111_101_101;

    private readonly KeyedLocks _byImage = new();

    /// <summary>Removes the volumes of the container's previous instance, and creates new ones. A <c>VOLUME</c> that cannot be created
    /// stays in the writable layer, with a warning.</summary>
    /// <param name="mounts">What else the container mounts.</param>
    /// <exception cref="IOException">The image cannot be read now.</exception>
    public async Task<IReadOnlyList<Cri.Mount>> CreateAsync(StartContext context, Container container, string image,
        IReadOnlyList<Cri.Mount> mounts, CancellationToken cancellationToken)
    {
        FolderRemoval.Remove(FolderOf(context.Pod, container));
        try
        {
            var config = await readConfig(image, cancellationToken);
            var volumes = config.Volumes.Except(mounts.Select(mount => mount.ContainerPath)).ToList();
            if (volumes.Count == 0) return [];
            if (volumes.Count > MaxVolumes) return Ignore(context.Pod, container, volumes, $"an image can have at most {MaxVolumes}");
            return await WithImageAsync(context.Pod, image, root => FillAsync(context.Pod, container, root,
                Plan(context, container, root, config with { Volumes = volumes }, mounts), cancellationToken), cancellationToken);
        }
        catch (VolumeException e) when (e.InnerException is NotSupportedException)
        {
            return []; // this runtime is not ours, and has its own setting for them
        }
        catch (Exception e) when (e is RuntimeException or VolumeException or UnauthorizedAccessException)
        {
            throw new IOException($"failed to create the volumes of the image: {e.Message}", e);
        }
    }

    /// <summary>The guards of runc and gVisor refuse nested volumes, and gVisor's also a working directory in a volume.</summary>
    private static ImageVolumePlan Plan(StartContext context, Container container, string root, ImageConfig config,
        IReadOnlyList<Cri.Mount> mounts)
    {
        var handler = context.Runtime.Sandbox?.Handler;
        var mayNest = handler != "runsc" && (handler != "runc" || container.SecurityContext?.Privileged == true);
        var workingDir = container.WorkingDir is { Length: > 0 } own ? own : config.WorkingDir;
        string[] others = [.. mounts.Select(mount => mount.ContainerPath), "/etc/resolv.conf"];
        return ImageVolumePlan.Of(root, config.Volumes, others, mayNest, handler == "runsc" ? workingDir : null);
    }

    private async Task<Cri.Mount[]> WithImageAsync(Pod pod, string image, Func<string, Task<Cri.Mount[]>> use,
        CancellationToken cancellationToken)
    {
        // The key does not name the pod, so that the next use of the image releases what a crash has left.
        var (key, root) = ("volumes-" + image, paths.CheckedImage(pod.Uid));
        using var turn = await _byImage.EnterAsync(image, cancellationToken);
        try
        {
            Directory.CreateDirectory(root);
            await contents.MountAsync(key, image, root, cancellationToken);
            return await use(root);
        }
        finally
        {
            VolumeFolders.Remove(root);
            await contents.ReleaseAsync(key, CancellationToken.None);
        }
    }

    private async Task<Cri.Mount[]> FillAsync(Pod pod, Container container, string root, ImageVolumePlan plan,
        CancellationToken cancellationToken)
    {
        if (plan.Blocked.Count > 0)
            Ignore(pod, container, plan.Blocked, "the runtime cannot mount it around another volume or the working directory");
        string[] present = [.. plan.Mounted.Where(path => Directory.Exists(root + path))];
        // The copy counts toward the limit, and must leave the container its room.
        if (container.Resources?.Limits is { } limits && limits.TryGetValue("ephemeral-storage", out var limit)
            && present.Select(path => DiskUsage.Of(root + path, cancellationToken).Bytes).Aggregate(0L, DiskUsage.Add) > limit.Value / 10)
            return Ignore(pod, container, plan.Mounted, "its files exceed a tenth of the container's limit for ephemeral-storage");
        var folder = FolderOf(pod, container);
        try
        {
            var copy = Directory.CreateDirectory(Path.Combine(folder, "copy")).FullName;
            if (present.Length > 0) await NodeScript.RunAsync("copy-image-volumes.sh", [root, copy, .. present.Select(path => path[1..])]);
            foreach (var path in plan.Mounted.Concat(plan.Subfolders)) Directory.CreateDirectory(copy + path, NewFolder);
            Cri.Mount[] mounts = [.. plan.Mounted.Select((path, i) =>
                new Cri.Mount { ContainerPath = path, HostPath = $"{folder}/{i}", SelinuxRelabel = true })];
            // The runtime gets no path of the node that has a name from the image.
            foreach (var mount in mounts) Posix.Rename(copy + mount.ContainerPath, mount.HostPath);
            FolderRemoval.Remove(copy);
            return mounts;
        }
        catch (IOException e)
        {
            FolderRemoval.Remove(folder);
            return Ignore(pod, container, plan.Mounted, $"its files could not be copied: {Shorten(e.Message)}");
        }
    }

    private string FolderOf(Pod pod, Container container) => Path.Combine(paths.Container(pod.Uid, container.Name), "volumes");

    private Cri.Mount[] Ignore(Pod pod, Container container, IEnumerable<string> volumes, string reason)
    {
        events.Event(pod.Part(container.Name), "Warning", "ImageVolumeIgnored",
            $"The image's VOLUME {Shorten(string.Join(", ", volumes))} stays in the container's root file system: {reason}");
        return [];
    }

    private static string Shorten(string text) => text.Length <= 300 ? text : text[..300] + "...";
}
