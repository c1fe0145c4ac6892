using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.ControlPlane.Scheduler.Queue;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ControlPlane.Scheduler.Cycle;

/// <summary>Handles pods that could not be scheduled: runs PostFilter, reports the reason, and returns the pod to the queue.</summary>
internal sealed class SchedulingFailure(SchedulingParts parts)
{
    private const string Unschedulable = "Unschedulable";
    private const string SchedulerError = "SchedulerError";

    // Stands for a cluster without nodes: any event may help.
    private static readonly HashSet<string> NoNodes = ["NoNodes"];

    public async Task NoNodeAsync(Profile profile, CycleState state, QueuedPod queued, NodeChoice choice,
        CancellationToken cancellationToken)
    {
        if (choice.Diagnosis is not { } diagnosis)
        {
            Rejected(queued, choice.Fault ?? PluginStatus.Error("no node was found"));
            return;
        }

        string? nominated = null;
        if (diagnosis.Snapshot.Nodes.Count > 0)
            nominated = await MakeRoomAsync(profile, state, queued.Pod, diagnosis, cancellationToken);
        if (nominated is not null) parts.Queue.Nominate(queued, nominated);
        PutBack(queued, diagnosis.Snapshot.Nodes.Count == 0 ? NoNodes : diagnosis.Plugins, Unschedulable, diagnosis.Describe(), nominated);
    }

    /// <summary>A plugin rejected the pod after a node was chosen, or an error occurred.</summary>
    public void Rejected(QueuedPod queued, PluginStatus status)
    {
        if (status.IsRejected) PutBack(queued, new HashSet<string> { status.Plugin }, Unschedulable, status.Message, null);
        else PutBack(queued, new HashSet<string>(), SchedulerError,
            status.Plugin.Length > 0 ? $"running {status.Plugin} plugin: {status.Message}" : status.Message, null);
    }

    private async Task<string?> MakeRoomAsync(Profile profile, CycleState state, PodInfo pod, FilterDiagnosis diagnosis,
        CancellationToken cancellationToken)
    {
        if (profile.PostFilter.Count > 0) parts.Metrics.PreemptionAttempted();
        foreach (var plugin in profile.PostFilter)
        {
            var result = await plugin.PostFilterAsync(state, pod, diagnosis, cancellationToken);
            if (result.Status.Reasons.Count > 0) diagnosis.PostFilterMessage = result.Status.Message;
            if (result.Status.IsSuccess || result.NominatedNode is not null) return result.NominatedNode;
        }

        return null;
    }

    private void PutBack(QueuedPod queued, IReadOnlySet<string> rejectedBy, string reason, string message, string? nominated)
    {
        // The message can quote the pod, and must not make it too large to be stored.
        message = LongText.Shorten(message);
        parts.Queue.Reject(queued, rejectedBy);
        SchedulerLog.Unschedulable(parts.Log, queued.Pod.Key, message);
        parts.Events.Event(queued.Pod, "Warning", "FailedScheduling", message);
        parts.Status.Unscheduled(queued.Pod, reason, message, nominated);
    }
}
