using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.CloudControllerManager.Providers.Local;

/// <summary>The annotations with which a Service chooses its address in MetalLB, and shares it with others. Pure.</summary>
internal static class MetalLbAnnotations
{
    /// <summary>The value of <c>loadBalancerIPs</c>; null if the Service has none.</summary>
    public static string? AddressesOf(Service service) => ValueOf(service, "loadBalancerIPs");

    /// <summary>Empty if any address will do.</summary>
    /// <exception cref="CloudException">The Service asks for several.</exception>
    public static string RequestedAddressOf(Service service)
    {
        var listed = AddressesOf(service)?.Split(',', StringSplitOptions.TrimEntries) ?? [];
        string[] all = [.. listed.Append(service.Spec?.LoadBalancerIP ?? "").Where(address => address.Length > 0).Distinct()];
        return all.Length <= 1
            ? all.FirstOrDefault("")
            : throw new CloudException($"loadBalancerIPs and loadBalancerIP can name one IPv4 address, not {string.Join(" and ", all)}");
    }

    /// <summary>As in MetalLB: they have the same key and no port in common, and the same nodes can answer for both.</summary>
    public static bool MayShare(Service one, Service other)
    {
        var haveSameKey = ValueOf(one, "allow-shared-ip") is { } key && key == ValueOf(other, "allow-shared-ip");
        return haveSameKey && NodesOf(one) == NodesOf(other) && !PortsOf(one).Intersect(PortsOf(other)).Any();
    }

    private static string? ValueOf(Service service, string name) => ((string[])["metallb.io/", "metallb.universe.tf/"])
        .Select(prefix => service.Annotations.GetValueOrDefault(prefix + name)).FirstOrDefault(value => !string.IsNullOrEmpty(value));

    private static IEnumerable<string> PortsOf(Service service) =>
        (service.Spec?.Ports ?? []).Select(port => NodeLoadBalancers.PortName(port.Port, port.Protocol));

    /// <summary>With the policy Local, only the nodes of the Service's pods answer for its address.</summary>
    private static string NodesOf(Service service) => service.Spec is { ExternalTrafficPolicy: "Local" } spec
        ? $"{service.Namespace} {string.Join(',', spec.Selector?.OrderBy(label => label.Key, StringComparer.Ordinal).AsEnumerable() ?? [])}"
        : "all";
}
