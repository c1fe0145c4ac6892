using MiniKube.Machinery.Client.Events;
using MiniKube.Machinery.Limits;
using MiniKube.Node.Kubelet.Eviction;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Protections.PodDisks;
using MiniKube.Node.Kubelet.Resources;

namespace MiniKube.Node.Kubelet.Protections.NamespaceBudgets;

/// <summary>Warns a pod once about each limit that the kernel has enforced on it, because its programs only see a failed system call.
/// A pod is checked periodically, and a last time before its cgroup and its disk are removed.</summary>
/// <param name="cgroupOf">Returns the path of a pod's cgroup in the file system.</param>
public sealed class KernelLimitEvents(
    PodCgroups cgroups, Func<Pod, string> cgroupOf, KubeletPaths paths, IEventRecorder events, TimeProvider time) : IPodGuard
{
    /// <summary>ext4 refuses large writes shortly before it is full.</summary>
    private const long MinFreeBytes = 2 << 20;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private readonly Dictionary<string, (Pod Pod, HashSet<Limit> Reported)> _pods = new(StringComparer.Ordinal);

    Task IPodGuard.PreSetUpVolumesAsync(Pod pod)
    {
        lock (_gate) _pods.TryAdd(pod.Uid, (pod, []));
        return Task.CompletedTask;
    }

    Task IPodGuard.PreTearDownVolumesAsync(string podUid)
    {
        lock (_gate)
        {
            if (_pods.Remove(podUid, out var ended)) Check(ended.Pod, ended.Reported);
        }
        return Task.CompletedTask;
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(Period, time);
        while (await timer.WaitForNextTickAsync(cancellationToken)) Check();
    }

    public void Check()
    {
        lock (_gate)
        {
            foreach (var (pod, reported) in _pods.Values) Check(pod, reported);
        }
    }

    private void Check(Pod pod, HashSet<Limit> reported)
    {
        if (cgroups.ReachedPidLimit(cgroupOf(pod)) is { } max && reported.Add(NamespacePids.OfPod))
            events.Event(pod, "Warning", "PodPidLimit", NamespacePids.OfPod.Refuse(
                $"The pod has reached its limit of {max} processes and threads. The kubelet's flag --pod-max-pids changes it."));
        if (IsFull(paths.PodDisk(pod.Uid)) && reported.Add(PodDiskGuard.Size))
            events.Event(pod, "Warning", "PodDiskFull", PodDiskGuard.Size.Refuse(
                "The pod's ephemeral storage has no space or no inodes left. Raise its limit for ephemeral-storage."));
    }

    private static bool IsFull(string disk)
    {
        try
        {
            return Directory.Exists(disk) && DiskRoom.Read(disk) is { Available: < MinFreeBytes } or { FilesAvailable: 0 }
                && Posix.IsMountPoint(disk);
        }
        catch (IOException)
        {
            return false; // it is being repaired
        }
    }
}
