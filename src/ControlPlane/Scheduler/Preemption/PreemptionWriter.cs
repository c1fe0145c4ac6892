using System.Text;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.ControlPlane.Scheduler.Logging;
using MiniKube.ControlPlane.Scheduler.Metrics;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Policy;
using MiniKube.Machinery.Client.Events;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.ControlPlane.Scheduler.Preemption;

/// <summary>Evicts victims through the API server, with a DisruptionTarget condition and an event that give the reason.</summary>
/// <param name="eventsOf">Returns the recorder of a profile.</param>
public sealed class PreemptionWriter(KubeClient client, ILister<PodDisruptionBudget> budgets, Func<string, IEventRecorder> eventsOf,
    SchedulerMetrics metrics, TimeProvider time, ILogger log)
    : IPreemptionWriter
{
    /// <summary>By the uid of the victim. Only the scheduling loop uses it.</summary>
    private readonly Dictionary<string, Task> _evictions = new(StringComparer.Ordinal);

    public IReadOnlyCollection<PodDisruptionBudget> Budgets => budgets.List();

    public FailedEvictions Failures { get; } = new(time);

    /// <summary>If false, no failure is remembered, and preemption chooses the same victims again, as in Kubernetes.</summary>
    public bool MultiTenant { get; init; } = true;

    /// <summary>Victims that still wait to be bound return to the queue, and are not deleted.</summary>
    public WaitingPods? Waiting { get; init; }

    public Task EvictAsync(IReadOnlyList<PodInfo> victims, PodInfo preemptor, string node, CancellationToken cancellationToken)
    {
        metrics.Preempted(victims.Count);
        foreach (var (uid, eviction) in _evictions)
            if (eviction.IsCompleted) _evictions.Remove(uid);

        // The victims include those of earlier preemptors of the node, until the cache shows them as deleted.
        foreach (var victim in victims)
            if (!_evictions.ContainsKey(victim.Uid)) _evictions[victim.Uid] = EvictAsync(victim, preemptor, node, cancellationToken);
        return Task.WhenAll(victims.Select(victim => _evictions[victim.Uid]));
    }

    public async Task WithdrawAsync(PodInfo nominated, CancellationToken cancellationToken)
    {
        var patch = new JsonObject
        {
            ["metadata"] = new JsonObject { ["uid"] = nominated.Uid },
            ["status"] = new JsonObject { ["nominatedNodeName"] = null },
        };
        try
        {
            await client.Resource<Pod>().PatchAsync(nominated.Namespace, nominated.Name, PatchKind.StrategicMerge, patch, "status",
                cancellationToken);
        }
        catch (StatusException e) when (e.IsNotFound || e.IsConflict)
        {
            // It is already gone.
        }
    }

    private async Task EvictAsync(PodInfo victim, PodInfo preemptor, string node, CancellationToken cancellationToken)
    {
        if (victim.IsBeingDeleted) return;
        SchedulerLog.Preempting(log, victim.Key, node, preemptor.Key);
        var events = eventsOf(preemptor.SchedulerName);
        var message = $"Preempted by pod {preemptor.Uid} on node {node}";
        if (Waiting?.TryInterrupt(victim.Uid) == true)
        {
            events.Event(victim, "Normal", "Preempted", $"{message} (in kube-scheduler memory).");
            return;
        }

        try
        {
            await client.Resource<Pod>().PatchAsync(victim.Namespace, victim.Name, PatchKind.StrategicMerge,
                Disrupted(victim, preemptor), "status", cancellationToken);
            var options = new DeleteOptions { Preconditions = new Preconditions { Uid = victim.Uid } };
            await client.Resource<Pod>().DeleteAsync(victim.Namespace, victim.Name, options, cancellationToken);
            events.Event(victim, "Normal", "Preempted", message);
        }
        catch (StatusException e) when (e.IsNotFound || e.IsConflict)
        {
            // It is already gone.
        }
        catch (Exception e) when (MayBeCausedByAdmission(e))
        {
            if (MultiTenant) Failures.Add(victim);
            throw;
        }
    }

    /// <summary>Store outages and lost connections are unrelated to the victim. A 429 may be related, because requests that wait for
    /// a webhook use up the limits of their namespace.</summary>
    private static bool MayBeCausedByAdmission(Exception error) => error is StatusException { IsWebhookRefusal: true }
        or StatusException { Code: not (503 or 504) } or HttpRequestException { InnerException: TimeoutException };

    private byte[] Disrupted(PodInfo victim, PodInfo preemptor)
    {
        var condition = new JsonObject
        {
            ["type"] = "DisruptionTarget",
            ["status"] = "True",
            ["reason"] = PodInfo.PreemptionReason,
            ["message"] = $"{preemptor.SchedulerName}: preempting to accommodate a higher priority pod",
            ["lastTransitionTime"] = ((Time)time.GetUtcNow()).ToString(),
        };
        var patch = new JsonObject
        {
            ["metadata"] = new JsonObject { ["uid"] = victim.Uid },
            ["status"] = new JsonObject { ["conditions"] = new JsonArray(condition) },
        };
        return Encoding.UTF8.GetBytes(patch.ToJsonString());
    }
}
