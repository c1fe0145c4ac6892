using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.ControlPlane.Scheduler.Logging;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ControlPlane.Scheduler.Cycle;

/// <summary>Handles pods that could not be scheduled: runs PostFilter, reports the reason, and returns the pod to the queue.</summary>
internal sealed class SchedulingFailure(SchedulingParts parts)
{
    private const string Unschedulable = "Unschedulable";
    private const string SchedulerError = "SchedulerError";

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
        var room = hasNodes ? await MakeRoomAsync(profile, state, queued.Pod, diagnosis, cancellationToken) : null;
        if (room?.NominatedNode is { } node) parts.Queue.Nominate(queued, node);
        if (room?.Writes is { IsCompleted: false }) parts.Queue.Waits(queued);
        return PutBackAfterAsync(room, queued, hasNodes ? diagnosis.Plugins : NoNodes, diagnosis.Describe(), cancellationToken);
    }

    /// <summary>A plugin rejected the pod after a node was chosen, or an error occurred.</summary>
    public void Rejected(QueuedPod queued, PluginStatus status)
    {
        if (status.IsRejected) PutBack(queued, new HashSet<string> { status.Plugin }, Unschedulable, status.Message, null);
        else PutBack(queued, new HashSet<string>(), SchedulerError,
            status.Plugin.Length > 0 ? $"running {status.Plugin} plugin: {status.Message}" : status.Message, null);
    }

    private async ValueTask<PostFilterResult?> MakeRoomAsync(Profile profile, CycleState state, PodInfo pod, FilterDiagnosis diagnosis,
        CancellationToken cancellationToken)
    {
        if (profile.PostFilter.Count == 0) return null;
        parts.Metrics.PreemptionAttempted();
        state.Timer?.Start();
        foreach (var plugin in profile.PostFilter)
        {
            var result = await plugin.PostFilterAsync(state, pod, diagnosis, cancellationToken);
            if (result.Status.Reasons.Count > 0) diagnosis.PostFilterMessage = result.Status.Message;
            if (!result.Status.IsSuccess && result.NominatedNode is null) continue;
            state.Timer?.Ran("PostFilter", result.Status);
            return result;
        }

        state.Timer?.Ran("PostFilter", PluginStatus.Unschedulable());
        return null;
    }

    /// <summary>The pod stays out of the queue until its victims are evicted, so that it does not choose further ones.</summary>
    private async Task PutBackAfterAsync(PostFilterResult? room, QueuedPod queued, IReadOnlySet<string> rejectedBy, string message,
        CancellationToken cancellationToken)
    {
        try
        {
            if (room?.Writes is { } writes) await writes;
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
            PutBack(queued, new HashSet<string>(), SchedulerError, e.Message, Nomination());
        }

        // A pod of higher priority may have taken the node in the meantime.
        string? Nomination() => room?.NominatedNode is null ? null : parts.Queue.Nominated.NodeOf(queued.Pod.Uid) ?? "";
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
