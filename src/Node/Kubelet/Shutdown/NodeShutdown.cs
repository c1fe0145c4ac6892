using System.Runtime.InteropServices;
using MiniKube.Node.Kubelet.Eviction;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Pods;
using MiniKube.Node.Kubelet.Registration;
using MiniKube.Node.Kubelet.Status;

namespace MiniKube.Node.Kubelet.Shutdown;

/// <summary>Terminates all pods gracefully before the node shuts down: regular pods first, then critical pods. Their controllers
/// replace them at once, and not five minutes after the node has stopped responding. A signal starts it; see <see cref="PodsKept"/>.
/// </summary>
/// <param name="grace">For all pods together.</param>
/// <param name="criticalGrace">The part of it that is reserved for critical pods.</param>
public sealed class NodeShutdown(PodManager pods, TimeSpan grace, TimeSpan criticalGrace, TimeProvider time)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>For each step that waits for somebody else: the controller manager, the runtime, the API server.</summary>
    private static readonly TimeSpan Allowance = TimeSpan.FromSeconds(10);

    /// <summary>If there are any, they replace the two periods of the constructor. Pods with a lower priority end first.</summary>
    public IReadOnlyList<ShutdownPeriod> ByPriority { get; init; } = [];

    /// <summary>Returns when the signal has come, and the pods have ended.</summary>
    internal async Task RunAsync(NodeAgent agent, StatusManager statuses, ShutdownLeftovers leftovers, ILogger log,
        CancellationToken cancellationToken)
    {
        var signalled = new TaskCompletionSource<PodsKept>(TaskCreationOptions.RunContinuationsAsynchronously);
        PosixSignalRegistration ListenFor(PodsKept choice) => PosixSignalRegistration.Create((PosixSignal)choice, context =>
        {
            context.Cancel = true;
            signalled.TrySetResult(choice);
        });
        using PosixSignalRegistration none = ListenFor(PodsKept.None), some = ListenFor(PodsKept.Irreplaceable),
            all = ListenFor(PodsKept.All);
        var kept = await signalled.Task.WaitAsync(cancellationToken);
        log.ShuttingDown(Stages().Sum(stage => stage.Grace.TotalSeconds));
        if (kept != PodsKept.None) leftovers.Expect();
        // A node that keeps its pods stays ready. Its taint would be hours old at the next boot, and evict them at once.
        if (kept != PodsKept.All)
        {
            agent.BeginShutdown();
            // Until the node is tainted, the replacements of its pods could be scheduled to it.
            await UntilAsync(() => agent.Node?.Spec?.Taints?.Any(t => t.Key == Taints.NotReady) == true, Allowance, cancellationToken);
        }
        await EndPodsAsync(kept, cancellationToken);
        await UntilAsync(() => statuses.IsAllWritten, Allowance, cancellationToken);
    }

    /// <summary>Returns when the pods have ended, or their time is over.</summary>
    internal async Task EndPodsAsync(PodsKept kept, CancellationToken cancellationToken)
    {
        pods.RefuseNew(new PodFailure(ShutdownPlan.Rejected, "Pod was rejected as the node is shutting down."),
            pod => ShutdownPlan.Waits(pod, kept));
        foreach (var (includes, limit) in Stages()) await EndAsync(includes, kept, limit, cancellationToken);
    }

    private IEnumerable<(Func<Pod, bool> Includes, TimeSpan Grace)> Stages()
    {
        if (ByPriority.Count == 0)
        {
            yield return (pod => !EvictionPlan.IsCritical(pod), grace - criticalGrace);
            yield return (EvictionPlan.IsCritical, criticalGrace);
        }

        foreach (var period in ByPriority.OrderBy(period => period.Priority))
        {
            yield return (pod => ShutdownPeriod.Of(pod, ByPriority) == period, period.Grace);
        }
    }

    private async Task EndAsync(Func<Pod, bool> includes, PodsKept kept, TimeSpan limit, CancellationToken cancellationToken)
    {
        var failure = new PodFailure(PodFailure.Terminated, "Pod was terminated in response to imminent node shutdown.")
        {
            MaxGraceSeconds = (long)limit.TotalSeconds,
            IsDisruption = true,
        };
        foreach (var pod in pods.List().Where(p => includes(p) && !p.IsTerminal && !pods.IsSuspended(p)))
        {
            if (ShutdownPlan.Keeps(pod, kept)) pods.Suspend(pod, failure.MaxGraceSeconds);
            else pods.Evict(pod, failure);
        }
        await UntilAsync(() => !pods.List().Any(p => includes(p) && Runs(p) && !pods.IsSuspended(p)), limit + Allowance, cancellationToken);
    }

    private async Task UntilAsync(Func<bool> holds, TimeSpan limit, CancellationToken cancellationToken)
    {
        for (var begin = time.GetTimestamp(); !holds() && time.GetElapsedTime(begin) < limit;)
            await Task.Delay(PollInterval, time, cancellationToken);
    }

    private static bool Runs(Pod pod) => !pod.IsTerminal
        || (pod.Status?.ContainerStatuses ?? []).Concat(pod.Status?.InitContainerStatuses ?? []).Any(c => c.State?.Running is not null);
}
