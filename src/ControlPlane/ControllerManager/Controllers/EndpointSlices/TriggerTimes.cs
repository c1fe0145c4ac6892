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
        var listed = existing.SelectMany(s => s.Endpoints ?? []).Select(e => (e.TargetRef?.Uid, e.Conditions?.Serving == true));
        var changes = Changed(pods, listed).ToLookup(p => p.Uid, ChangedAt, StringComparer.Ordinal);
        return plan with { Create = [.. plan.Create.Select(Annotated)], Update = [.. plan.Update.Select(Annotated)] };

        EndpointSlice Annotated(EndpointSlice slice)
        {
            var time = existing.Count == 0 ? service.Metadata?.CreationTimestamp
                : slice.Endpoints?.SelectMany(e => changes[e.TargetRef?.Uid ?? ""]).MinBy(t => t?.Value);
            return slice with { Metadata = With(slice, time) };
        }
    }

    /// <summary>The same for an Endpoints object.</summary>
    public static Endpoints AddTo(Endpoints wanted, Service service, IEnumerable<Pod> pods, Endpoints? existing)
    {
        if (existing is null) return wanted with { Metadata = With(wanted, service.Metadata?.CreationTimestamp) };
        var subsets = existing.Subsets ?? [];
        var ready = subsets.SelectMany(s => s.Addresses ?? []).Select(a => (a.TargetRef?.Uid, true));
        var notReady = subsets.SelectMany(s => s.NotReadyAddresses ?? []).Select(a => (a.TargetRef?.Uid, false));
        var members = StaleEndpoints.PodUids(wanted).ToHashSet(StringComparer.Ordinal);
        var changed = Changed(pods.Where(p => members.Contains(p.Uid)), ready.Concat(notReady));
        return wanted with { Metadata = With(wanted, changed.Select(ChangedAt).MinBy(t => t?.Value)) };
    }

    private static IEnumerable<Pod> Changed(IEnumerable<Pod> pods, IEnumerable<(string? Uid, bool IsReady)> listed)
    {
        var known = listed.ToHashSet();
        return pods.Where(pod => !known.Contains((pod.Uid, pod.IsReady)));
    }

    private static Time? ChangedAt(Pod pod) => pod.Condition("Ready")?.LastTransitionTime;

    private static ObjectMeta With(IKubeObject written, Time? time)
    {
        var annotations = new Dictionary<string, string>(written.Annotations, StringComparer.Ordinal);
        if (time is { } known) annotations[Annotation] = known.ToString();
        else annotations.Remove(Annotation);
        return written.Metadata! with { Annotations = annotations.Count == 0 ? null : annotations };
    }
}
