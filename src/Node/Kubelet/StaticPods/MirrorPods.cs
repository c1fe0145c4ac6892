using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Client.WorkQueues;
using MiniKube.Machinery.Client.WorkQueues.Orders;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Pods;
using MiniKube.Node.Kubelet.Status;

namespace MiniKube.Node.Kubelet.StaticPods;

/// <summary>Shows each static pod to the API server as a mirror pod. A mirror pod that somebody deletes is created again, and one without a
/// manifest is deleted.</summary>
/// <param name="files">Null if the kubelet has no manifests. Then this ends when the mirror pods of earlier runs are deleted.</param>
public sealed class MirrorPods(StaticPodSource? files, ApiPodSource api, PodManager pods, KubeClient client, Func<KubeNode?> node,
    TimeProvider time, ILogger log)
{
    private const string LabelsRefused = "mk.dev/labels-refused";
    private const int OrphansAtOnce = 10;
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(5);
    private readonly ResourceClient<Pod> _client = client.Resource<Pod>();
    private readonly WorkQueue<string> _queue =
        new(new KeysInTurns<string>(key => key.Split('/')[0], time), time, new RetryBackoff(RetryPause, RetryPause));

    private volatile Dictionary<string, (Pod? Pod, Pod? Mirror, KubeNode Owner)> _pairs = [];

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var writers = ReconcileLoop.RunAsync(_queue, workers: 4, ShowAsync, log, stop.Token);
        try
        {
            await EnqueueChangesAsync(cancellationToken);
        }
        finally
        {
            await stop.CancelAsync();
            await writers;
        }
    }

    private async Task EnqueueChangesAsync(CancellationToken cancellationToken)
    {
        await api.Synced.WaitAsync(cancellationToken);
        for (object?[] shown = []; ; await Task.Delay(Period, time, cancellationToken))
        {
            if (files is null && api.Mirrors().Count == 0) return;
            if ((files is null ? [] : files.Wanted) is not { } manifests || node() is not { } owner)
            {
                (_pairs, shown) = ([], []); // ends the retries
                continue;
            }
            var (mirrors, known) = (api.Mirrors(), pods.List());
            Pod[] wanted = [.. manifests.Select(pod => known.FirstOrDefault(p => p.Uid == pod.Uid) ?? pod)];
            object?[] state = [manifests, owner, .. mirrors, .. wanted.Select(p => p.Status)];
            if (state.SequenceEqual(shown, ReferenceEqualityComparer.Instance)) continue;
            shown = state;
            _pairs = Pair(wanted, mirrors).ToDictionary(p => (p.Pod ?? p.Mirror)!.Key, p => (p.Pod, p.Mirror, owner));
            foreach (var key in _pairs.Keys) _queue.Add(key);
        }
    }

    /// <summary>The static pods with their mirrors, and a few mirrors of each namespace that have no static pod. Users can create any
    /// number of those. A mirror that only waits for its finalizers needs no request.</summary>
    public static IEnumerable<(Pod? Pod, Pod? Mirror)> Pair(IReadOnlyList<Pod> wanted, IReadOnlyList<Pod> mirrors)
    {
        static bool IsDeleted(Pod? mirror) => mirror?.Metadata?.DeletionGracePeriodSeconds == 0;
        foreach (var pod in wanted.DistinctBy(p => p.Key))
            if (mirrors.FirstOrDefault(m => m.Key == pod.Key) is var mirror && !IsDeleted(mirror)) yield return (pod, mirror);
        var orphans = mirrors.Where(m => !IsDeleted(m) && wanted.All(p => p.Key != m.Key));
        foreach (var orphan in orphans.GroupBy(m => m.Namespace).SelectMany(g => g.Take(OrphansAtOnce))) yield return (null, orphan);
    }

    /// <summary>Takes one step. The watch reports its result, which leads to the next one.</summary>
    private Task ShowAsync(string key, CancellationToken cancellationToken)
    {
        if (!_pairs.TryGetValue(key, out var pair)) return Task.CompletedTask;
        var (pod, mirror, owner) = pair;
        if (mirror is null) return CreateAsync(StaticManifest.Mirror(pod!, owner, time.GetUtcNow()), cancellationToken);
        if (pod is null || mirror.IsBeingDeleted || mirror.Annotations[RuntimeLabels.ConfigMirror] != pod.Uid
            || (mirror.IsTerminal && !pod.IsTerminal))
        {
            var options = new DeleteOptions { GracePeriodSeconds = 0, Preconditions = new Preconditions { Uid = mirror.Uid } };
            return _client.DeleteAsync(mirror.Namespace, mirror.Name, options, cancellationToken);
        }
        return pod.Status is { } status && StatusPatch.Between(mirror, status) is { } patch
            ? _client.PatchAsync(pod.Namespace, pod.Name, PatchKind.StrategicMerge, patch, "status", cancellationToken)
            : Task.CompletedTask;
    }

    /// <summary>A policy can refuse labels, because they would let the pod join Services. Users should still see the pod.</summary>
    private async Task CreateAsync(Pod mirror, CancellationToken cancellationToken)
    {
        try
        {
            await _client.CreateAsync(mirror, cancellationToken);
        }
        catch (StatusException e) when ((e.IsInvalid || e.IsForbidden) && mirror.Labels.Count > 0)
        {
            var annotations = new Dictionary<string, string>(mirror.Annotations, StringComparer.Ordinal) { [LabelsRefused] = e.Message };
            await _client.CreateAsync(mirror with { Metadata = mirror.Metadata! with { Labels = null, Annotations = annotations } },
                cancellationToken);
            log.MirrorPodHasNoLabels(mirror.Key, e.Message);
        }
    }
}
