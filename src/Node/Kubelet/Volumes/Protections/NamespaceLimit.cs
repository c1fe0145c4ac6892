using MiniKube.Machinery.Limits;

namespace MiniKube.Node.Kubelet.Volumes.Protections;

/// <summary>Half of what other namespaces use counts toward a namespace's limit. So all namespaces together use at most twice the
/// limit. For example, if the first one uses the whole limit, the second gets half of it, and the third a quarter.</summary>
public static class NamespaceLimit
{
    /// <summary>Applies <see cref="Share.HalfOfOthers"/> to usage that is measured, and so cannot be taken from a budget.</summary>
    public static bool Allows(long limit, string ns, IEnumerable<(string Namespace, long Bytes)> usage)
    {
        var (held, total) = (0L, 0L);
        foreach (var (holder, bytes) in usage) (held, total) = (held + (holder == ns ? bytes : 0), total + bytes);
        return Share.HalfOfOthers(held, total, amount: 0, limit);
    }
}
