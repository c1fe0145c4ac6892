namespace MiniKube.Node.Kubelet.Protections.NamespaceBudgets;

/// <summary>Limits the bytes that the node keeps for pods outside of their cgroups. Thread-safe.</summary>
/// <param name="what">The subject of error messages.</param>
/// <param name="guaranteed">The size that every pod may use. Only usage above it counts toward the namespace's limit.</param>
public sealed class PodBudget(string what, long guaranteed, long perPod, long perNamespace)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, Account> _pods = new(StringComparer.Ordinal);

    /// <summary>Raises the size of one item of a pod. It never shrinks, because its previous version may remain on the node.</summary>
    /// <param name="used">What all items of the pod are measured to use now. It counts if it exceeds the sum of their sizes.</param>
    /// <returns>Null on success, or the reason why the request was rejected.</returns>
    public string? Reserve(Pod pod, string item, long bytes, long used = 0)
    {
        lock (_gate)
        {
            var own = _pods.GetValueOrDefault(pod.Uid) ?? new Account(pod.Namespace, 0, 0, []);
            if (used != own.Used) _pods[pod.Uid] = own = own with { Used = used }; // counts for the namespace even if this is refused
            var growth = Math.Max(0, bytes - own.Items.GetValueOrDefault(item));
            if (growth == 0 && used <= own.Total) return null;
            var total = Math.Max(own.Total, Math.Max(own.Sum + growth, used));
            if (total > perPod) return $"{what} is larger than {perPod} bytes";
            var usage = _pods.Where(p => p.Key != pod.Uid).Select(p => (p.Value.Namespace, Excess(Math.Max(p.Value.Total, p.Value.Used))));
            if (total > guaranteed && !NamespaceLimit.Allows(perNamespace, pod.Namespace, usage.Append((pod.Namespace, Excess(total)))))
                return $"{what} would exceed the namespace's share of this node, which is at most {perNamespace} bytes";
            own.Items[item] = own.Items.GetValueOrDefault(item) + growth;
            _pods[pod.Uid] = own with { Sum = own.Sum + growth, Total = total };
            return null;
        }
    }

    /// <returns>The number of bytes released.</returns>
    public long Release(string podUid)
    {
        lock (_gate) return _pods.Remove(podUid, out var account) ? account.Total : 0;
    }

    private long Excess(long bytes) => Math.Max(0, bytes - guaranteed);

    private sealed record Account(string Namespace, long Sum, long Total, Dictionary<string, long> Items, long Used = 0);
}
