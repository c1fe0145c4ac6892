using System.Collections.Concurrent;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Client.WorkQueues;
using MiniKube.Machinery.Client.WorkQueues.Orders;

namespace MiniKube.ControlPlane.Scheduler.Cycle;

/// <summary>Writes to a pod's status why it is not scheduled yet.</summary>
public interface IPodStatusWriter
{
    /// <summary>Returns at once. The latest state of each pod is written in the background.</summary>
    /// <param name="nominatedNode">Null keeps the nomination, empty clears it.</param>
    void Unscheduled(PodInfo pod, string reason, string message, string? nominatedNode);

    /// <summary>Nominates the node for which the pod waits, so that autoscalers and the next leader know about it.</summary>
    void Expected(PodInfo pod, string node);
}

/// <summary>Writes the PodScheduled condition of pods if it changed.</summary>
public sealed class PodStatusWriter(KubeClient client, TimeProvider time, ILogger log) : IPodStatusWriter
{
    public const string SchedulerError = "SchedulerError";

    private const string Condition = "PodScheduled";
    private readonly WorkQueue<(string Namespace, string Uid)> _queue =
        new(new KeysInTurns<(string Namespace, string Uid)>(key => key.Namespace, time), time) { Name = "pod_status" };
    private readonly ConcurrentDictionary<string, Wanted> _wanted = new(StringComparer.Ordinal);

    public void Unscheduled(PodInfo pod, string reason, string message, string? nominatedNode)
    {
        _wanted[pod.Uid] = new Wanted(pod, reason, message, nominatedNode ?? _wanted.GetValueOrDefault(pod.Uid)?.NominatedNode);
        _queue.Add((pod.Namespace, pod.Uid));
    }

    public void Expected(PodInfo pod, string node)
    {
        _wanted[pod.Uid] = new Wanted(pod, Reason: null, "", node);
        _queue.Add((pod.Namespace, pod.Uid));
    }

    /// <summary>
    /// Discards unwritten statuses of an earlier term, because another leader may have scheduled the pods since. Call it before scheduling
    /// starts.
    /// </summary>
    public void Reset() => _wanted.Clear();

    /// <summary>Runs while this scheduler leads.</summary>
    public Task RunAsync(CancellationToken cancellationToken) =>
        ReconcileLoop.RunAsync(_queue, workers: 2, (key, stop) => WriteAsync(key.Uid, stop), log, cancellationToken);

    private async Task WriteAsync(string uid, CancellationToken cancellationToken)
    {
        if (!_wanted.TryGetValue(uid, out var wanted)) return;
        if (PatchOf(wanted) is { } patch)
        {
            try
            {
                await client.Resource<Pod>().PatchAsync(wanted.Pod.Namespace, wanted.Pod.Name, PatchKind.StrategicMerge, patch, "status",
                    cancellationToken);
            }
            catch (StatusException e) when (e.IsNotFound || e.IsConflict
                || e.Status.Details?.Causes is [{ Field: "status.nominatedNodeName" }])
            {
                // The pod was deleted or replaced, or it was bound and can no longer be nominated.
            }
        }

        _wanted.TryRemove(new KeyValuePair<string, Wanted>(uid, wanted));
    }

    /// <summary>Null if the status is already up to date.</summary>
    private byte[]? PatchOf(Wanted wanted)
    {
        var status = new JsonObject();
        var known = wanted.Pod.Status.Conditions?.FirstOrDefault(c => c.Type == Condition);
        var isCurrent = known is { Status: "False" } && (known.Reason, known.Message) == (wanted.Reason, wanted.Message);
        if (wanted.Reason is not null && !isCurrent)
        {
            var since = known?.Status == "False" && known.LastTransitionTime is { } before ? before : (Time)time.GetUtcNow();
            status["conditions"] = new JsonArray(new JsonObject
            {
                ["type"] = Condition,
                ["status"] = "False",
                ["reason"] = wanted.Reason,
                ["message"] = wanted.Message,
                ["lastProbeTime"] = null,
                ["lastTransitionTime"] = since.ToString(),
                ["observedGeneration"] = wanted.Pod.Metadata.Generation,
            });
        }

        // After a failed binding, the pod may not show the nomination that was written while it waited.
        var mayBeStale = wanted.Reason == SchedulerError;
        if (wanted.NominatedNode is { } node && (mayBeStale || node != (wanted.Pod.Status.NominatedNodeName ?? "")))
            status["nominatedNodeName"] = node.Length == 0 ? null : node;
        if (status.Count == 0) return null;
        var patch = new JsonObject { ["metadata"] = new JsonObject { ["uid"] = wanted.Pod.Uid }, ["status"] = status };
        return Encoding.UTF8.GetBytes(patch.ToJsonString());
    }

    /// <param name="Reason">Null keeps the condition.</param>
    private sealed record Wanted(PodInfo Pod, string? Reason, string Message, string? NominatedNode);
}
