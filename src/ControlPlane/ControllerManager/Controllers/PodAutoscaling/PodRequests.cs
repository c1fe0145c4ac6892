using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.PodAutoscaling;

/// <summary>What pods request of a resource, in thousandths. Every container must request something, or a percentage means
/// nothing.</summary>
public static class PodRequests
{
    /// <param name="container">Null for all containers.</param>
    /// <exception cref="MetricException">A request is missing.</exception>
    public static IReadOnlyDictionary<string, long> Of(IEnumerable<Pod> pods, string resource, string? container) =>
        pods.ToDictionary(p => p.Name, p => Of(p, resource, container), StringComparer.Ordinal);

    private static long Of(Pod pod, string resource, string? container)
    {
        if (container is null && pod.Spec?.Resources?.Requests is { Count: > 0 })
        {
            return PodResources.Requests(pod with { Status = null }).TryGetValue(resource, out var ofPod)
                ? ofPod.MilliValue
                : throw new MetricException($"missing pod-level request for {resource} in Pod {pod.Name}");
        }

        var containers = (pod.Spec?.LongRunningContainers() ?? []).Where(c => container is null || c.Name == container).ToList();
        if (containers.Count == 0) throw new MetricException($"container {container} not found in Pod {pod.Name}");
        return containers.Aggregate(Quantity.Zero, (sum, c) => PodResources.RequestsOf(c).TryGetValue(resource, out var request)
            ? sum + request
            : throw new MetricException($"missing request for {resource} in container {c.Name} of Pod {pod.Name}")).MilliValue;
    }
}
