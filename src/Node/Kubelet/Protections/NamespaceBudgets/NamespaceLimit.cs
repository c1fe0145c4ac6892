namespace MiniKube.Node.Kubelet.Protections.NamespaceBudgets;

/// <summary>Half of what other namespaces use counts toward a namespace's limit. So all namespaces together use at most twice the
/// limit. For example, if the first one uses the whole limit, the second gets half of it, and the third a quarter.</summary>
public static class NamespaceLimit
{
    public static bool Allows(long limit, string ns, IEnumerable<(string Namespace, long Bytes)> usage) =>
        usage.Sum(u => u.Namespace == ns ? 2 * u.Bytes : u.Bytes) <= 2 * limit;
}
