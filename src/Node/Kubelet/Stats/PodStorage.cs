using MiniKube.Node.Kubelet.Containers;
using MiniKube.Node.Kubelet.Eviction;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Volumes.State;

namespace MiniKube.Node.Kubelet.Stats;

/// <summary>The disk usage of a pod, except for its writable layers, which the runtime measures.</summary>
/// <param name="Logs">By container name.</param>
/// <param name="Ephemeral">Its logs, its emptyDir volumes on the disk, and the files in /etc that the node provides.</param>
public sealed record PodStorage(IReadOnlyDictionary<string, DiskUsage> Logs, IReadOnlyList<VolumeStats> Volumes, DiskUsage Ephemeral)
{
    /// <summary>Walks folders, which takes as long as the pod likes.</summary>
    public static PodStorage Measure(Pod pod, IEnumerable<VolumeRecord> records, KubeletPaths paths, Time now,
        CancellationToken cancellationToken)
    {
        var logs = PodUsageReader.Logs(pod, paths, cancellationToken);
        var ephemeral = SystemFiles.Names.Select(name => DiskUsage.Of(paths.SystemFile(pod.Uid, name), cancellationToken))
            .Concat(logs.Values).Aggregate(default(DiskUsage), (sum, part) => sum + part);
        var volumes = new List<VolumeStats>();
        foreach (var record in records.OrderBy(r => r.Name, StringComparer.Ordinal))
        {
            var (source, volume) = (record.Source, record.Source.Volume);
            if (record.Mounted?.HostPath is not { } folder || source.IsBlock || volume.Image is not null
                || (volume.HostPath ?? source.Persistent?.Spec?.HostPath) is not null)
                continue;
            var isFileSystem = volume.Csi is not null || (source.Persistent is not null && source.FolderLimit is null);
            var used = isFileSystem ? DiskUsage.OfFileSystem(folder) : DiskUsage.Of(folder, cancellationToken);
            if (volume.EmptyDir is { Medium: null or "" }) ephemeral += used;
            var claim = source.Persistent?.Spec?.ClaimRef?.Name is { } name ? new PvcReference(name, pod.Namespace) : null;
            volumes.Add(new VolumeStats(On(DiskRoom.Read(folder), used, now), record.Name, claim));
        }
        return new PodStorage(logs, volumes, ephemeral);
    }

    public static FsStats On(DiskRoom disk, DiskUsage used, Time now) =>
        new(now, disk.Available, disk.Total, used.Bytes, disk.FilesAvailable, disk.FilesTotal, used.Files);
}
