using System.Runtime.InteropServices;
using MiniKube.Node.Kubelet.Pods;
using MiniKube.Node.Kubelet.Status;

namespace MiniKube.Node.Kubelet.Eviction;

/// <summary>Ends all pods in order before the machine is switched off: first the ordinary ones, then the critical ones. Their controllers
/// replace them at once, and not five minutes after the node has fallen silent. The signal is SIGPWR.</summary>
/// <param name="grace">For all pods together.</param>
/// <param name="criticalGrace">The part of it that is reserved for critical pods.</param>
public sealed class NodeShutdown(PodManager pods, TimeSpan grace, TimeSpan criticalGrace, TimeProvider time)
{
    private const PosixSignal PowerFailure = (PosixSignal)30;
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>For killing what has not ended, and for reporting it.</summary>
    private static readonly TimeSpan Allowance = TimeSpan.FromSeconds(2);

    public static async Task WaitForSignalAsync(CancellationToken cancellationToken)
    {
        var signalled = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var registration = PosixSignalRegistration.Create(PowerFailure, context => context.Cancel = signalled.TrySetResult());
        await signalled.Task.WaitAsync(cancellationToken);
    }

    /// <summary>Returns when the pods have ended, or their time is over.</summary>
    public async Task EndPodsAsync(CancellationToken cancellationToken)
    {
        pods.RefuseNew(new PodFailure("NodeShutdown", "Pod was rejected as the node is shutting down."));
        await EndAsync(pod => !EvictionPlan.IsCritical(pod), grace - criticalGrace, cancellationToken);
        await EndAsync(EvictionPlan.IsCritical, criticalGrace, cancellationToken);
        await Task.Delay(Allowance, time, cancellationToken);
    }

    private async Task EndAsync(Func<Pod, bool> includes, TimeSpan limit, CancellationToken cancellationToken)
    {
        var failure = new PodFailure(PodFailure.Terminated, "Pod was terminated in response to imminent node shutdown.")
        {
            MostSeconds = (long)limit.TotalSeconds,
        };
        foreach (var pod in pods.List().Where(p => includes(p) && !p.IsTerminal)) pods.Evict(pod, failure);
        var begin = time.GetTimestamp();
        while (pods.List().Any(p => includes(p) && Runs(p)) && time.GetElapsedTime(begin) < limit + Allowance)
            await Task.Delay(PollInterval, time, cancellationToken);
    }

    private static bool Runs(Pod pod) => !pod.IsTerminal
        || (pod.Status?.ContainerStatuses ?? []).Concat(pod.Status?.InitContainerStatuses ?? []).Any(c => c.State?.Running is not null);
}
