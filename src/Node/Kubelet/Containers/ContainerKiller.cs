using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Client.Events;
using MiniKube.Node.Kubelet.Pods;
using MiniKube.Node.Kubelet.Resources;
using MiniKube.Node.Kubelet.Runtime;

namespace MiniKube.Node.Kubelet.Containers;

/// <summary>Ends containers as gently as their grace allows: preStop hook, SIGTERM, SIGKILL.</summary>
public sealed class ContainerKiller(IContainerRuntime runtime, HookRunner hooks, IEventRecorder events, TimeProvider time)
{
    /// <summary>Ends one container. The hook's time counts against the grace, of which two seconds always remain.</summary>
    /// <param name="spec">Null when the pod has no such container any more.</param>
    public async Task KillAsync(Pod pod, Container? spec, ContainerRecord record, string message, long graceSeconds,
        CancellationToken cancellationToken)
    {
        events.Event(pod, "Normal", "Killing", message);
        var remaining = TimeArithmetic.WaitOfSeconds(graceSeconds);
        if (spec?.Lifecycle?.PreStop is { } hook && graceSeconds > 0)
        {
            var started = time.GetTimestamp();
            await RunPreStopAsync(pod, spec, record, hook, remaining, cancellationToken);
            remaining -= time.GetElapsedTime(started);
        }
        var least = TimeArithmetic.WaitOfSeconds(Math.Min(PodTarget.MinimumGrace, graceSeconds));
        await StopAsync(runtime, record.Id, remaining > least ? remaining : least, cancellationToken);
    }

    /// <summary>Kills the container if the runtime fails twice to ask it to stop. An image can cause that with an invalid stop signal.
    /// </summary>
    public static async Task StopAsync(IContainerRuntime runtime, string id, TimeSpan grace, CancellationToken cancellationToken)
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

    /// <summary>Ends all containers of a pod: main ones together, then sidecars from the last to the first; then its sandboxes.</summary>
    public async Task KillPodAsync(Pod pod, PodRuntimeState state, long graceSeconds, CancellationToken cancellationToken)
    {
        var sidecars = (pod.Spec?.InitContainers ?? []).Where(PodResources.IsSidecar).Select(c => c.Name).ToArray();
        var deadline = time.GetUtcNow().PlusSeconds(graceSeconds);
        var running = state.Containers.Where(c => c.Phase is ContainerPhase.Running or ContainerPhase.Unknown).ToArray();
        await Task.WhenAll(
            running.Where(c => !sidecars.Contains(c.Name)).Select(c => KillOneAsync(pod, c, graceSeconds, cancellationToken)));
        List<Task> stopping = [];
        foreach (var name in sidecars.Reverse())
        {
            var left = Math.Max(PodTarget.MinimumGrace, (long)(deadline - time.GetUtcNow()).TotalSeconds);
            foreach (var record in running.Where(c => c.Name == name))
                stopping.Add(KillOneAsync(pod, record, Math.Min(left, graceSeconds), cancellationToken));
            // After the deadline they stop together. Otherwise each would extend the life of a pod that quotas no longer count.
            if (time.GetUtcNow() < deadline) await Task.WhenAll(stopping);
        }
        await Task.WhenAll(stopping);
        // A sandbox whose process has died keeps its address until it is stopped.
        foreach (var sandbox in state.Sandboxes) await runtime.StopPodSandboxAsync(sandbox.Id, cancellationToken);
    }

    private Task KillOneAsync(Pod pod, ContainerRecord record, long graceSeconds, CancellationToken cancellationToken) =>
        KillAsync(pod, pod.Spec.FindContainer(record.Name), record, $"Stopping container {record.Name}", graceSeconds, cancellationToken);

    private async Task RunPreStopAsync(Pod pod, Container spec, ContainerRecord record, LifecycleHandler hook, TimeSpan timeout,
        CancellationToken cancellationToken)
    {
        var address = pod.Status?.PodIP ?? "";
        var problem = await hooks.RunAsync(pod, spec, record.Id, hook, address, timeout, cancellationToken);
        if (problem is not null) events.Event(pod, "Warning", "FailedPreStopHook", "PreStopHook failed");
    }
}
