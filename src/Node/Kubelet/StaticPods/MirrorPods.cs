using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Node.Kubelet.Pods;
using MiniKube.Node.Kubelet.Runtime;
using MiniKube.Node.Kubelet.Status;

namespace MiniKube.Node.Kubelet.StaticPods;

/// <summary>Shows each static pod to the API server as a mirror pod. A mirror pod that somebody deletes is created again.</summary>
public sealed class MirrorPods(StaticPodSource source, PodManager pods, KubeClient client, Func<KubeNode?> node, TimeProvider time,
    ILogger log)
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan CheckEvery = TimeSpan.FromSeconds(20);
    private readonly Dictionary<string, Shown> _shown = new(StringComparer.Ordinal);

    /// <summary>What the API server was last told of a pod.</summary>
    private sealed record Shown(Pod Pod, PodStatus? Status, DateTimeOffset At);

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var pause = Period;
            try
            {
                if (node() is { } owner) await ShowAllAsync(owner, cancellationToken);
            }
            catch (Exception e) when (e is not OperationCanceledException || !cancellationToken.IsCancellationRequested)
            {
                log.MirrorPodsFailed(e.Message);
                pause = RetryPause;
            }
            await Task.Delay(pause, time, cancellationToken);
        }
    }

    private async Task ShowAllAsync(KubeNode owner, CancellationToken cancellationToken)
    {
        var wanted = source.Wanted;
        foreach (var gone in _shown.Values.Select(s => s.Pod).Where(p => wanted.All(w => w.Key != p.Key)).ToList())
        {
            await DeleteAsync(gone, cancellationToken);
            _shown.Remove(gone.Key);
        }
        foreach (var pod in wanted)
        {
            var now = new Shown(pod, pods.List().FirstOrDefault(p => p.Uid == pod.Uid)?.Status, time.GetUtcNow());
            if (_shown.TryGetValue(pod.Key, out var shown) && shown.Pod.Uid == pod.Uid && ReferenceEquals(shown.Status, now.Status)
                && now.At - shown.At < CheckEvery)
                continue;
            try
            {
                await ShowAsync(pod, now.Status, owner, cancellationToken);
            }
            catch (StatusException e) when (e.Code is >= 400 and < 429)
            {
                log.StaticPodInvalid(pod.Key, e.Message); // a pod that is refused must not keep the others back
            }
            _shown[pod.Key] = now;
        }
    }

    private async Task ShowAsync(Pod pod, PodStatus? status, KubeNode owner, CancellationToken cancellationToken)
    {
        var mirror = await FindAsync(pod, cancellationToken);
        if (mirror is not null && (mirror.IsBeingDeleted || mirror.Annotations.GetValueOrDefault(RuntimeLabels.ConfigMirror) != pod.Uid
            || (mirror.IsTerminal && status is not null && !PodPhase.IsTerminal(status.Phase))))
        {
            await DeleteAsync(pod, cancellationToken);
            mirror = null;
        }
        mirror ??= await client.Resource<Pod>().CreateAsync(StaticManifest.Mirror(pod, owner), cancellationToken);
        if (status is not null && StatusPatch.Between(mirror, status) is { } patch)
            await client.Resource<Pod>().PatchAsync(pod.Namespace, pod.Name, PatchKind.StrategicMerge, patch, "status", cancellationToken);
    }

    private async Task<Pod?> FindAsync(Pod pod, CancellationToken cancellationToken)
    {
        try
        {
            return await client.Resource<Pod>().GetAsync(pod.Namespace, pod.Name, cancellationToken);
        }
        catch (StatusException e) when (IsAbsent(e))
        {
            return null;
        }
    }

    private async Task DeleteAsync(Pod pod, CancellationToken cancellationToken)
    {
        try
        {
            await client.Resource<Pod>().DeleteAsync(pod.Namespace, pod.Name, new DeleteOptions { GracePeriodSeconds = 0 }, cancellationToken);
        }
        catch (StatusException e) when (IsAbsent(e))
        {
            // It is gone already.
        }
    }

    /// <summary>A node may use only pods that are bound to it, so a request for one that does not exist is refused.</summary>
    private static bool IsAbsent(StatusException error) => error.IsNotFound || error.IsForbidden;
}
