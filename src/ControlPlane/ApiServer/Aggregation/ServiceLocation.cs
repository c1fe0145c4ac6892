using System.Net;
using MiniKube.ControlPlane.ApiServer.Backends;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Resources.ApiRegistration;
using MiniKube.Machinery.Api.Types.ApiRegistration;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Aggregation;

/// <summary>Where an aggregated API server can be reached, or why not.</summary>
/// <param name="Problem">Null if there are endpoints.</param>
internal sealed record ServiceLocation(IReadOnlyList<DnsEndPoint> Endpoints, Availability? Problem)
{
    public static ServiceLocation Of(ApiServiceReference reference, ObjectSnapshot services, ObjectSnapshot slices, bool usesClusterIp,
        IPodNetwork? network)
    {
        try
        {
            return Find(reference, services, slices, usesClusterIp, network);
        }
        catch (Exception e)
        {
            // Any exception: the objects of one Service must not prevent other servers from being found.
            return None("ServiceAccessError", $"service/{reference.Name} in \"{reference.Namespace}\" cannot be checked: {e.Message}");
        }
    }

    private static ServiceLocation Find(ApiServiceReference reference, ObjectSnapshot services, ObjectSnapshot slices, bool usesClusterIp,
        IPodNetwork? network)
    {
        (string ns, string name) = (reference.Namespace ?? "", reference.Name ?? "");
        int number = reference.Port ?? 0;
        if (services.Find(ns, name)?.As<Service>() is not { Spec: { } service } found)
            return None("ServiceNotFound", $"service/{name} in \"{ns}\" is not present");
        if (service is { Type: "ExternalName", ExternalName: { Length: > 0 } host })
            return new ServiceLocation([new DnsEndPoint(host, number)], null);
        if (service.Ports?.FirstOrDefault(p => p.Port == number) is not { } port)
            return None("ServicePortError", $"service/{name} in \"{ns}\" is not listening on port {number}");
        if (network?.Locate(found, port) is { } located)
            return new ServiceLocation([located], null);
        if (!ReadyEndpoints.SlicesOf(slices, ns, name).Any())
            return None("EndpointsNotFound", $"cannot find endpointslices for service/{name} in \"{ns}\"");
        IReadOnlyList<DnsEndPoint> ready = ReadyEndpoints.Of(slices, ns, name, port.Name ?? "");
        if (usesClusterIp && ready.Count > 0)
            return service.ClusterIP is { Length: > 0 } address and not "None"
                ? new ServiceLocation([new DnsEndPoint(address, number)], null)
                : None("ServiceAccessError", "cannot route to service with ClusterIP \"None\"");
        return ready.Count > 0
            ? new ServiceLocation(ready, null)
            : None("MissingEndpoints", $"endpointslices for service/{name} in \"{ns}\" have no addresses with port name \"{port.Name}\"");
    }

    private static ServiceLocation None(string reason, string message) => new([], Availability.No(reason, message));
}
