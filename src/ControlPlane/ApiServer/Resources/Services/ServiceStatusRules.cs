using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Resources.Services;

/// <summary>The addresses of a load balancer, in the status of its Service.</summary>
internal static class ServiceStatusRules
{
    private static readonly FieldPath Ingress = FieldPath.Of("status", "loadBalancer", "ingress");

    /// <summary>Clears the addresses if the type of the Service is no longer LoadBalancer.</summary>
    public static Service WithoutUnusedAddresses(Service service) =>
        !IsLoadBalancer(service) && Addresses(service).Count > 0 ? With(service, null) : service;

    public static Service WithIpModes(Service service) => IsLoadBalancer(service) && Addresses(service).Any(LacksMode)
        ? With(service, [.. Addresses(service).Select(i => LacksMode(i) ? i with { IpMode = "VIP" } : i)])
        : service;

    public static FieldErrors Check(Service service)
    {
        var errors = new FieldErrors();
        if (!IsLoadBalancer(service) && Addresses(service).Count > 0)
            errors.Forbidden(Ingress, "may only be used when `spec.type` is 'LoadBalancer'");
        else
            errors.Each(Ingress, Addresses(service), (path, address) => Check(path, address, errors));
        return errors;
    }

    private static void Check(FieldPath path, LoadBalancerIngress address, FieldErrors errors)
    {
        if (address.Ip is { Length: > 0 })
            errors.RuleIfNew(path.Child("ip"), address.Ip, AddressRules.Ip);
        if (address is { IpMode: not null, Ip: null or "" })
            errors.Forbidden(path.Child("ipMode"), "may not be specified when `ip` is not set");
        else if (address.IpMode is not (null or "Proxy" or "VIP"))
            errors.NotSupported(path.Child("ipMode"), address.IpMode, "Proxy", "VIP");
        errors.HostName(path.Child("hostname"), address.Hostname);
    }

    private static bool IsLoadBalancer(Service service) => service.Spec?.Type == "LoadBalancer";

    private static bool LacksMode(LoadBalancerIngress address) => address is { Ip.Length: > 0, IpMode: null };

    private static IReadOnlyList<LoadBalancerIngress> Addresses(Service service) => service.Status?.LoadBalancer?.Ingress ?? [];

    private static Service With(Service service, IReadOnlyList<LoadBalancerIngress>? addresses) =>
        service with { Status = service.Status! with { LoadBalancer = service.Status.LoadBalancer! with { Ingress = addresses } } };
}
