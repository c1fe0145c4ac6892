using MiniKube.Machinery.Client.Events;

namespace MiniKube.Node.Kubelet.Resources;

/// <summary>Records an event when a namespace is about to run out of process IDs. Its programs only see that <c>fork</c> fails.</summary>
public sealed class PidWarnings(Func<IEnumerable<Pod>> pods, IPodCgroups cgroups, string cgroupRoot, long limit, IEventRecorder events,
    TimeProvider time)
{
    private const double NearlyFull = 0.95;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(10);

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(Period, time);
        while (await timer.WaitForNextTickAsync(cancellationToken)) Check();
    }

    public void Check()
    {
        foreach (var ns in pods().GroupBy(p => p.Namespace, StringComparer.Ordinal))
        {
            if (cgroups.Measure(CgroupPath.ForNamespace(cgroupRoot, ns.Key)).Tasks < limit * NearlyFull) continue;
            events.Event(ns.MaxBy(p => cgroups.Measure(CgroupPath.ForPod(cgroupRoot, p)).Tasks)!, "Warning", "NamespacePidLimit",
                $"Namespace {ns.Key} has nearly reached its limit of {limit} processes and threads on this node. This pod has the most.");
        }
    }
}
