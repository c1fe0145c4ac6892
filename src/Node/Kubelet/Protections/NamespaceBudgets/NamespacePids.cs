using MiniKube.Machinery.Client.Events;
using MiniKube.Node.Kubelet.Resources;

namespace MiniKube.Node.Kubelet.Protections.NamespaceBudgets;

/// <summary>Sets the limit on the processes and threads of each namespace. It is generous until several namespaces together nearly use
/// up those of the node. Then it is a fair share for an hour, so that the replacements of evicted pods cannot do so again.</summary>
public sealed class NamespacePids(Func<IEnumerable<Pod>> pods, IPodCgroups cgroups, string cgroupRoot, PidLimits limits,
    IEventRecorder events, TimeProvider time)
{
    private const double NearlyFull = 0.95;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan LoweredFor = TimeSpan.FromHours(1);

    private long _limit = limits.OneNamespace;
    private long? _lastShortage;
    private HashSet<string> _warned = [];

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        cgroups.LimitNamespaces(cgroupRoot, _limit);
        using var timer = new PeriodicTimer(Period, time);
        while (await timer.WaitForNextTickAsync(cancellationToken)) Check();
    }

    public void Check()
    {
        if (_lastShortage is { } last && time.GetElapsedTime(last) > LoweredFor) SetLimit(limits.OneNamespace, null);
        var total = Tasks(CgroupPath.Kubepods(cgroupRoot));
        var used = (total < _limit * NearlyFull ? [] : pods()).Select(p => p.Namespace).Distinct()
            .ToDictionary(ns => ns, ns => Tasks(CgroupPath.ForNamespace(cgroupRoot, ns)));
        if (total > limits.AllPods * PidLimits.UnderPressure)
            SetLimit(Math.Min(_limit, limits.FairShare(used.Values)), time.GetTimestamp());
        var full = used.Where(ns => ns.Value >= _limit * NearlyFull).Select(ns => ns.Key).ToHashSet();
        foreach (var ns in full.Except(_warned)) Warn(ns);
        _warned = full;
    }

    private void SetLimit(long limit, long? shortage)
    {
        if (limit != _limit) cgroups.LimitNamespaces(cgroupRoot, limit);
        (_limit, _lastShortage) = (limit, shortage);
    }

    /// <summary>The programs of the namespace only see that <c>fork</c> fails.</summary>
    private void Warn(string ns)
    {
        if (pods().Where(p => p.Namespace == ns).MaxBy(p => Tasks(CgroupPath.ForPod(cgroupRoot, p))) is not { } pod) return;
        events.Event(pod, "Warning", "NamespacePidLimit",
            $"Namespace {ns} is at or near its limit of {_limit} processes and threads on this node. This pod has the most."
            + (_limit < limits.OneNamespace ? " The limit was lowered for an hour, because the node ran short of process IDs." : ""));
    }

    private long Tasks(string cgroup) => cgroups.Measure(cgroup).Tasks;
}
