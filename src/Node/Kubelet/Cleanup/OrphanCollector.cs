using MiniKube.Node.Kubelet.Devices;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Pods;
using MiniKube.Node.Kubelet.Resources;
using MiniKube.Node.Kubelet.Runtime;
using MiniKube.Node.Kubelet.Volumes;

namespace MiniKube.Node.Kubelet.Cleanup;

/// <summary>Finds what pods that nobody wants have left: sandboxes, folders, mounts, devices, logs, cgroups. Only to be run once the
/// pods of the API server are known. The sandboxes of static pods stay until the manifests have been applied.</summary>
public sealed class OrphanCollector(
    PodManager pods, IContainerRuntime runtime, VolumeManager volumes, IPodCgroups cgroups, KubeletPaths paths, string cgroupRoot,
    Task manifestsApplied, ILogger log)
{
    internal PodDevices Devices { get; init; } = PodDevices.None;

    /// <exception cref="RuntimeException">The runtime did not answer.</exception>
    public async Task RunOnceAsync(CancellationToken cancellationToken)
    {
        var running = new HashSet<string>(StringComparer.Ordinal);
        foreach (var sandbox in await runtime.ListPodSandboxesAsync(null, cancellationToken))
        {
            var uid = sandbox.Labels[RuntimeLabels.PodUid];
            var isUndecided = !manifestsApplied.IsCompleted && StaticManifest.IsStatic(PodOf(sandbox));
            if (!running.Add(uid) || isUndecided || pods.Knows(uid)) continue;
            log.CleanedUp("orphaned pod", $"{sandbox.Metadata.Namespace}/{sandbox.Metadata.Name}");
            pods.RemoveOrphan(PodOf(sandbox));
        }
        bool Unwanted(string uid) => !running.Contains(uid) && !pods.Knows(uid);
        foreach (var uid in volumes.KnownPods().Where(Unwanted)) await TryAsync(uid, volumes.TearDownAsync, cancellationToken);
        foreach (var uid in Devices.Holders().Where(Unwanted)) await TryAsync(uid, Devices.ReleaseAsync, cancellationToken);
        foreach (var (uid, path) in cgroups.List(cgroupRoot))
        {
            if (Unwanted(uid)) cgroups.Remove(path);
        }
        foreach (var folder in FolderListing.Folders(paths.Logs))
        {
            if (Path.GetFileName(folder).Split('_') is [_, _, var uid] && Unwanted(uid)) FolderRemoval.Remove(folder);
        }
    }

    // One that cannot be removed must not keep the others.
    private async Task TryAsync(string podUid, Func<string, CancellationToken, Task> remove, CancellationToken cancellationToken)
    {
        try
        {
            await remove(podUid, cancellationToken);
        }
        catch (Exception e) when (e is VolumeException or DeviceException)
        {
            log.CleanUpFailed($"orphaned pod {podUid}: {e.Message}");
        }
    }

    /// <summary>What is known of a pod from its sandbox alone.</summary>
    public static Pod PodOf(Cri.PodSandbox sandbox) => new()
    {
        ApiVersion = "v1",
        Kind = "Pod",
        Metadata = new ObjectMeta
        {
            Name = sandbox.Metadata.Name,
            Namespace = sandbox.Metadata.Namespace,
            Uid = sandbox.Labels[RuntimeLabels.PodUid],
            Annotations = sandbox.Annotations.ToDictionary(StringComparer.Ordinal),
        },
        Spec = new PodSpec { Containers = [] },
    };
}
