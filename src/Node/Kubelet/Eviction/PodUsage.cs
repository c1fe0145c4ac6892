using MiniKube.Node.Kubelet.Containers;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Resources;
using MiniKube.Node.Kubelet.Runtime;
using MiniKube.Node.Kubelet.Volumes;

namespace MiniKube.Node.Kubelet.Eviction;

/// <summary>What a pod uses of its node, in bytes. Disks are measured only if the pod has a limit for them or all pods are compared.
/// </summary>
/// <param name="Memory">Includes what ended pods of its namespace have left behind, because any pod there may be holding it.</param>
/// <param name="Containers">The writable layers, logs and termination messages of the containers, by name.</param>
/// <param name="EmptyDirs">The emptyDir volumes on the disk, by name.</param>
public sealed record PodUsage(
    Pod Pod, long Memory, IReadOnlyDictionary<string, long> Containers, IReadOnlyDictionary<string, long> EmptyDirs)
{
    /// <summary>The files in /etc that the node provides, and files that were deleted but are still open.</summary>
    public long OtherFiles { get; init; }

    /// <summary>The number of files on the disk.</summary>
    public long Files { get; init; }

    /// <summary>The measurement of the pod's disk usage has not finished yet.</summary>
    public bool IsUnmeasured { get; init; }

    /// <summary>The number of processes and threads.</summary>
    public long Tasks { get; init; }

    public long Disk => Containers.Values.Concat(EmptyDirs.Values).Aggregate(OtherFiles, DiskUsage.Add);
}

/// <summary>Measures what pods use: writable layers by the runtime, everything else by the kernel.</summary>
/// <param name="findLayer">Returns the folder of a container's writable layer, given its ID, or null.</param>
public sealed class PodUsageReader(IContainerRuntime runtime, IPodCgroups cgroups, string cgroupRoot, KubeletPaths paths, ILogger log,
    Func<string, CancellationToken, Task<string?>> findLayer, IDiskWalks<PodUsage> diskWalks)
{
    /// <param name="hasDisks">Whether to measure disk space, too. If that takes long, the previous result is returned.</param>
    /// <exception cref="RuntimeException">The runtime did not answer.</exception>
    public async Task<IReadOnlyList<PodUsage>> ReadAsync(IReadOnlyList<Pod> pods, bool hasDisks, CancellationToken cancellationToken)
    {
        var stats = (await StatsAsync(cancellationToken))
            .ToLookup(s => s.Attributes?.Labels.GetValueOrDefault(RuntimeLabels.PodUid) ?? "", StringComparer.Ordinal);
        var containers = (hasDisks ? await runtime.ListContainersAsync(null, cancellationToken) : [])
            .ToLookup(c => c.Labels.GetValueOrDefault(RuntimeLabels.PodUid, ""), StringComparer.Ordinal);
        var leftBehind = pods.Select(p => p.Namespace).Distinct()
            .ToDictionary(ns => ns, ns => cgroups.MeasureNamespace(CgroupPath.ForNamespace(cgroupRoot, ns)).LeftBehind);
        var usages = new List<PodUsage>();
        var walks = new List<(string, string, Func<CancellationToken, PodUsage>)>();
        foreach (var pod in pods)
        {
            var now = cgroups.Measure(CgroupPath.ForPod(cgroupRoot, pod));
            var memory = Math.Max(now.MemoryBytes, stats[pod.Uid].Sum(s => (long)(s.Memory?.WorkingSetBytes?.Value ?? 0)))
                + leftBehind[pod.Namespace];
            var usage = new PodUsage(pod, memory, new Dictionary<string, long>(), new Dictionary<string, long>()) { Tasks = now.Tasks };
            var unmeasured = await UnmeasuredAsync(containers[pod.Uid], stats[pod.Uid], cancellationToken);
            usages.Add(usage);
            walks.Add((pod.Namespace, pod.Uid, token => WithDisks(usage, [.. stats[pod.Uid]], unmeasured, now.Processes, token)));
        }
        if (!hasDisks) return usages;
        var latest = await diskWalks.MeasureAsync(walks, cancellationToken);
        return [.. usages.Select(u => latest.TryGetValue(u.Pod.Uid, out var disks)
            ? disks with { Pod = u.Pod, Memory = u.Memory, Tasks = u.Tasks }
            : u with { IsUnmeasured = true })];
    }

    /// <summary>Stops measuring the disks of all other pods, and forgets their results.</summary>
    public void KeepOnly(IEnumerable<Pod> pods) => diskWalks.KeepOnly(pods.Select(p => p.Uid));

    /// <summary>Stops measuring disks, and forgets the results.</summary>
    public void Reset() => diskWalks.Reset();

    /// <summary>Measures the logs of a pod, by container name.</summary>
    /// <exception cref="IOException">They were removed meanwhile.</exception>
    public static Dictionary<string, DiskUsage> Logs(Pod pod, KubeletPaths paths, CancellationToken cancellationToken = default) =>
        pod.Spec.AllContainers().ToDictionary(c => c.Name,
            c => DiskUsage.Of(Path.Combine(SandboxConfig.LogDirectory(paths.Logs, pod), c.Name), cancellationToken),
            StringComparer.Ordinal);

    /// <summary>Returns an empty list if the runtime times out. The kubelet then measures usage directly.</summary>
    private async Task<IReadOnlyList<Cri.ContainerStats>> StatsAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await runtime.ListContainerStatsAsync(cancellationToken);
        }
        catch (RuntimeException e) when (e.Code == "DeadlineExceeded")
        {
            return [];
        }
    }

    /// <summary>The folders of the layers that the runtime has not measured, by container name. A pod can cause that with very deep
    /// folders, or with a container whose start hangs.</summary>
    private async Task<ILookup<string, string>> UnmeasuredAsync(IEnumerable<Cri.Container> containers,
        IEnumerable<Cri.ContainerStats> stats, CancellationToken cancellationToken)
    {
        var measured = stats.Where(s => s.WritableLayer?.InodesUsed?.Value > 0).Select(s => s.Attributes.Id);
        var layers = new List<(string Name, string Folder)>();
        foreach (var container in containers.ExceptBy(measured, c => c.Id))
        {
            try
            {
                // A link leads to the pod's own disk, where the layer is measured with the container's folder.
                if (await findLayer(container.Id, cancellationToken) is { } folder && new FileInfo(folder).LinkTarget is null)
                    layers.Add((container.Metadata.Name, folder));
            }
            catch (VolumeException e)
            {
                log.EvictionFailed(e.Message);
            }
        }
        return layers.ToLookup(l => l.Name, l => l.Folder, StringComparer.Ordinal);
    }

    private PodUsage WithDisks(PodUsage usage, IReadOnlyList<Cri.ContainerStats> stats, ILookup<string, string> unmeasured,
        IEnumerable<string> processes, CancellationToken cancellationToken)
    {
        DiskUsage Of(string path) => DiskUsage.Of(path, cancellationToken);
        var pod = usage.Pod;
        var logs = Logs(pod, paths, cancellationToken);
        var containers = pod.Spec.AllContainers().ToDictionary(c => c.Name, c => logs[c.Name]
            + Of(paths.Container(pod.Uid, c.Name)) + Layers(stats.Where(s => s.Attributes?.Metadata?.Name == c.Name))
            + unmeasured[c.Name].Aggregate(default(DiskUsage), (sum, folder) => sum + Of(folder)), StringComparer.Ordinal);
        var volumes = (pod.Spec?.Volumes ?? []).Where(v => v.EmptyDir is { Medium: null or "" })
            .ToDictionary(v => v.Name, v => Of(paths.EmptyDir(pod.Uid, v.Name)), StringComparer.Ordinal);
        var named = containers.Values.Concat(volumes.Values).Aggregate(default(DiskUsage), (sum, part) => sum + part);
        var layerOnPodDisk = containers.Keys.Select(name => paths.Layer(pod.Uid, name)).FirstOrDefault(Directory.Exists);
        var total = layerOnPodDisk is not null
            ? logs.Values.Aggregate(DiskUsage.OfFileSystem(layerOnPodDisk), (sum, part) => sum + part)
            : SystemFiles.Names.Select(n => Of(paths.SystemFile(pod.Uid, n)))
                .Aggregate(named + DiskUsage.OfDeletedFiles(processes, paths.Pods), (sum, file) => sum + file);
        return usage with
        {
            Containers = Bytes(containers),
            EmptyDirs = Bytes(volumes),
            OtherFiles = Math.Max(0, total.Bytes - named.Bytes),
            Files = total.Files,
        };
    }

    private static DiskUsage Layers(IEnumerable<Cri.ContainerStats> stats) => stats
        .Select(s => new DiskUsage((long)(s.WritableLayer?.UsedBytes?.Value ?? 0), (long)(s.WritableLayer?.InodesUsed?.Value ?? 0)))
        .Aggregate(default(DiskUsage), (sum, layer) => sum + layer);

    public static Dictionary<string, long> Bytes(Dictionary<string, DiskUsage> usages) =>
        usages.ToDictionary(u => u.Key, u => u.Value.Bytes, StringComparer.Ordinal);
}
