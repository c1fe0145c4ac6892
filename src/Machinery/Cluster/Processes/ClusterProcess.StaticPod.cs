using MiniKube.Machinery.Cluster.Faults;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Machinery.Cluster.Processes;

public sealed partial class ClusterProcess
{
    private static readonly TimeSpan PodStartLimit = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan PodPollInterval = TimeSpan.FromMilliseconds(250);

    private readonly StaticPodFinder? _staticPod = spec.StaticPod is null ? null
        : new StaticPodFinder(spec.StaticPod, paths, spec.LogFile) { Program = Path.GetFileName(spec.FileName) };

    /// <summary>Takes the manifest away from the kubelet. One that the user has edited is kept for the next start.</summary>
    private void Withdraw(StaticPod pod)
    {
        var manifest = pod.Manifest(paths);
        if (File.Exists(manifest) && File.ReadAllText(manifest) != File.ReadAllText(pod.PlannedManifest(paths)))
            File.Move(manifest, pod.EditedManifest(paths), overwrite: true);
        File.Delete(manifest);
    }

    /// <summary>Gives the kubelet the manifest that was withdrawn, or else the planned one, and waits for the process.</summary>
    private async Task PlaceAsync(StaticPod pod, CancellationToken cancellationToken)
    {
        RequireData();
        var (manifest, kubelet) = (pod.Manifest(paths), $"kubelet-{ClusterNetwork.NodeName(pod.Node)}");
        // It is moved into place, so that the kubelet never reads half of it.
        if (new FileInfo(pod.EditedManifest(paths)) is not { Exists: true, Length: > 0 })
            File.Copy(pod.PlannedManifest(paths), pod.EditedManifest(paths), overwrite: true);
        File.Move(pod.EditedManifest(paths), manifest, overwrite: true);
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
