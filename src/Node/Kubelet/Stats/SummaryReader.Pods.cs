using MiniKube.Node.Kubelet.Eviction;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Resources;

namespace MiniKube.Node.Kubelet.Stats;

public sealed partial class SummaryReader
{
    private CgroupDriver Driver => parts.Settings.CgroupDriver;

    private static DateTimeOffset At(long unixNanoseconds) => DateTimeOffset.FromUnixTimeMilliseconds(unixNanoseconds / 1_000_000);

    /// <summary>The pods that have a running sandbox.</summary>
    private async Task<List<RunningPod>> ListRunningAsync(CancellationToken cancellationToken)
    {
        var sandboxes = (await parts.Runtime.ListPodSandboxesAsync(null, cancellationToken))
            .Where(s => s.State == Cri.PodSandboxState.SandboxReady).ToLookup(s => s.Labels[RuntimeLabels.PodUid], StringComparer.Ordinal);
        var containers = (await parts.Runtime.ListContainersAsync(null, cancellationToken))
            .Where(c => c.State == Cri.ContainerState.ContainerRunning).ToLookup(c => c.PodSandboxId, StringComparer.Ordinal);
        var stats = (await parts.Runtime.ListContainerStatsAsync(cancellationToken))
            .ToLookup(s => s.Attributes?.Id ?? "", StringComparer.Ordinal);
        return [.. from pod in pods()
                   from sandbox in sandboxes[pod.Uid].Take(1)
                   select new RunningPod(pod, Driver.PathOf(CgroupPath.ForPod(parts.Settings.CgroupRoot, pod)), sandbox,
                       [.. containers[sandbox.Id].DistinctBy(c => c.Metadata.Name)
                           .Select(c => (c, stats[c.Id].FirstOrDefault() ?? new()))])];
    }

    private PodStats PodStats(RunningPod running)
    {
        var pod = running.Pod;
        List<ContainerStats> containers = [.. running.Containers.Select(c => Fill(new ContainerStats(c.Record.Metadata.Name), c.Record.Id,
            _kernel.OfCgroup(_kernel.ContainerPath(running.Cgroup, c.Record.Id)) ?? Counters.Of(c.Stats), At(c.Record.CreatedAt)))];
        return Fill(new PodStats(new(pod.Name, pod.Namespace, pod.Uid), containers), pod.Uid,
            _kernel.OfCgroup(running.Cgroup) ?? new(0, 0, 0, 0, 0, 0), At(running.Sandbox.CreatedAt));
    }

    /// <summary>A pod whose folders take long to measure has its previous result, or none.</summary>
    private Task<IReadOnlyDictionary<string, PodStorage>> MeasureStorageAsync(List<RunningPod> running, CancellationToken cancellationToken)
    {
        var records = volumes().ToLookup(record => record.PodUid, StringComparer.Ordinal);
        parts.Walks.KeepOnly(running.Select(r => r.Pod.Uid));
        return parts.Walks.MeasureAsync([.. running.Select(r => (r.Pod.Namespace, r.Pod.Uid, Walk(r.Pod)))], cancellationToken);

        Func<CancellationToken, PodStorage> Walk(Pod pod) => token => PodStorage.Measure(pod, records[pod.Uid], parts.Paths, Now, token);
    }

    /// <summary>Adds everything but CPU and memory.</summary>
    private PodStats Complete(PodStats stats, RunningPod running, PodStorage? storage, DiskRoom nodeDisk, DiskRoom imageDisk)
    {
        var layers = running.Containers.ConvertAll(c => Used(c.Stats.WritableLayer));
        var processes = parts.Cgroups.Measure(running.Cgroup).Processes.ToList();
        return stats with
        {
            Containers = [.. stats.Containers.Zip(layers, (container, layer) => container with
            {
                Rootfs = PodStorage.On(imageDisk, layer, Now),
                Logs = PodStorage.On(nodeDisk, storage?.Logs.GetValueOrDefault(container.Name) ?? default, Now),
            })],
            Network = NetworkProcess(running) is { } process ? _kernel.NetworkOf(process, Now) : null,
            Volume = storage?.Volumes is [_, ..] measured ? measured : null,
            EphemeralStorage = PodStorage.On(nodeDisk, layers.Aggregate(storage?.Ephemeral ?? default, (sum, layer) => sum + layer), Now),
            ProcessStats = new ProcessStats(processes.Count),
        };
    }

    private sealed record RunningPod(
        Pod Pod, string Cgroup, Cri.PodSandbox Sandbox, List<(Cri.Container Record, Cri.ContainerStats Stats)> Containers);
}
