using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.ControlPlane.Scheduler.Logging;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ControlPlane.Scheduler.Cycle;

/// <summary>Handles pods that could not be scheduled: runs PostFilter, reports the reason, and returns the pod to the queue.</summary>
internal sealed class SchedulingFailure(SchedulingParts parts)
{
    private const string Unschedulable = "Unschedulable";

    // Stands for a cluster without nodes: any event may help.
    private static readonly HashSet<string> NoNodes = ["NoNodes"];

    /// <summary>The returned task ends when the pod is back in the queue, and never throws.</summary>
    public async ValueTask<Task> NoNodeAsync(Profile profile, CycleState state, QueuedPod queued, NodeChoice choice,
        CancellationToken cancellationToken)
    {
        if (choice.Diagnosis is not { } diagnosis)
        {
            Rejected(queued, choice.Fault ?? PluginStatus.Error("no node was found"));
            return Task.CompletedTask;
        }

        var hasNodes = diagnosis.Snapshot.Nodes.Count > 0;
        var room = hasNodes && profile.PostFilter.Count > 0
            ? await MakeRoomAsync(profile, state, queued.Pod, diagnosis, cancellationToken)
            : new PostFilterResult(PluginStatus.Unschedulable(), NominatedNode: "");
        if (room.NominatedNode is { } node) parts.Queue.Nominate(queued, node);
        if (room.Writes is { IsCompleted: false }) parts.Queue.Waits(queued);
        parts.Diagnosed?.Invoke(queued.Pod, diagnosis);
        return PutBackAfterAsync(room, queued, hasNodes ? diagnosis.Plugins : NoNodes, diagnosis.Describe(), cancellationToken);
    }

    /// <summary>A plugin rejected the pod after a node was chosen, or an error occurred.</summary>
    public void Rejected(QueuedPod queued, PluginStatus status)
    {
        parts.Queue.Nominate(queued, "");
        if (status.IsRejected) PutBack(queued, new HashSet<string> { status.Plugin }, Unschedulable, status.Message, "");
        else PutBack(queued, new HashSet<string>(), PodStatusWriter.SchedulerError, status.Message, "");
    }

    /// <summary>Runs the PostFilter plugins until one succeeds or fails. The message has the reasons of all that could not help.</summary>
    private async ValueTask<PostFilterResult> MakeRoomAsync(Profile profile, CycleState state, PodInfo pod, FilterDiagnosis diagnosis,
        CancellationToken cancellationToken)
    {
        parts.Metrics.PreemptionAttempted();
        state.Timer?.Start();
        var room = new PostFilterResult(PluginStatus.Unschedulable(), null);
        foreach (var plugin in profile.PostFilter)
        {
            var (status, node, writes) = await plugin.PostFilterAsync(state, pod, diagnosis, cancellationToken);
            var goesOn = status.Code == PluginCode.Unschedulable;
            room = new PostFilterResult(
                goesOn ? PluginStatus.Unschedulable([.. room.Status.Reasons, .. status.Reasons]) : status,
                goesOn ? node ?? room.NominatedNode : node,
                room.Writes is null ? writes : Task.WhenAll(room.Writes, writes ?? Task.CompletedTask));
            if (!goesOn) break;
        }

        state.Timer?.Ran("PostFilter", room.Status);
        diagnosis.PostFilterMessage = room.Status.Message;
        return room;
    }

    /// <summary>The pod stays out of the queue until its victims are evicted, so that it does not choose further ones.</summary>
    private async Task PutBackAfterAsync(PostFilterResult room, QueuedPod queued, IReadOnlySet<string> rejectedBy, string message,
        CancellationToken cancellationToken)
    {
        try
        {
            if (room.Writes is { } writes) await writes;
            PutBack(queued, rejectedBy, Unschedulable, message, Nomination());
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            parts.Queue.Nominate(queued, "");
            parts.Queue.Reject(queued, new HashSet<string>());
        }
        catch (Exception e)
        {
            SchedulerLog.CycleFailed(parts.Log, e, queued.Pod.Key);
            PutBack(queued, new HashSet<string>(), PodStatusWriter.SchedulerError, e.Message, Nomination());
        }

        // A pod of higher priority may have taken the node in the meantime.
        string? Nomination() => room.NominatedNode is null ? null : parts.Queue.Nominated.NodeOf(queued.Pod.Uid) ?? "";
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
