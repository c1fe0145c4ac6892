namespace MiniKube.Node.Kubelet.Model;

/// <summary>The causes of evictions, as the label <c>eviction_signal</c> names them.</summary>
internal static class EvictionSignals
{
    public const string Memory = "memory.available", Pids = "pid.available";
    public const string NodeDisk = "nodefs.available", NodeInodes = "nodefs.inodesFree";
    public const string ImageDisk = "imagefs.available", ImageInodes = "imagefs.inodesFree";
    public const string EmptyDirLimit = "emptydirfs.limit";
    public const string ContainerLimit = "ephemeralcontainerfs.limit", PodLimit = "ephemeralpodfs.limit";

    /// <summary>Unlike Kubernetes, a node evicts the pods of a local volume that has outgrown its claim.</summary>
    public const string ClaimLimit = "persistentvolumefs.limit";

    public static IReadOnlyList<string> All =>
        [Memory, Pids, NodeDisk, NodeInodes, ImageDisk, ImageInodes, EmptyDirLimit, ContainerLimit, PodLimit, ClaimLimit];
}
