using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Resources;
using MiniKube.Node.Kubelet.Runtime;

namespace MiniKube.Node.Kubelet.Stats;

public sealed partial class SummaryReader
{
    /// <summary>By sandbox ID. Each measurement replaces it with the sandboxes that still run.</summary>
    private volatile Dictionary<string, string?> _sandboxImages = [];

    /// <summary>Asks the runtime for the image of a sandbox. The result is null if it has not answered.</summary>
    public required Func<string, CancellationToken, Task<string?>> ReadSandboxImage { get; init; }

    /// <summary>Measures the node, its pods and their containers. It does not wait for a summary that is being read.</summary>
    /// <param name="isComplete">False to leave out details, networks and sandboxes.</param>
    /// <exception cref="RuntimeException">The runtime did not answer.</exception>
    public async Task<IReadOnlyList<CgroupSample>> ReadCgroupsAsync(bool isComplete, CancellationToken cancellationToken)
    {
        var running = await ListRunningAsync(cancellationToken);
        var sandboxes = isComplete ? await SandboxSamplesAsync(running, cancellationToken) : [];
        var boot = _kernel.BootTime;
        var node = Sample("/" + Driver.PathOf(parts.Settings.CgroupRoot).Trim('/'), boot, isComplete);
        return
        [
            node with { Id = CgroupSample.NodeId, Counters = NodeCounters(), Links = isComplete ? _kernel.LinksOf("self") : [] },
            Sample(Driver.PathOf(CgroupPath.Kubepods(parts.Settings.CgroupRoot)), boot, isComplete),
            .. running.SelectMany(pod => PodSamples(pod, isComplete)),
            .. sandboxes,
        ];
    }

    private CgroupSample Sample(string path, DateTimeOffset started, bool isComplete, Pod? pod = null) =>
        new(path, _kernel.OfCgroup(path), started, parts.Time.GetUtcNow())
        {
            Namespace = pod?.Namespace ?? "",
            Pod = pod?.Name ?? "",
            Details = isComplete ? _kernel.DetailsOf(path) : null,
        };

    private IEnumerable<CgroupSample> PodSamples(RunningPod running, bool isComplete)
    {
        yield return Sample(running.Cgroup, At(running.Sandbox.CreatedAt), isComplete, running.Pod);
        foreach (var (record, stats) in running.Containers)
        {
            var sample = Sample(_kernel.ContainerPath(running.Cgroup, record.Id), At(record.CreatedAt), isComplete, running.Pod);
            yield return sample with
            {
                // A sandboxed runtime may create a cgroup in which nothing runs.
                Counters = sample.Counters is { CpuNanoseconds: > 0 } || stats.Cpu is null ? sample.Counters : Counters.Of(stats),
                Container = record.Metadata.Name,
                Name = record.Id,
                Image = record.Annotations.GetValueOrDefault(RuntimeLabels.ImageName) ?? record.ImageRef,
            };
        }
    }

    private async Task<List<CgroupSample>> SandboxSamplesAsync(List<RunningPod> running, CancellationToken cancellationToken)
    {
        var found = await Task.WhenAll(running.Select(pod => pod.Sandbox.Id)
            .Select(async id => (id, _sandboxImages.GetValueOrDefault(id) ?? await ReadSandboxImage(id, cancellationToken))));
        var images = _sandboxImages = found.ToDictionary(StringComparer.Ordinal);
        return running.ConvertAll(pod => Sample(SandboxPath(pod), At(pod.Sandbox.CreatedAt), isComplete: true, pod.Pod) with
        {
            Name = pod.Sandbox.Id,
            Image = images[pod.Sandbox.Id] ?? "",
            Links = NetworkProcess(pod) is { } process ? _kernel.LinksOf(process) : [],
        });
    }

    private string SandboxPath(RunningPod pod) => _kernel.ContainerPath(pod.Cgroup, pod.Sandbox.Id);

    /// <summary>Finds a process in the pod's network namespace. With CRI-O, a sandbox usually has no process, and the pod's cgroup
    /// also contains monitors, which are in the node's network.</summary>
    private string? NetworkProcess(RunningPod pod) => pod.Pod.Spec?.HostNetwork == true
        ? "self"
        : ((string[])[SandboxPath(pod), pod.Cgroup]).SelectMany(path => parts.Cgroups.Measure(path).Processes)
            .FirstOrDefault(_kernel.HasOwnNetwork);
}
