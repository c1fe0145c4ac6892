using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.PodGc;

/// <summary>Chooses the pods that the pod garbage collector deletes.</summary>
public static class PodGcPlan
{
    /// <summary>The terminal pods above the threshold: evicted pods first, and then the oldest. None if it is 0 or less.</summary>
    public static IReadOnlyList<Pod> Surplus(IReadOnlyCollection<Pod> pods, int threshold)
    {
        if (threshold <= 0) return [];
        Pod[] ended = [.. pods.Where(p => p.IsTerminal)];
        return [.. ended.OrderByDescending(p => p.Status is { Phase: "Failed", Reason: "Evicted" })
            .ThenBy(p => p.Metadata?.CreationTimestamp?.Value)
            .ThenBy(p => p.Name, StringComparer.Ordinal)
            .Take(Math.Max(0, ended.Length - threshold))];
    }

    /// <summary>Whether nothing keeps a deleted pod. The API server that has marked it removes it next, unless it fails.</summary>
    public static bool AwaitsRemoval(Pod pod) =>
        pod is { IsBeingDeleted: true, Metadata: { DeletionGracePeriodSeconds: 0, Finalizers: null or [] } };

    /// <summary>Whether the pod is being deleted, but has no node or one that is out of service, so that nobody completes that.
    /// </summary>
    /// <param name="node">That of the pod, if it is known.</param>
    public static bool IsAbandoned(Pod pod, Node? node) =>
        pod.IsBeingDeleted && (string.IsNullOrEmpty(pod.Spec?.NodeName) || node is { IsOutOfService: true, IsReady: false });
}
