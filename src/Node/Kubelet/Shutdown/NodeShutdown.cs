using System.Runtime.InteropServices;
using MiniKube.Node.Kubelet.Eviction;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Pods;
using MiniKube.Node.Kubelet.Registration;
using MiniKube.Node.Kubelet.Status;

namespace MiniKube.Node.Kubelet.Shutdown;

/// <summary>Terminates all pods gracefully before the node shuts down: regular pods first, then critical pods. Their controllers
/// replace them at once, and not five minutes after the node has stopped responding. The signal is SIGPWR.</summary>
/// <param name="grace">For all pods together.</param>
/// <param name="criticalGrace">The part of it that is reserved for critical pods.</param>
public sealed class NodeShutdown(PodManager pods, TimeSpan grace, TimeSpan criticalGrace, TimeProvider time)
{
    private const PosixSignal PowerFailure = (PosixSignal)30;
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>For each step that waits for somebody else: the controller manager, the runtime, the API server.</summary>
    private static readonly TimeSpan Allowance = TimeSpan.FromSeconds(10);

    /// <summary>Returns when the signal has come, and the pods have ended.</summary>
    public async Task RunAsync(NodeAgent agent, StatusManager statuses, ILogger log, CancellationToken cancellationToken)
    {
        var signalled = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var registration = PosixSignalRegistration.Create(PowerFailure, context =>
        {
            context.Cancel = true;
            signalled.TrySetResult();
        });
        await signalled.Task.WaitAsync(cancellationToken);
        log.ShuttingDown(grace.TotalSeconds);
        agent.BeginShutdown();
        // Until the node is tainted, the replacements of its pods could be scheduled to it.
        await UntilAsync(() => agent.Node?.Spec?.Taints?.Any(t => t.Key == Taints.NotReady) == true, Allowance, cancellationToken);
        await EndPodsAsync(cancellationToken);
        await UntilAsync(() => statuses.IsAllWritten, Allowance, cancellationToken);
    }

    /// <summary>Returns when the pods have ended, or their time is over.</summary>
    public async Task EndPodsAsync(CancellationToken cancellationToken)
    {
        pods.RefuseNew(new PodFailure("NodeShutdown", "Pod was rejected as the node is shutting down."));
        await EndAsync(pod => !EvictionPlan.IsCritical(pod), grace - criticalGrace, cancellationToken);
        await EndAsync(EvictionPlan.IsCritical, criticalGrace, cancellationToken);
    }

    private async Task EndAsync(Func<Pod, bool> includes, TimeSpan limit, CancellationToken cancellationToken)
    {
        var failure = new PodFailure(PodFailure.Terminated, "Pod was terminated in response to imminent node shutdown.")
        {
            MaxGraceSeconds = (long)limit.TotalSeconds,
            IsDisruption = true,
        };
        foreach (var pod in pods.List().Where(p => includes(p) && !p.IsTerminal)) pods.Evict(pod, failure);
        await UntilAsync(() => !pods.List().Any(p => includes(p) && Runs(p)), limit + Allowance, cancellationToken);
    }

    private async Task UntilAsync(Func<bool> holds, TimeSpan limit, CancellationToken cancellationToken)
    {
        for (var begin = time.GetTimestamp(); !holds() && time.GetElapsedTime(begin) < limit;)
            await Task.Delay(PollInterval, time, cancellationToken);
    }

    private static bool Runs(Pod pod) => !pod.IsTerminal
        || (pod.Status?.ContainerStatuses ?? []).Concat(pod.Status?.InitContainerStatuses ?? []).Any(c => c.State?.Running is not null);
}
