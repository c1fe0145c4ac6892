using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Status;
using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Machinery.Cluster.Addons;

/// <summary>Waits until the pods of the add-ons run on the nodes of this state folder. The status of their Deployments does not show that:
/// after a reboot it is that of the last run.</summary>
/// <param name="client">On a worker, one with the node's identity, which sees only the node's own pods.</param>
/// <param name="image">Pods with another image are not waited for: they are about to be replaced, or are the user's.</param>
internal sealed class AddonReadiness(LocalCluster cluster, KubeClient client, string image, TimeProvider time)
{
    /// <summary>What is said in place of the wait.</summary>
    public const string WithoutProxy = "not waiting for their pods, which reach the API only through your proxy for Services";

    private const string Namespace = "kube-system";

    /// <summary>A container that has ended this often during the wait will not recover.</summary>
    private const int MaxRestarts = 3;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(125);

    /// <summary>A container without a probe is ready from its start, even if it crashes at once.</summary>
    private static readonly TimeSpan MinRunTime = TimeSpan.FromSeconds(3);

    private readonly string[] _nodes = [.. cluster.Plan.NodeNumbers.Select(cluster.Plan.NodeName)];
    private readonly Dictionary<string, int> _restartsBefore = [];
    private bool _isFirstLook = true;

    /// <summary>The most pods and true conditions of pods that were seen at one time.</summary>
    private int _progress;

    /// <summary>How long to wait for a pod that is not on these nodes. Its machine may be off, or all nodes may be cordoned.</summary>
    public TimeSpan Patience { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>The add-ons that are disabled or replaced.</summary>
    public IEnumerable<string> Skipped { get; init; } = [];

    /// <summary>The time limits start again whenever the pods get further. On a slow disk, each of their steps takes many syncs.</summary>
    /// <returns>What does not work for a reason outside these nodes; empty if everything works.</returns>
    /// <exception cref="ClusterException">A pod on these nodes keeps crashing, or is not ready in time.</exception>
    public async Task<IReadOnlyList<string>> WaitAsync(CancellationToken cancellationToken)
    {
        for (long begin = time.GetTimestamp(), ownReadyAt = begin; ;)
        {
            var progressBefore = _progress;
            var (own, others) = await LookAsync(cancellationToken).ConfigureAwait(false);
            if (_progress > progressBefore) begin = ownReadyAt = time.GetTimestamp();
            var isLate = time.GetElapsedTime(begin) > cluster.Timeout;
            if (own is null && (others.Count == 0 || isLate || time.GetElapsedTime(ownReadyAt) >= Patience)) return others;
            if (isLate)
                throw new ClusterException($"the add-ons are not ready after {cluster.Timeout.TotalSeconds:0.###}s: {own}; see `mk doctor`");
            if (own is not null) ownReadyAt = time.GetTimestamp();
            await Task.Delay(PollInterval, time, cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task<(string? Own, List<string> Others)> LookAsync(CancellationToken cancellationToken)
    {
        try
        {
            var options = cluster.Spec.IsWorker ? new ListOptions { FieldSelector = $"spec.nodeName={_nodes[0]}" } : null;
            var pods = (await client.Resource<Pod>().ListAsync(Namespace, options, cancellationToken).ConfigureAwait(false)).Items
                .Where(pod => pod.IsActive && pod.Spec?.Containers is [var first, ..] && first.Image == image
                    && !Addon.All.Any(a => a.Program == AddonObject.ProgramOf(first) && Skipped.Contains(a.Name))).ToList();
            foreach (var pod in pods.Where(IsOwn)) await RequireNoCrashesAsync(pod, cancellationToken).ConfigureAwait(false);
            _isFirstLook = false;
            _progress = Math.Max(_progress, pods.Sum(pod => 1 + (pod.Status?.Conditions?.Count(c => c.Status == "True") ?? 0)));
            return (pods.Where(pod => IsOwn(pod) && !Works(pod)).Select(Describe).FirstOrDefault(),
                [.. pods.Where(pod => !IsOwn(pod) && IsCrashing(pod)).Select(Describe), .. Absent(pods)]);
        }
        catch (Exception e) when (e is HttpRequestException or IOException or StatusException)
        {
            return ($"their pods cannot be read: {e.Message}", []);
        }
    }

    /// <summary>Each node has a provisioner, the control plane has DNS, and metrics can be anywhere. The gateway starts on demand.
    /// </summary>
    private IEnumerable<string> Absent(List<Pod> pods)
    {
        string[] names = cluster.Spec.IsWorker ? ["storage"] : ["dns", "metrics", "storage"];
        return Addon.All.IntersectBy(names.Except(Skipped), addon => addon.Name)
            .Where(addon => !pods.Exists(pod =>
                AddonObject.ProgramOf(pod.Spec!.Containers![0]) == addon.Program && pod.IsReady && (IsOwn(pod) || addon.Name == "metrics")))
            .Select(addon => $"{addon.Name} has no pod that is ready");
    }

    private async Task RequireNoCrashesAsync(Pod pod, CancellationToken cancellationToken)
    {
        _restartsBefore.TryAdd(pod.Name, pod.Restarts);
        if (!IsCrashing(pod)) return;
        // The cause may just have been repaired, and the kubelet would wait up to five minutes before it tries again.
        if (_isFirstLook && pod.Restarts >= MaxRestarts)
            await client.Resource<Pod>().DeleteAsync(Namespace, pod.Name, null, cancellationToken).ConfigureAwait(false);
        else if (pod.Restarts >= _restartsBefore[pod.Name] + MaxRestarts)
            throw new ClusterException($"the add-on {pod.Name} keeps crashing on {pod.Spec!.NodeName}; the end of its log:\n{LogOf(pod)}");
    }

    private bool IsOwn(Pod pod) => _nodes.Contains(pod.Spec!.NodeName);

    /// <summary>containerd has a folder for each container that runs, so a status from before a reboot does not count.</summary>
    private bool Works(Pod pod) => pod.IsReady && ContainerOf(pod) is { State.Running.StartedAt: { } start, ContainerID: { } id }
        && (pod.Spec!.Containers![0].ReadinessProbe is not null || (time.GetUtcNow() - start.Value).Duration() >= MinRunTime
            || HasSynced(pod))
        && !cluster.Nodes.HasEnded(NodeOf(pod), id.Split('/')[^1]);

    /// <summary>Whether the running container has logged that it has read its objects from the API, as the provisioner does.</summary>
    private bool HasSynced(Pod pod)
    {
        try
        {
            return LogTail.Of(Path.Combine(LogFolder(pod), pod.Spec!.Containers![0].Name!, $"{pod.Restarts}.log"), 8)
                .Contains("Caches are synced", StringComparison.Ordinal);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    private string LogFolder(Pod pod) => Path.Combine(cluster.Paths.PodLogs(NodeOf(pod)), $"{Namespace}_{pod.Name}_{pod.Metadata!.Uid}");

    private string LogOf(Pod pod)
    {
        var last = FolderListing.Files(LogFolder(pod), "*.log", SearchOption.AllDirectories).MaxBy(File.GetLastWriteTimeUtc);
        return last is null ? $"see `mk logs -n {Namespace} {pod.Name}`" : LogTail.Of(last, 8);
    }

    private int NodeOf(Pod pod) => cluster.NodeNumber(pod.Spec!.NodeName!);

    private static ContainerStatus? ContainerOf(Pod pod) => pod.Status?.ContainerStatuses is [var first, ..] ? first : null;

    private static bool IsCrashing(Pod pod) => pod.Restarts > 0
        && ContainerOf(pod)?.State is { Waiting.Reason: "CrashLoopBackOff" or "RunContainerError" } or { Terminated: not null };

    private static string Describe(Pod pod) => $"the pod {pod.Name} on {pod.Spec!.NodeName} is not ready"
        + (ContainerOf(pod)?.State?.Waiting is { } waiting ? $" ({waiting.Reason})" : "");
}
