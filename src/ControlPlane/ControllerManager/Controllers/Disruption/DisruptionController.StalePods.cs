using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.Disruption;

/// <summary>Resets the condition <c>DisruptionTarget</c> of a pod whose eviction or preemption stopped before the deletion. Otherwise its
/// Job would take a later failure for a disruption.</summary>
public sealed partial class DisruptionController
{
    private static DateTimeOffset? StaleAt(Pod pod) =>
        pod.IsActive && pod.Condition(DisruptionTarget.Type) is { Status: "True", Reason: not DisruptionTarget.ByKubelet } condition
            ? (condition.LastTransitionTime?.Value ?? DateTimeOffset.MinValue).Plus(DisruptionPlan.EvictionTimeout)
            : null;

    private void EnqueueIfDisrupted(Pod pod)
    {
        if (StaleAt(pod) is not null) Queue.Add(PodPrefix + pod.Key);
    }

    private async Task ResetIfStaleAsync(string key, CancellationToken cancellationToken)
    {
        if (_pods.Get(key[PodPrefix.Length..]) is not { } pod || StaleAt(pod) is not { } at) return;
        if (at > Now)
        {
            EnqueueAt(key, at);
            return;
        }
        var reset = new JsonObject
        {
            ["metadata"] = new JsonObject { ["resourceVersion"] = pod.ResourceVersion },
            ["status"] = new JsonObject { ["conditions"] = new JsonArray(DisruptionTarget.Patch(pod, null, null, Now)) },
        };
        try
        {
            await Client.Resource<Pod>().PatchAsync(pod.Namespace, pod.Name, PatchKind.StrategicMerge, reset, "status", cancellationToken);
        }
        catch (StatusException e) when (e.IsNotFound || e.IsConflict)
        {
            // The change that is not in the cache yet will enqueue the pod again.
        }
    }
}
