using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Types.Core;
using ResourceList = System.Collections.Generic.IReadOnlyDictionary<string, MiniKube.Machinery.Api.Quantities.Quantity>;

namespace MiniKube.Machinery.Api.Rules;

/// <summary>Bounds what a node can charge to a quota. A kubelet may report any amount that the pod's spec has ever had, so the API server
/// records the highest request or limit before a downward resize, in one annotation for each resource.</summary>
public static class ResizePeaks
{
    public const string AnnotationPrefix = "resize.mk.dev/peak-";

    /// <summary>Records the previous value of each lowered amount. Both pods must have the same main and init containers.</summary>
    public static Pod Record(Pod pod, Pod old)
    {
        foreach (var (now, before) in Amounts(pod).Zip(Amounts(old)))
        {
            foreach (var name in (ReadOnlySpan<string>)["cpu", "memory"])
            {
                if (!before.TryGetValue(name, out var amount) || amount <= Ceiling(pod, now, name)) continue;
                var annotations = new Dictionary<string, string>(pod.Annotations) { [AnnotationPrefix + name] = amount.Text };
                pod = pod with { Metadata = pod.Metadata! with { Annotations = annotations } };
            }
        }
        return pod;
    }

    /// <summary>Restores the annotations that an update omits, because clients that replace a pod do not know about them.</summary>
    public static Pod Keep(Pod pod, Pod old)
    {
        var omitted = old.Annotations
            .Where(a => a.Key.StartsWith(AnnotationPrefix, StringComparison.Ordinal) && !pod.Annotations.ContainsKey(a.Key)).ToList();
        return omitted.Count == 0
            ? pod
            : pod with { Metadata = pod.Metadata! with { Annotations = pod.Annotations.Concat(omitted).ToDictionary() } };
    }

    /// <summary>Caps each amount in the pod's status at the value in its spec or the recorded peak, whichever is larger.</summary>
    public static Pod CapStatus(Pod pod)
    {
        if (pod is not { Metadata.Generation: not 1, Spec: { } spec, Status: { } status }) return pod;
        var wanted = spec.AllContainers().ToLookup(c => c.Name, c => c.Resources);
        ContainerStatus Capped(ContainerStatus s) => s with
        {
            Resources = Cap(pod, s.Resources, wanted[s.Name].FirstOrDefault()),
            AllocatedResources = Cap(pod, s.AllocatedResources, wanted[s.Name].FirstOrDefault()?.Requests),
        };
        return pod with
        {
            Status = status with
            {
                Resources = Cap(pod, status.Resources, spec.Resources),
                ContainerStatuses = status.ContainerStatuses?.Select(Capped).ToArray(),
                InitContainerStatuses = status.InitContainerStatuses?.Select(Capped).ToArray(),
            },
        };
    }

    private static ResourceRequirements Cap(Pod pod, ResourceRequirements? reported, ResourceRequirements? wanted) =>
        new() { Requests = Cap(pod, reported?.Requests, wanted?.Requests), Limits = Cap(pod, reported?.Limits, wanted?.Limits) };

    // A resize cannot remove a resource, so the pod has never had one that is missing from its spec.
    private static Dictionary<string, Quantity>? Cap(Pod pod, ResourceList? reported, ResourceList? wanted)
    {
        if (reported is null) return null;
        var valid = PodResources.Valid(wanted);
        return PodResources.Valid(reported).Where(r => valid.ContainsKey(r.Key))
            .ToDictionary(r => r.Key, r => Ceiling(pod, valid, r.Key) is var most && most < r.Value ? most : r.Value);
    }

    private static Quantity Ceiling(Pod pod, ResourceList wanted, string name)
    {
        var amount = wanted.GetValueOrDefault(name, Quantity.Zero);
        return pod.Annotations.TryGetValue(AnnotationPrefix + name, out var text) && Quantity.TryParse(text, out var peak) && amount < peak
            ? peak
            : amount;
    }

    private static IEnumerable<ResourceList> Amounts(Pod pod) => pod.Spec.AllContainers().Select(c => c.Resources)
        .Prepend(pod.Spec?.Resources).SelectMany(r => new[] { r?.Requests, r?.Limits }).Select(PodResources.Valid);
}
