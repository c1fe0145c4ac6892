using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Resources.Services;

/// <summary>Warnings about settings that a Service ignores, and about the spelling of its addresses.</summary>
internal static class ServiceWarnings
{
    public static IEnumerable<string> Of(Service service)
    {
        if (service.Annotations.ContainsKey(ServiceAnnotations.TopologyHints))
            yield return $"annotation {ServiceAnnotations.TopologyHints} is deprecated, "
                + $"please use {ServiceAnnotations.TopologyMode} instead";
        foreach (string warning in AddressWarnings.OfIps(service.Spec?.ClusterIPs, i => $"spec.clusterIPs[{i}]"))
            yield return warning;
        if (service.Spec is { ClusterIP: ServiceTypes.Headless, LoadBalancerIP.Length: > 0 })
            yield return "spec.loadBalancerIP is ignored for headless services";
        if (service.Spec is { ClusterIP: ServiceTypes.Headless, ExternalIPs.Count: > 0 })
            yield return "spec.externalIPs is ignored for headless services";
        if (service.Spec is { ClusterIP: ServiceTypes.Headless, SessionAffinity: "ClientIP" })
            yield return "spec.SessionAffinity is ignored for headless services";
        foreach (string warning in AddressWarnings.OfIps(service.Spec?.ExternalIPs, i => $"spec.externalIPs[{i}]"))
            yield return warning;
        if (service.Spec is { ExternalIPs.Count: > 0, ClusterIP: not ServiceTypes.Headless, Type: not "ExternalName" })
            yield return "spec.externalIPs is deprecated and may no longer be implemented in some clusters";
        foreach (string warning in AddressWarnings.OfIp("spec.loadBalancerIP", service.Spec?.LoadBalancerIP)
            .Concat(AddressWarnings.OfCidrs(service.Spec?.LoadBalancerSourceRanges, "spec.loadBalancerSourceRanges")))
            yield return warning;
        if (service.Spec is { Type: "ExternalName", ExternalIPs.Count: > 0 })
            yield return "spec.externalIPs is ignored when spec.type is \"ExternalName\"";
        if (service.Spec is { Type: not "ExternalName", ExternalName.Length: > 0 })
            yield return "spec.externalName is ignored when spec.type is not \"ExternalName\"";
        if (service.Spec?.TrafficDistribution == "PreferClose")
            yield return "spec.trafficDistribution: \"PreferClose\" is deprecated; use \"PreferSameZone\"";
    }
}
