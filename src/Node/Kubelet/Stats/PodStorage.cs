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
            var source = record.Source;
            if (MeasureVolume(record, now, cancellationToken) is not { } stats) continue;
            if (source.Volume.EmptyDir is { Medium: null or "" }) ephemeral += new DiskUsage(stats.UsedBytes, stats.InodesUsed);
            var claim = source.Persistent?.Spec?.ClaimRef?.Name is { } name ? new PvcReference(name, pod.Namespace) : null;
            volumes.Add(new VolumeStats(stats, record.Name, claim));
        }
        return new PodStorage(logs, volumes, ephemeral);
    }

    public static FsStats On(DiskRoom disk, DiskUsage used, Time now) =>
        new(now, disk.Available, disk.Total, used.Bytes, disk.FilesAvailable, disk.FilesTotal, used.Files);

    internal static FsStats? MeasureVolume(VolumeRecord record, Time now, CancellationToken cancellationToken)
    {
        if (record.Mounted?.Meter is { } meter)
            return meter.Read(cancellationToken) is var (bytes, inodes)
                ? new FsStats(now, bytes.Available, bytes.Total, bytes.Used, inodes.Available, inodes.Total, inodes.Used)
                : null;
        return record is { Mounted.HostPath: var folder, Source: { IsBlock: false, Volume: { Image: null, HostPath: null } } }
            ? On(DiskRoom.Read(folder), DiskUsage.Of(folder, cancellationToken), now)
            : null;
    }
}
