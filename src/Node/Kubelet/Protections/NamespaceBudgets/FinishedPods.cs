namespace MiniKube.Node.Kubelet.Protections.NamespaceBudgets;

/// <summary>Limits what each namespace's finished pods keep on the node, which no quota counts: the configurations of their containers in
/// the runtime's memory, and their logs. The limits are separate from those of running pods, so they never block new pods. Thread-safe.
/// </summary>
public sealed class FinishedPods(long configLimit, long logLimit = 1L << 30)
{
    private readonly Lock _gate = new();
    private readonly List<Entry> _pods = [];

    /// <summary>Above the limit for configurations, the oldest pods of the namespace that uses the most are removed.
    /// Does nothing if the pod has already been added.</summary>
    /// <param name="remove">Called with the name of the limit when this pod's containers and logs must go. It must not block.</param>
    public void Add(Pod pod, long configBytes, Action<string> remove)
    {
        lock (_gate)
        {
            if (_pods.Exists(p => p.Uid == pod.Uid)) return;
            _pods.Add(new Entry(pod.Uid, pod.Namespace, configBytes, remove));
            var usage = _pods.Select(p => (p.Namespace, p.ConfigBytes));
            while (usage.GroupBy(p => p.Namespace, p => p.ConfigBytes).MaxBy(sizes => sizes.Sum()) is { Key: var largest }
                && !NamespaceLimit.Allows(configLimit, largest, usage))
                Remove(_pods.First(p => p.Namespace == largest), "container configurations");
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
                if ((total += other.LogBytes) > logLimit) Remove(other, "logs");
        }
    }

    public void ForgetPod(string podUid)
    {
        lock (_gate) _pods.RemoveAll(p => p.Uid == podUid);
    }

    private void Remove(Entry pod, string limit)
    {
        _pods.Remove(pod);
        pod.Remove(limit);
    }

    private sealed record Entry(string Uid, string Namespace, long ConfigBytes, Action<string> Remove)
    {
        public long LogBytes { get; set; }
    }
}
