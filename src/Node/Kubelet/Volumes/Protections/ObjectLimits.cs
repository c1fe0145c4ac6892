using MiniKube.Machinery.Limits;

namespace MiniKube.Node.Kubelet.Volumes.Protections;

/// <summary>The limits on the ConfigMaps, and on the Secrets, that the kubelet caches for a namespace.</summary>
public static class ObjectLimits
{
    /// <summary>ConfigMaps and Secrets together leave the kubelet a tenth of the 2,000 watches that older API servers allow.</summary>
    public static readonly Limit Watches = new("watched-objects", 450, "objects")
    {
        IsForTenants = true,
        Rule = "The ConfigMaps, and separately the Secrets, of one namespace that a node watches. Half of the watches of other "
            + "namespaces count, so a node has at most twice as many. The rest are polled about once a minute and read for each new "
            + "pod, which gets the last known value if that fails.",
        InKubernetes = "Each object is watched.",
    };

    public static readonly Limit Bytes = new("cached-object-bytes", 64 << 20, "bytes")
    {
        IsForTenants = true,
        Rule = "The ConfigMaps, and separately the Secrets, that the pods of a namespace use on a node. The first 2 MiB do not count, "
            + "and half of what other namespaces use is added. A polled object counts as at least 32 KiB, and watched objects up to that "
            + "size are always accepted. Above it, new pods wait, and existing volumes are not updated, except for tokens. An event "
            + "reports this.",
        InKubernetes = "No limit.",
    };

    /// <param name="watched">The namespace of each watched object.</param>
    public static bool MayWatch(string ns, IEnumerable<string> watched)
    {
        if (NamespaceLimit.Allows(Watches.Max, ns, watched.Append(ns).Select(holder => (holder, 1L)))) return true;
        Watches.Reached();
        return false;
    }
}
