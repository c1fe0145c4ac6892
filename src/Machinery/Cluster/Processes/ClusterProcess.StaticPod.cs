using MiniKube.Machinery.Cluster.Faults;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Machinery.Cluster.Processes;

public sealed partial class ClusterProcess
{
    private static readonly TimeSpan PodStartLimit = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan PodPollInterval = TimeSpan.FromMilliseconds(250);

    private readonly StaticPodFinder? _staticPod = spec.StaticPod is null ? null : new StaticPodFinder(spec.StaticPod, paths, spec.LogFile);

    /// <summary>Gives the kubelet the manifest as it was planned, and waits for the process if the kubelet is running.</summary>
    private async Task PlaceAsync(StaticPod pod, CancellationToken cancellationToken)
    {
        RequireData();
        var (manifest, kubelet) = (pod.Manifest(paths), $"kubelet-{ClusterNetwork.NodeName(pod.Node)}");
        var hidden = Path.Combine(paths.Manifests(pod.Node), $".{pod.Name}"); // the kubelet must not read half of it
        File.Copy(pod.PlannedManifest(paths), hidden, overwrite: true);
        File.Move(hidden, manifest, overwrite: true);
        new ProcessRecord { StartedAt = time.GetUtcNow() }.Save(RecordFile);
        for (var begin = time.GetTimestamp(); !IsRunning; await Task.Delay(PodPollInterval, time, cancellationToken).ConfigureAwait(false))
        {
            if (_finder.Find(ProcessRecord.Load(Path.Combine(RunFolder, kubelet + ".json"))) is null)
                throw new ClusterException($"{Name} is a static pod, and will start when its kubelet does: mk start {kubelet}");
            if (time.GetElapsedTime(begin) > PodStartLimit)
                throw new ClusterException($"{Name} has not started; see `mk logs {kubelet}`. Its own log:\n{LogTail.Of(Spec.LogFile, 8)}");
        }

        if (Find() is { } started) DiskThrottle.Join(Name, started.Pid);
    }

    private void RequireData()
    {
        if (!SmallDisk.Of(this, paths).HasContents)
            throw new ClusterException($"the data of {Name} is on a disk that is not mounted any more; get it back with `mk heal {Name}`");
    }
}
