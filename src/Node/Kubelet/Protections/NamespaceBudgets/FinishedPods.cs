using MiniKube.Machinery.Limits;
using MiniKube.Node.Kubelet.Volumes.Protections;

namespace MiniKube.Node.Kubelet.Protections.NamespaceBudgets;

/// <summary>Limits what each namespace's finished pods keep on the node, which no quota counts: the configurations of their containers in
/// the runtime's memory, and their logs. The limits are separate from those of running pods, so they never block new pods. Thread-safe.
/// </summary>
public sealed class FinishedPods(long configLimit, long logLimit = FinishedPods.MaxLogBytes)
{
    public const long MaxLogBytes = 1L << 30;

    public static readonly Limit Configs = new("finished-pod-configs", 32 << 20, "bytes")
    {
        IsForTenants = true,
        Amount = "1/512 of the node's memory, and at least 32 MiB",
        Rule = "The container configurations of a namespace's terminated pods on a node, plus 8 KiB for each sandbox and container. Half "
            + "of what other namespaces use counts. Above it, the oldest pods of the largest namespace lose their containers and logs, "
            + "with the warning LogsRemoved. Their status is kept.",
        InKubernetes = "They are kept until the pod is deleted.",
    };

    public static readonly Limit Logs = new("finished-pod-logs", MaxLogBytes, "bytes")
    {
        IsForTenants = true,
        Rule = "The logs of a namespace's terminated pods with limits for ephemeral storage on a node, except for the last one to "
            + "finish. Above it, the pods with the largest logs lose them and their containers, with the warning LogsRemoved.",
        InKubernetes = "They are kept until the pod is deleted.",
    };

    private readonly Lock _gate = new();
    private readonly List<Entry> _pods = [];

    /// <summary>Above the limit for configurations, the oldest pods of the namespace that uses the most are removed.
    /// Does nothing if the pod has already been added.</summary>
    /// <param name="remove">Called with the reason when this pod's containers and logs must go. It must not block.</param>
    public void Add(Pod pod, long configBytes, Action<string> remove)
    {
        lock (_gate)
        {
            if (_pods.Exists(p => p.Uid == pod.Uid)) return;
            _pods.Add(new Entry(pod.Uid, pod.Namespace, configBytes, remove));
            var usage = _pods.Select(p => (p.Namespace, p.ConfigBytes));
            while (usage.GroupBy(p => p.Namespace, p => p.ConfigBytes).MaxBy(sizes => sizes.Sum()) is { Key: var largest }
                && !NamespaceLimit.Allows(configLimit, largest, usage))
                Remove(_pods.First(p => p.Namespace == largest), Configs, "container configurations");
        }
    }

    /// <summary>Keeps the logs of an added pod, whatever their size. If the other pods of its namespace exceed the limit, those with the
    /// largest logs are removed.</summary>
    public void SetLogs(Pod pod, long bytes)
    {
        lock (_gate)
        {
            if (_pods.Find(p => p.Uid == pod.Uid) is not { } own) return;
            var hasGrown = bytes > own.LogBytes;
            own.LogBytes = bytes;
            if (!hasGrown) return;
            var total = 0L;
            foreach (var other in _pods.Where(p => p.Namespace == pod.Namespace && p.Uid != pod.Uid).OrderBy(p => p.LogBytes).ToList())
                if ((total += other.LogBytes) > logLimit) Remove(other, Logs, "logs");
        }
    }

    public void ForgetPod(string podUid)
    {
        lock (_gate) _pods.RemoveAll(p => p.Uid == podUid);
    }

    private void Remove(Entry pod, Limit limit, string what)
    {
        _pods.Remove(pod);
        pod.Remove(limit.Refuse($"the finished pods of its namespace exceed this node's limit for {what}"));
    }

    private sealed record Entry(string Uid, string Namespace, long ConfigBytes, Action<string> Remove)
    {
        public long LogBytes { get; set; }
    }
}
