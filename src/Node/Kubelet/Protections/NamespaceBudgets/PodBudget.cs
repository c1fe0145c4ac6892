using MiniKube.Machinery.Limits;

namespace MiniKube.Node.Kubelet.Protections.NamespaceBudgets;

/// <summary>The two limits of a <see cref="PodBudget"/>.</summary>
/// <param name="What">The subject of error messages.</param>
public sealed record BudgetLimits(string What, Limit Pod, Limit Namespace)
{
    public string RefusePod(long max) => Pod.Refuse($"{What} is larger than {max} bytes");
}

/// <summary>Limits the bytes that the node keeps for pods outside of their cgroups. Thread-safe.</summary>
/// <param name="guaranteed">The size that every pod may use. Only usage above it counts toward the namespace's limit.</param>
public sealed class PodBudget(BudgetLimits limits, long guaranteed, long perPod, long perNamespace)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, Account> _pods = new(StringComparer.Ordinal);
    private readonly SharedBudget<string> _namespaces = new(limits.Namespace, Share.HalfOfOthers, perNamespace);

    /// <summary>Raises the size of one item of a pod. It never shrinks, because its previous version may remain on the node.</summary>
    /// <param name="used">What all items of the pod are measured to use now. It counts if it exceeds the sum of their sizes.</param>
    /// <returns>Null on success, or the reason why the request was rejected.</returns>
    public string? Reserve(Pod pod, string item, long bytes, long used = 0)
    {
        lock (_gate)
        {
            var own = _pods.GetValueOrDefault(pod.Uid) ?? new Account(pod.Namespace, 0, 0, []);
            if (used != own.Used)
            {
                // This counts for the namespace even if the request is refused.
                _namespaces.Add(own.Namespace, Charge(own with { Used = used }) - Charge(own));
                _pods[pod.Uid] = own = own with { Used = used };
            }

            var growth = Math.Max(0, bytes - own.Items.GetValueOrDefault(item));
            if (growth == 0 && used <= own.Total) return null;
            var total = Math.Max(own.Total, Math.Max(own.Sum + growth, used));
            if (total > perPod) return limits.RefusePod(perPod);
            if (!TryCharge(own, total))
                return limits.Namespace.Explain(
                    $"{limits.What} would exceed the namespace's share of this node, which is at most {perNamespace} bytes");
            own.Items[item] = own.Items.GetValueOrDefault(item) + growth;
            _pods[pod.Uid] = own with { Sum = own.Sum + growth, Total = total };
            return null;
        }
    }

    /// <returns>The number of bytes released.</returns>
    public long Release(string podUid)
    {
        lock (_gate)
        {
            if (!_pods.Remove(podUid, out var account)) return 0;
            _namespaces.Add(account.Namespace, -Charge(account));
            return account.Total;
        }
    }

    /// <summary>Requests the whole amount and not the difference, because a part of it may have been counted without a check.</summary>
    private bool TryCharge(Account own, long total)
    {
        _namespaces.Add(own.Namespace, -Charge(own));
        if (_namespaces.TryAdd(own.Namespace, Excess(total))) return true;
        _namespaces.Add(own.Namespace, Charge(own));
        return false;
    }

    private long Charge(Account account) => Excess(Math.Max(account.Total, account.Used));

    private long Excess(long bytes) => Math.Max(0, bytes - guaranteed);

    private sealed record Account(string Namespace, long Sum, long Total, Dictionary<string, long> Items, long Used = 0);
}
