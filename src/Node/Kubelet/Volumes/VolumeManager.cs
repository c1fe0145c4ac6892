using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Volumes.Claims;
using MiniKube.Node.Kubelet.Volumes.State;
using MiniKube.Node.Kubelet.Volumes.Types;
using MiniKube.Node.Kubelet.Volumes.Types.Csi;

namespace MiniKube.Node.Kubelet.Volumes;

/// <summary>All volumes of one pod, by name, and the earliest moment one of them wants refreshing.</summary>
public sealed record PodVolumes(IReadOnlyDictionary<string, MountedVolume> ByName, DateTimeOffset? RefreshAt)
{
    /// <summary>The supplemental groups that the pod's PersistentVolumes ask for.</summary>
    public IReadOnlyList<long> Groups { get; init; } = [];
}

/// <summary>Sets a pod's volumes up before its containers start, refreshes them while it runs, and removes them after it.</summary>
public sealed class VolumeManager(
    IVolumeLifecycle lifecycle, ClaimResolver claims, VolumeRecords records, IReadOnlyList<IPodGuard> guards, KubeletPaths paths,
    TimeProvider time)
{
    /// <exception cref="VolumeException">A volume cannot be set up; the message names it, in the words of a FailedMount event.</exception>
    public async Task<PodVolumes> SetUpAsync(Pod pod, PodFacts facts, CancellationToken cancellationToken)
    {
        var mounted = new Dictionary<string, MountedVolume>(StringComparer.Ordinal);
        var groups = new List<long>();
        DateTimeOffset? refresh = null;
        foreach (var volume in UsedVolumes(pod))
        {
            var context = new VolumeContext(pod, await ResolveAsync(pod, volume, cancellationToken), facts) { Now = time.GetUtcNow() };
            var result = await lifecycle.SetUpAsync(context, cancellationToken);
            mounted[volume.Name] = result;
            if (ClaimResolver.GroupOf(context.Source) is { } group) groups.Add(group);
            if (result.RefreshAt is { } at && (refresh is null || at < refresh)) refresh = at;
        }
        return new PodVolumes(mounted, refresh) { Groups = groups };
    }

    /// <summary>Unmounts and deletes what belongs to the pod on this node, its logs excepted. Idempotent.</summary>
    /// <exception cref="VolumeException">Something could not be unmounted. Nothing of it was deleted.</exception>
    public async Task TearDownAsync(string podUid, CancellationToken cancellationToken)
    {
        var problems = new List<string>();
        try
        {
            // A kubelet that was killed may have left these, and they would keep the volumes busy.
            VolumeFolders.Unmount(paths.SubPaths(podUid));
            foreach (var guard in guards) problems.AddRange(await TryAsync(() => guard.PreTearDownVolumesAsync(podUid)));
            foreach (var record in records.List().Where(r => r.PodUid == podUid))
                problems.AddRange(await TryAsync(() => lifecycle.TearDownAsync(record, cancellationToken)));
            if (problems.Count > 0) throw new VolumeException(string.Join("; ", problems));
            VolumeFolders.Remove(paths.Pod(podUid));
            VolumeFolders.Remove(paths.PodInMemory(podUid));
        }
        catch (IOException e)
        {
            throw new VolumeException(e.Message, e);
        }
    }

    /// <summary>The pods that have something here.</summary>
    public IReadOnlyList<string> KnownPods() =>
        [.. new[] { paths.Pods, paths.Memory }.Where(Directory.Exists)
            .SelectMany(Directory.EnumerateDirectories)
            .Select(d => Path.GetFileName(d))
            .Concat(records.List().Select(r => r.PodUid))
            .Distinct()];

    /// <summary>The attached volumes that must not be detached from the node, as its status names them.</summary>
    public IReadOnlyList<string> InUse() =>
        [.. records.List().Where(r => r.Type == CsiType.TypeName).Select(r => r.Device).OfType<string>().Distinct()
            .Order(StringComparer.Ordinal)];

    /// <summary>The local volumes of pods that are limited to the size of their claims.</summary>
    public IReadOnlyList<VolumeRecord> LimitedFolders() => [.. records.List().Where(r => r.Source.FolderLimit is not null)];

    public IReadOnlyList<VolumeRecord> Records() => records.List();

    /// <summary>Reads what an earlier kubelet recorded, and prepares the folders, and the memory file system if the machine allows one.
    /// </summary>
    public void Prepare()
    {
        records.Load();
        KubeletPaths.MakePrivate(paths.Pods);
        Directory.CreateDirectory(paths.Memory);
        try
        {
            if (!Posix.IsMountPoint(paths.Memory)) Posix.MountMemory(paths.Memory, 0, KubeletPaths.PrivateFolder, 0);
            KubeletPaths.MakePrivate(paths.Projected);
        }
        catch (IOException)
        {
            // Without the right to mount, a private folder has to do.
        }
        // Also where an older kubelet mounted it.
        KubeletPaths.MakePrivate(paths.Memory);
    }

    // The source of a volume that no container uses does not have to exist.
    private static IEnumerable<Volume> UsedVolumes(Pod pod)
    {
        var used = pod.Spec.AllContainers()
            .SelectMany(c => (c.Env ?? []).Select(e => e.ValueFrom?.FileKeyRef?.VolumeName)
                .Concat((c.VolumeMounts ?? []).Select(m => m.Name))
                .Concat((c.VolumeDevices ?? []).Select(d => d.Name)))
            .ToHashSet(StringComparer.Ordinal);
        return (pod.Spec?.Volumes ?? []).Where(v => used.Contains(v.Name));
    }

    // What a claim led to is kept: it cannot change, and the API server may be away.
    private async Task<ResolvedVolume> ResolveAsync(Pod pod, Volume volume, CancellationToken cancellationToken)
    {
        if (records.Find(pod.Uid, volume.Name) is { } known) return known.Source;
        try
        {
            return await claims.ResolveAsync(pod, volume, cancellationToken);
        }
        catch (Exception e) when (e is VolumeException { IsComplete: false } or ObjectUnavailableException)
        {
            throw VolumeException.Unprocessed(volume.Name, e);
        }
    }

    /// <summary>Returns the failure of a step instead of throwing it, so that the other steps still run.</summary>
    private static async Task<IEnumerable<string>> TryAsync(Func<Task> step)
    {
        try
        {
            await step();
            return [];
        }
        catch (Exception e) when (e is VolumeException or IOException)
        {
            return [e.Message];
        }
    }
}
