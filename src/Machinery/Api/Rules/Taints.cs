namespace MiniKube.Machinery.Api.Rules;

/// <summary>The keys of taints that Kubernetes itself sets on nodes, and the effects of taints.</summary>
public static class Taints
{
    public const string NoSchedule = "NoSchedule";
    public const string PreferNoSchedule = "PreferNoSchedule";
    public const string NoExecute = "NoExecute";

    public const string NotReady = "node.kubernetes.io/not-ready";
    public const string OutOfService = "node.kubernetes.io/out-of-service";
    public const string Unreachable = "node.kubernetes.io/unreachable";
    public const string Unschedulable = "node.kubernetes.io/unschedulable";
    public const string MemoryPressure = "node.kubernetes.io/memory-pressure";
    public const string DiskPressure = "node.kubernetes.io/disk-pressure";
    public const string PidPressure = "node.kubernetes.io/pid-pressure";
    public const string NetworkUnavailable = "node.kubernetes.io/network-unavailable";

    /// <summary>Keeps pods away from a new node until the cloud controller manager has initialized it.</summary>
    public const string CloudUninitialized = "node.cloudprovider.kubernetes.io/uninitialized";
    public const string CloudShutdown = "node.cloudprovider.kubernetes.io/shutdown";
}
