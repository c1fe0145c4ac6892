namespace MiniKube.Node.Kubelet.Resources;

/// <summary>The cgroup of a pod is <c>kubepods/ns-NAMESPACE/podUID</c>, below the node's root. Kubernetes groups pods by their
/// quality of service instead, so it cannot limit a namespace.</summary>
public static class CgroupPath
{
    private const string NamespacePrefix = "ns-";

    public static string Kubepods(string cgroupRoot) => "/" + (cgroupRoot.Trim('/') + "/kubepods").TrimStart('/');

    public static string ForNamespace(string cgroupRoot, string ns) => $"{Kubepods(cgroupRoot)}/{NamespacePrefix}{ns}";

    public static string ForPod(string cgroupRoot, Pod pod) => $"{ForNamespace(cgroupRoot, pod.Namespace)}/pod{pod.Uid}";

    /// <returns>Null for the cgroup of a pod that an older kubelet has started.</returns>
    public static string? NamespaceOf(string podPath) =>
        Path.GetDirectoryName(podPath) is { } parent && IsNamespace(parent) ? parent : null;

    public static bool IsNamespace(string path) => Path.GetFileName(path).StartsWith(NamespacePrefix, StringComparison.Ordinal);
}
