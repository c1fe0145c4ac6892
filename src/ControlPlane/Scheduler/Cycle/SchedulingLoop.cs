using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.ControlPlane.Scheduler.Logging;
using MiniKube.ControlPlane.Scheduler.Queue;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Tracing;

namespace MiniKube.ControlPlane.Scheduler.Cycle;

/// <summary>Takes pods from the queue one by one, finds a node for each, and binds it while the next one is being scheduled.</summary>
public sealed class SchedulingLoop
{
    private static readonly int MaxBindings = (int)SchedulerLimits.Bindings.Max;
    private readonly SchedulingParts _parts;
    private readonly NodeSearch _search;
    private readonly BindingCycle _binding;
    private readonly SchedulingFailure _failure;

    // Pods that wait for volumes, a Permit plugin or evictions, which may take minutes, do not keep others from being bound.
    private readonly List<Task> _waiting = [];

    public SchedulingLoop(SchedulingParts parts)
    {
        _parts = parts;
        _search = new NodeSearch(parts.Queue.Nominated, parts.PercentageOfNodesToScore, parts.Random, parts.Parallelism);
        _binding = new BindingCycle(parts.Cache, parts.Waiting);
        _failure = new SchedulingFailure(parts);
    }

    /// <summary>Runs until cancelled, and then waits for unfinished bindings. It can be called again.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var slots = new SemaphoreSlim(MaxBindings);
        try
        {
            while (true)
            {
                var pod = await _parts.Queue.PopAsync(cancellationToken);
                if (slots.CurrentCount == 0) SchedulerLimits.Bindings.Touched();
                await ScheduleAsync(pod, slots, cancellationToken);
            }
        }
        finally
        {
            for (var i = 0; i < MaxBindings; i++) await slots.WaitAsync(CancellationToken.None);
            await Task.WhenAll(_waiting);
            _waiting.Clear();
        }
    }

    /// <summary>Schedules one pod. The returned task ends when the pod is bound or back in the queue.</summary>
    public async Task<Task> ScheduleOneAsync(QueuedPod queued, SemaphoreSlim slots, CancellationToken cancellationToken)
    {
        if (ProfileOf(queued.Pod) is not { } profile || queued.Pod.IsBeingDeleted || _parts.Cache.Knows(queued.Pod.Uid))
        {
            _parts.Queue.Done(queued);
            return Task.CompletedTask;
        }

        using var step = queued.Cause?.Begin("scheduling", $"Takes Pod {queued.Pod.Name} from the queue.", StepKind.Frame);
        var began = _parts.Time.GetTimestamp();
        var state = new CycleState { Timer = _parts.Metrics.TimerFor(profile.SchedulerName, _parts.Time) };
        var choice = await _search.SelectAsync(profile, state, queued.Pod, _parts.Cache.Snapshot(), cancellationToken);
        _parts.Metrics.Searched(_parts.Time.GetElapsedTime(began));
        if (choice.Node is not { } node)
        {
            var preemption = await _failure.NoNodeAsync(profile, state, queued, choice, cancellationToken);
            _parts.Metrics.Attempted(choice.Fault is null ? "unschedulable" : "error", profile.SchedulerName,
                _parts.Time.GetElapsedTime(began));
            return preemption.IsCompleted ? preemption : Remember(preemption);
        }

        var (status, timeout) = _binding.Begin(profile, state, queued.Pod, node);
        if (status.Code is not (PluginCode.Success or PluginCode.Wait))
        {
            _failure.Rejected(queued, status);
            _parts.Metrics.Attempted(status.IsRejected ? "unschedulable" : "error", profile.SchedulerName,
                _parts.Time.GetElapsedTime(began));
            return Task.CompletedTask;
        }

        // The pod now counts on its node, and must not also hold room on another.
        _parts.Queue.Nominated.Remove(queued.Pod.Uid);
        if (BindingCycle.HasToWait(profile, state, queued.Pod, node, status))
        {
            SchedulerLog.Waiting(_parts.Log, queued.Pod.Key, node);
            if (_parts.NominatesWaitingPods) _parts.Status.Expected(queued.Pod, node);
            var removed = _parts.Queue.Waits(queued);
            return Remember(BindAsync(profile, state, queued, new Choice(node, timeout, began, removed), null, cancellationToken));
        }

        await slots.WaitAsync(cancellationToken);
        return BindAsync(profile, state, queued, new Choice(node, timeout, began), slots, cancellationToken);
    }

    private Task Remember(Task attempt)
    {
        _waiting.RemoveAll(a => a.IsCompleted);
        _waiting.Add(attempt);
        return attempt;
    }

    private async Task ScheduleAsync(QueuedPod pod, SemaphoreSlim slots, CancellationToken cancellationToken)
    {
        try
        {
            // The call returns when the attempt has ended or waits for a server. Until then, it has only computed.
            var attempt = ScheduleOneAsync(pod, slots, cancellationToken);
            _parts.Queue.Charge();

            // The task never throws, and RunAsync waits for its end through the slots.
            _ = await attempt;
        }
        catch (Exception e) when (e is not OperationCanceledException || !cancellationToken.IsCancellationRequested)
        {
            SchedulerLog.CycleFailed(_parts.Log, e, pod.Pod.Key);
            _failure.Rejected(pod, PluginStatus.Error(e.Message, e));
        }
        catch (OperationCanceledException)
        {
            // The next leader schedules the pod. This process keeps it in its queue.
            _parts.Cache.Forget(pod.Pod.Uid);
            _parts.Queue.Reject(pod, new HashSet<string>());
            throw;
        }
    }

    private async Task BindAsync(Profile profile, CycleState state, QueuedPod queued, Choice choice, SemaphoreSlim? slots,
        CancellationToken cancellationToken)
    {
        using var step = TraceStep.Current?.Begin("bind", $"Binds Pod {queued.Pod.Name} to {choice.Node}.");
        if (slots is not null) _parts.Queue.BindingStarted(queued.Pod.Namespace);
        await Task.Yield();
        try
        {
            var status = await _binding.CompleteAsync(profile, state, queued.Pod, choice.Node, choice.Timeout, choice.Removed,
                cancellationToken);
            if (status.IsSuccess) Succeeded(profile, queued, choice);
            else BindingFailed(profile, queued, status, choice);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            _parts.Queue.Reject(queued, new HashSet<string>());
        }
        catch (OperationCanceledException) when (choice.Removed.IsCancellationRequested)
        {
            NoteFreed(queued);
        }
        catch (Exception e)
        {
            SchedulerLog.CycleFailed(_parts.Log, e, queued.Pod.Key);
            BindingFailed(profile, queued, PluginStatus.Error(e.Message, e), choice);
        }
        finally
        {
            if (slots is not null) _parts.Queue.BindingEnded(queued.Pod.Namespace);
            slots?.Release();
        }
    }

    private void Succeeded(Profile profile, QueuedPod queued, Choice choice)
    {
        _parts.Queue.Done(queued);
        SchedulerLog.Bound(_parts.Log, queued.Pod.Key, choice.Node, queued.Attempts);
        _parts.Events.Event(queued.Pod, "Normal", "Scheduled", $"Successfully assigned {queued.Pod.Key} to {choice.Node}");
        _parts.Metrics.Attempted("scheduled", profile.SchedulerName, _parts.Time.GetElapsedTime(choice.Began));
        _parts.Metrics.Scheduled(queued.Attempts, _parts.Time.GetSteadyNow() - queued.Added);
    }

    private void BindingFailed(Profile profile, QueuedPod queued, PluginStatus status, Choice choice)
    {
        _failure.Rejected(queued, status);
        _parts.Metrics.Attempted(status.IsRejected ? "unschedulable" : "error", profile.SchedulerName,
            _parts.Time.GetElapsedTime(choice.Began));
        NoteFreed(queued);
    }

    // The reserved resources are free again, which may help other pods.
    private void NoteFreed(QueuedPod queued) => _parts.Queue.Note(new ClusterChange(ClusterEvent.PodDeleted, Pod: queued.Pod));

    private Profile? ProfileOf(PodInfo pod) => _parts.Profiles.GetValueOrDefault(pod.SchedulerName);

    private sealed record Choice(string Node, TimeSpan Timeout, long Began, CancellationToken Removed = default);
}
