using MiniKube.Node.Kubelet.Model;

namespace MiniKube.Node.Kubelet.Resources;

/// <summary>A container without a CPU or memory limit inherits the pod's limit, because programs size their heaps and thread pools by
/// the limits of their own cgroup. Pure.</summary>
public static class InheritedLimits
{
    private static readonly Dictionary<string, Quantity> None = [];

    /// <summary>Returns the requests and limits to pass to the runtime.</summary>
    public static ResourceRequirements Effective(Pod pod, Container container) =>
        WithLimits(container.Resources ?? new(), Names(pod, container), pod.Spec?.Resources?.Limits);

    /// <summary>Removes the inherited limits, which are not reported in the container's status.</summary>
    public static ResourceRequirements RemoveFrom(ResourceRequirements effective, Pod pod, Container container) =>
        WithLimits(effective, Names(pod, container), container.Resources?.Limits);

    private static string[] Names(Pod pod, Container container) =>
    [
        .. (pod.Spec?.Resources?.Limits ?? None).Keys.Where(name => name is "cpu" or "memory"
            && Amount.Milli(pod.Spec?.Resources?.Limits, name) > 0 && Amount.Milli(container.Resources?.Limits, name) is null or 0),
    ];

    private static ResourceRequirements WithLimits(ResourceRequirements resources, string[] names,
        IReadOnlyDictionary<string, Quantity>? source)
    {
        if (names.Length == 0) return resources;
        var limits = (resources.Limits ?? None).Where(l => !names.Contains(l.Key))
            .Concat((source ?? None).Where(l => names.Contains(l.Key))).ToDictionary(StringComparer.Ordinal);
        return resources with { Limits = limits.Count > 0 ? limits : null };
    }
}
