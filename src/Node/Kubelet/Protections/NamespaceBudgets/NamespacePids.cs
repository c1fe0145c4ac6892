using MiniKube.Machinery.Client.Events;
using MiniKube.Machinery.Limits;
using MiniKube.Node.Kubelet.Resources;

namespace MiniKube.Node.Kubelet.Protections.NamespaceBudgets;

/// <summary>Sets the limit on the processes and threads of each namespace. It is generous until several namespaces together nearly use
/// up those of the node. Then it is a fair share for an hour, so that the replacements of evicted pods cannot do so again.</summary>
public sealed class NamespacePids(Func<IEnumerable<Pod>> pods, IPodCgroups cgroups, string cgroupRoot, PidLimits limits,
    IEventRecorder events, TimeProvider time)
{
    public static readonly Limit OfNode = new("node-pids", 2048, "processes and threads")
    {
        Amount = "a quarter of kernel.pid_max, and at most 90% of kernel.threads-max",
        Rule = "The processes and threads of all pods of a node. A process can hold three IDs. The amount is divided by "
            + "--nodes-on-machine, but is at least 2,048, so with a pid_max of 32768 the pods of more than four nodes can still use up "
            + "the IDs. At the limit, fork fails in all pods. Above 85%, the kubelet evicts pods, by priority, and then from the "
            + "namespace with the most processes.",
        InKubernetes = "No limit, unless process IDs are reserved for the system.",
    };

    public static readonly Limit OfNamespace = new("namespace-pids", 1024, "processes and threads")
    {
        IsForTenants = true,
        Amount = "two thirds of node-pids, and at least pod-pids",
        Rule = "The processes and threads of a namespace on a node. At the limit, fork fails, and the event NamespacePidLimit names the "
            + "pod with the most; kubectl exec can still add a process. If several namespaces together use 85% of the node's limit, it "
            + "is lowered for an hour, or until the kubelet restarts: to the level at which they would use two thirds, but not below a "
            + "sixteenth.",
        InKubernetes = "No limit.",
    };

    public static readonly Limit OfPod = new("pod-pids", 1024, "processes and threads")
    {
        Amount = "two thirds of node-pids; with --multi-tenant a sixteenth, and at least 4,096 (1,024 if node-pids is below 6,144)",
        Rule = "The processes and threads of a pod (--pod-max-pids). At the limit, fork fails.",
        InKubernetes = "No limit by default.",
    };

    private const double NearlyFull = 0.95;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan LoweredFor = TimeSpan.FromHours(1);

    private long _limit = limits.OneNamespace;
    private long? _lastShortage;
    private bool _isNodeShort;
    private HashSet<string> _warned = [];

    /// <summary>If false, a namespace has no limit of its own, and only a shortage of the whole node is reported.</summary>
    public bool MultiTenant { get; init; } = true;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        // The limit of an earlier kubelet may still be set.
        cgroups.LimitNamespaces(cgroupRoot, MultiTenant ? _limit : limits.AllPods);
        using var timer = new PeriodicTimer(Period, time);
        while (await timer.WaitForNextTickAsync(cancellationToken)) Check();
    }

    public void Check()
    {
        if (_lastShortage is { } last && time.GetElapsedTime(last) > LoweredFor) SetLimit(limits.OneNamespace, null);
        var total = Tasks(CgroupPath.Kubepods(cgroupRoot));
        var used = (!MultiTenant || total < _limit * NearlyFull ? [] : pods()).Select(p => p.Namespace).Distinct()
            .ToDictionary(ns => ns, ns => Tasks(CgroupPath.ForNamespace(cgroupRoot, ns)));
        var isNodeShort = total > limits.AllPods * PidLimits.UnderPressure;
        if (isNodeShort)
        {
            OfNode.Reached();
            if (!_isNodeShort) WarnOfNode();
            if (MultiTenant) SetLimit(Math.Min(_limit, limits.FairShare(used.Values)), time.GetTimestamp());
        }

        var full = used.Where(ns => ns.Value >= _limit * NearlyFull).Select(ns => ns.Key).ToHashSet();
        foreach (var ns in full.Except(_warned)) Warn(ns);
        (_warned, _isNodeShort) = (full, isNodeShort);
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
        events.Event(pod, "Warning", "NamespacePidLimit", OfNamespace.Refuse(
            $"Namespace {ns} is at or near its limit of {_limit} processes and threads on this node. This pod has the most."
            + (_limit < limits.OneNamespace ? " The limit was lowered for an hour, because the node ran short of process IDs." : "")));
    }

    /// <summary>Any pod of the node can be evicted, or fail to fork.</summary>
    private void WarnOfNode()
    {
        foreach (var pod in pods().Where(p => !p.IsTerminal))
            events.Event(pod, "Warning", "NodePidLimit",
                OfNode.Explain($"The pods of this node are at or near their limit of {limits.AllPods} processes and threads."));
    }

    private long Tasks(string cgroup) => cgroups.Measure(cgroup).Tasks;
}
