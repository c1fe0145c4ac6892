using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Machinery.Api.Rules;

/// <summary>The addresses and ports that the types of Services require.</summary>
public static class ServiceTypes
{
    public const string Headless = "None";
    public const string SourceRangesAnnotation = "service.beta.kubernetes.io/load-balancer-source-ranges";

    /// <summary>The preferences for endpoints near the client.</summary>
    public static IReadOnlyList<string> TrafficDistributions { get; } = ["PreferClose", "PreferSameZone", "PreferSameNode"];

    public static bool NeedsClusterIp(ServiceSpec? spec) => spec?.Type is "ClusterIP" or "NodePort" or "LoadBalancer";

    public static bool NeedsNodePorts(ServiceSpec? spec) =>
        spec?.Type == "NodePort" || (spec is { Type: "LoadBalancer" } && spec.AllocateLoadBalancerNodePorts != false);

    public static bool NeedsHealthCheckPort(ServiceSpec? spec) => spec is { Type: "LoadBalancer", ExternalTrafficPolicy: "Local" };

    public static bool IsReachableFromOutside(ServiceSpec? spec) =>
        spec?.Type is "NodePort" or "LoadBalancer" || spec is { Type: "ClusterIP", ExternalIPs.Count: > 0 };

    /// <summary>The CIDRs of the clients that a load balancer admits: those of the field, or else of the annotation that preceded it.
    /// Empty admits all.</summary>
    public static IReadOnlyList<string> SourceRanges(Service service) =>
        service.Spec?.LoadBalancerSourceRanges is { Count: > 0 } ranges ? [.. ranges.Select(range => range.Trim())]
        : service.Annotations.GetValueOrDefault(SourceRangesAnnotation)?.Trim() is { Length: > 0 } list
            ? list.Split(',', ApiLimits.ListItems, StringSplitOptions.TrimEntries)
            : [];
}
