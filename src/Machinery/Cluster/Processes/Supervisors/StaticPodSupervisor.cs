using MiniKube.Machinery.Cluster.Processes.Disks;

namespace MiniKube.Machinery.Cluster.Processes.Supervisors;

/// <summary>Leaves a process to the kubelet of its node, which runs it as long as it has the manifest.</summary>
internal sealed class StaticPodSupervisor(ClusterProcess process, StaticPod pod, ClusterPaths paths, TimeProvider time) : ISupervisor
{
    private static readonly TimeSpan MaxStartTime = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    private readonly ProcessFinder _finder = new();
    private readonly StaticPodFinder _pod = new(pod, paths, process.Spec.LogFile) { Program = Path.GetFileName(process.Spec.FileName) };

    public bool IsWithdrawn => !File.Exists(pod.Manifest(paths));

    public ProcessRecord? ReadRecord() => _pod.Find() ?? ProcessRecord.Load(process.RecordFile);

    /// <summary>Takes the manifest away from the kubelet. One that the user has edited is kept for the next start.</summary>
    public void Withdraw()
    {
        var manifest = pod.Manifest(paths);
        if (File.Exists(manifest) && File.ReadAllText(manifest) != File.ReadAllText(pod.PlannedManifest(paths)))
            File.Move(manifest, pod.EditedManifest(paths), overwrite: true);
        File.Delete(manifest);
    }

    /// <summary>Gives the kubelet the manifest that was withdrawn, or else the planned one, and waits for the process.</summary>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        process.RequireData();
        var (manifest, kubelet) = (pod.Manifest(paths), $"kubelet-{ClusterNetwork.NodeName(pod.Node)}");
        // It is moved into place, so that the kubelet never reads half of it.
        if (new FileInfo(pod.EditedManifest(paths)) is not { Exists: true, Length: > 0 })
            File.Copy(pod.PlannedManifest(paths), pod.EditedManifest(paths), overwrite: true);
        File.Move(pod.EditedManifest(paths), manifest, overwrite: true);
        new ProcessRecord { StartedAt = time.GetUtcNow() }.Save(process.RecordFile);
        for (var begin = time.GetTimestamp(); !process.IsRunning;)
        {
            if (_finder.Find(ProcessRecord.Load(Path.Combine(paths.Run, kubelet + ".json"))) is null)
                throw new ClusterException($"{process.Name} is a static pod, and will start when its kubelet does: mk start {kubelet}");
            if (time.GetElapsedTime(begin) > MaxStartTime)
                throw new ClusterException(
                    $"{process.Name} has not started; see `mk logs {kubelet}`. Its own log:\n{ProcessLog.Tail(process.Spec.LogFile, 8)}");
            await Task.Delay(PollInterval, time, cancellationToken).ConfigureAwait(false);
        }

        if (process.Find() is { } started) DiskThrottle.Join(process.Name, started.Pid);
    }

    public Task<bool> StopAsync(TimeSpan grace, Signal signal, CancellationToken cancellationToken) =>
        process.EndWithoutRestartAsync(grace, signal, cancellationToken);
}
