using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Resources.Services;

/// <summary>Validation of the annotations that preceded fields of a Service.</summary>
internal static class ServiceAnnotations
{
    public const string TopologyHints = "service.kubernetes.io/topology-aware-hints";
    public const string TopologyMode = "service.kubernetes.io/topology-mode";
    private const string SourceRanges = ServiceTypes.SourceRangesAnnotation;

    private static readonly FieldPath Annotations = FieldPath.Of("metadata", "annotations");

    public static void Check(Service service, FieldErrors errors)
    {
        if (service.Annotations.TryGetValue(TopologyMode, out string? mode)
            && service.Annotations.TryGetValue(TopologyHints, out string? hints) && mode != hints)
            errors.Invalid(Annotations.Key(TopologyMode), mode, $"must match annotations[{TopologyHints}] when both are specified");
        if (service.Spec?.LoadBalancerSourceRanges is { Count: > 0 } || !service.Annotations.ContainsKey(SourceRanges))
            return;
        if (service.Spec?.Type != "LoadBalancer")
            errors.Forbidden(Annotations.Key(SourceRanges), "may only be used when `type` is 'LoadBalancer'");
        IReadOnlyList<string> ranges = ServiceTypes.SourceRanges(service);
        ServiceRules.LimitSourceRanges(service.Spec, ranges.Count, Annotations.Key(SourceRanges), errors);
        foreach (string range in ranges)
            errors.RuleIfNew(Annotations.Key(SourceRanges), range, AddressRules.Cidr);
    }
}
