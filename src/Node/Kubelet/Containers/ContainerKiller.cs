using System.Collections.Concurrent;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Client.Events;
using MiniKube.Machinery.Tracing;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Planning;
using MiniKube.Node.Kubelet.Runtime;

namespace MiniKube.Node.Kubelet.Containers;

/// <summary>Ends containers as gently as their grace allows: preStop hook, SIGTERM, SIGKILL.</summary>
public sealed class ContainerKiller(IContainerRuntime runtime, HookRunner hooks, IEventRecorder events, TimeProvider time)
{
    /// <summary>Ends one container. The hook's time counts against the grace, of which two seconds always remain.</summary>
    /// <param name="spec">Null when the pod has no such container any more.</param>
    public Task KillAsync(Pod pod, Container? spec, string id, string message, long graceSeconds,
        CancellationToken cancellationToken) =>
        KillAsync(pod, spec, id, message, graceSeconds, Task.CompletedTask, [], cancellationToken);

    /// <summary>Kills the container if the runtime fails twice to ask it to stop. An image can cause that with an invalid stop signal.
    /// </summary>
    private async Task StopAsync(string id, TimeSpan grace, CancellationToken cancellationToken)
    {
        for (var failures = 0; ; failures++)
        {
            try
            {
                await runtime.StopContainerAsync(id, failures < 2 ? grace : TimeSpan.Zero, cancellationToken);
                return;
            }
            catch (RuntimeException e) when (e.Code is "Unknown" or "Internal" && failures < 2)
            {
                // The runtime has these codes for lasting and for transient errors, the second if the message is too long.
            }
        }
    }

    /// <summary>Stops all containers of a pod: regular containers in parallel, then sidecars in reverse order.</summary>
    public Task KillContainersAsync(Pod pod, PodRuntimeState state, long graceSeconds, CancellationToken cancellationToken) =>
        KillContainersAsync(pod, state, graceSeconds, [], cancellationToken);

    /// <param name="finishedHooks">Collects the IDs of the containers whose preStop hook has returned, so that a second attempt does not
    /// repeat it.</param>
    internal async Task KillContainersAsync(Pod pod, PodRuntimeState state, long graceSeconds, ConcurrentBag<string> finishedHooks,
        CancellationToken cancellationToken)
    {
        var sidecars = (pod.Spec?.InitContainers ?? []).Where(PodResources.IsSidecar).Select(c => c.Name).ToArray();
        var running = state.Containers.Where(c => c.Phase is ContainerPhase.Running or ContainerPhase.Unknown).ToArray();
        Task KillAfterAsync(Task others, ContainerRecord record) => KillAsync(pod, pod.Spec.FindContainer(record.Name), record.Id,
            $"Stopping container {record.Name}", graceSeconds, others, finishedHooks, cancellationToken);
        List<Task> stopping = [.. running.Where(c => !sidecars.Contains(c.Name)).Select(c => KillAfterAsync(Task.CompletedTask, c))];
        foreach (var record in sidecars.Reverse().SelectMany(name => running.Where(c => c.Name == name)))
            stopping.Add(KillAfterAsync(Task.WhenAll(stopping), record));
        await Task.WhenAll(stopping);
    }

    /// <param name="others">Completes when the containers that must stop first have stopped. The hook does not wait for it, and the
    /// signal only within the grace period: each sidecar would otherwise extend the life of a pod that quotas no longer count.</param>
    private async Task KillAsync(Pod pod, Container? spec, string id, string message, long graceSeconds, Task others,
        ConcurrentBag<string> finishedHooks, CancellationToken cancellationToken)
    {
        using var step = TraceStep.Current
            ?.Begin("stop", $"Signals the container {spec?.Name}, and waits up to {graceSeconds}s for its end.")
            .Note(message);
        events.Event(spec is null ? pod : pod.Part(spec.Name), "Normal", "Killing", message);
        var (started, grace) = (time.GetTimestamp(), TimeArithmetic.WaitOfSeconds(graceSeconds));
        var remaining = grace;
        if (spec?.Lifecycle?.PreStop is { } hook && graceSeconds > 0 && !finishedHooks.Contains(id))
        {
            await RunPreStopAsync(pod, spec, id, hook, grace, cancellationToken);
            finishedHooks.Add(id);
            remaining = grace - time.GetElapsedTime(started);
        }
        if (remaining > TimeSpan.Zero && !others.IsCompleted)
        {
            await others.WaitAsync(remaining, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellationToken.ThrowIfCancellationRequested();
            // A container that could not be stopped still needs its sidecars.
            if (others.IsFaulted) await others;
            remaining = grace - time.GetElapsedTime(started);
        }
        var least = TimeArithmetic.WaitOfSeconds(PodTarget.MinimumGrace);
        await StopAsync(id, remaining > least ? remaining : least, cancellationToken);
    }

    private async Task RunPreStopAsync(Pod pod, Container spec, string id, LifecycleHandler hook, TimeSpan timeout,
        CancellationToken cancellationToken)
    {
        var address = pod.Status?.PodIP ?? "";
        var problem = await hooks.RunAsync(pod, spec, id, hook, address, timeout, cancellationToken);
        if (problem is not null) events.Event(pod.Part(spec.Name), "Warning", "FailedPreStopHook", "PreStopHook failed");
    }
}
