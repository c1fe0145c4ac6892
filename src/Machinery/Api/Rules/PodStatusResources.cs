using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Types.Core;
using ResourceList = System.Collections.Generic.IReadOnlyDictionary<string, MiniKube.Machinery.Api.Quantities.Quantity>;

namespace MiniKube.Machinery.Api.Rules;

/// <summary>The <c>status.resources</c> of a pod: what its cgroup has while it runs, and otherwise the sums of its containers.</summary>
public static class PodStatusResources
{
    /// <param name="applied">The pod-level resources that are in force. They are reported without the pod's overhead.</param>
    public static ResourceRequirements Of(Pod pod, string phase, ResourceRequirements? applied)
    {
        var spec = (pod.Spec ?? new PodSpec()) with { Resources = applied };
        var granted = pod with { Spec = spec, Status = null };
        var isRunning = phase == PodPhase.Running;
        return new ResourceRequirements
        {
            Requests = Amounts(PodResources.Requests(granted), applied?.Requests),
            Limits = Amounts(isRunning ? PodResources.Limits(spec) : PodResources.SumOfLimits(granted), applied?.Limits),
        };

        Dictionary<string, Quantity>? Amounts(ResourceList sums, ResourceList? ofPod)
        {
            var amounts = sums.Where(r => !isRunning || r.Key is "cpu" or "memory").ToDictionary(StringComparer.Ordinal);
            foreach (var (name, amount) in PodResources.Valid(ofPod)) amounts[name] = amount;
            return amounts.Count > 0 ? amounts : null;
        }
    }
}
