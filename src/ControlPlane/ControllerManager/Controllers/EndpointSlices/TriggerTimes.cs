using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Discovery;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.EndpointSlices;

/// <summary>Notes in a slice when the change happened that it reports. Proxies measure from then until their rules are written.</summary>
internal static class TriggerTimes
{
    private const string Annotation = "endpoints.kubernetes.io/last-change-trigger-time";

    /// <summary>The first slices of a Service get the time of its creation. Later writes get the earliest time at which one of their pods
    /// became ready or stopped being ready, and no time if they have another cause.</summary>
    public static EndpointSlicePlan AddTo(EndpointSlicePlan plan, Service service, Pod[] pods, IReadOnlyCollection<EndpointSlice> existing)
    {
        if (plan.Create.Count + plan.Update.Count == 0) return plan;
        var serving = existing.SelectMany(s => s.Endpoints ?? []).Where(e => e.Conditions?.Serving == true)
            .Select(e => e.TargetRef?.Uid).ToHashSet(StringComparer.Ordinal);
        var changes = pods.Where(p => p.IsReady != serving.Contains(p.Uid))
            .ToLookup(p => p.Uid, p => p.Condition("Ready")?.LastTransitionTime, StringComparer.Ordinal);
        return plan with { Create = [.. plan.Create.Select(Annotated)], Update = [.. plan.Update.Select(Annotated)] };

        EndpointSlice Annotated(EndpointSlice slice)
        {
            var time = existing.Count == 0 ? service.Metadata?.CreationTimestamp
                : slice.Endpoints?.SelectMany(e => changes[e.TargetRef?.Uid ?? ""]).MinBy(t => t?.Value);
            var annotations = new Dictionary<string, string>(slice.Annotations, StringComparer.Ordinal);
            if (time is { } known) annotations[Annotation] = known.ToString();
            else annotations.Remove(Annotation);
            return slice with { Metadata = slice.Metadata! with { Annotations = annotations.Count == 0 ? null : annotations } };
        }
    }
}
