using System.Collections.Concurrent;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.Jobs;

/// <summary>Tells when pods ended. The time that a pod reports is capped at the time when it was first observed as terminal, if that is
/// known. Thread-safe.</summary>
public sealed class PodEndTimes
{
    private readonly ConcurrentDictionary<string, DateTimeOffset> _firstSeen = new(StringComparer.Ordinal);

    /// <summary>Whether each pod counts as having ended so long ago that its back-off is over.</summary>
    public bool AreLongAgo { get; init; }

    public void Observe(Pod pod, DateTimeOffset now)
    {
        if (pod.IsTerminal) _firstSeen.TryAdd(pod.Uid, now);
    }

    public void Forget(Pod pod) => _firstSeen.TryRemove(pod.Uid, out _);

    /// <param name="pod">A pod that is terminal or being deleted.</param>
    public DateTimeOffset Of(Pod pod, DateTimeOffset now)
    {
        if (AreLongAgo) return DateTimeOffset.MinValue;
        var reported = Reported(pod);
        var latest = pod.IsTerminal ? now : pod.Metadata?.DeletionTimestamp?.Value ?? now;
        if (_firstSeen.TryGetValue(pod.Uid, out var seen)) latest = seen;
        return reported < latest ? reported : latest;
    }

    /// <summary>The first of these that the pod has: the end of its last container, the time since which it is not ready, the start of
    /// its deletion, and its creation.</summary>
    public static DateTimeOffset Reported(Pod pod)
    {
        if (EndOfContainers(pod) is { } end) return end;
        if (pod.Condition("Ready") is { Status: "False", LastTransitionTime: { } since }) return since.Value;
        if (pod.Metadata?.DeletionTimestamp is { } deadline)
            return deadline.Value.PlusSeconds(-(pod.Metadata.DeletionGracePeriodSeconds ?? 0));
        return pod.Metadata?.CreationTimestamp?.Value ?? DateTimeOffset.MinValue;
    }

    /// <summary>Null while a container or a sidecar has not ended.</summary>
    private static DateTimeOffset? EndOfContainers(Pod pod)
    {
        var containers = (pod.Status?.ContainerStatuses ?? []).Concat(JobPods.SidecarStatuses(pod));
        var ends = containers.Select(c => c.State?.Terminated?.FinishedAt?.Value).ToList();
        return ends.Contains(null) ? null : ends.Max();
    }
}
