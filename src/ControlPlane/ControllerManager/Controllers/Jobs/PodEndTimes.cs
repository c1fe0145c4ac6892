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

    public void Observe(Pod pod, DateTimeOffset now)
    {
        if (pod.IsTerminal) _firstSeen.TryAdd(pod.Uid, now);
    }

    public void Forget(Pod pod) => _firstSeen.TryRemove(pod.Uid, out _);

    /// <param name="pod">A pod that is terminal or being deleted.</param>
    public DateTimeOffset Of(Pod pod, DateTimeOffset now)
    {
        var reported = (pod.Status?.ContainerStatuses ?? []).Max(c => c.State?.Terminated?.FinishedAt?.Value)
            ?? pod.Condition("Ready")?.LastTransitionTime?.Value ?? pod.Metadata?.CreationTimestamp?.Value ?? DateTimeOffset.MinValue;
        var latest = _firstSeen.TryGetValue(pod.Uid, out var seen) ? seen : pod.Metadata?.DeletionTimestamp?.Value ?? now;
        return reported < latest ? reported : latest;
    }
}
