using System.Net;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Types.Discovery;
using EndpointPort = MiniKube.Machinery.Api.Types.Discovery.EndpointPort;

namespace MiniKube.ControlPlane.ApiServer.Backends;

/// <summary>Where the pods of a Service that are ready accept connections. This server connects to them directly: it may run where no proxy
/// serves cluster IPs.</summary>
public static class ReadyEndpoints
{
    private const string ServiceLabel = "kubernetes.io/service-name";

    /// <summary>The others are not used. Whoever writes the slices could otherwise make each connection expensive.</summary>
    private const int MaxEndpoints = 1000;

    /// <returns>At least one.</returns>
    /// <exception cref="StatusException">503: none is ready.</exception>
    public static async ValueTask<IReadOnlyList<DnsEndPoint>> FindAsync(IObjectReader objects, string ns, string service, string? portName,
        CancellationToken cancellationToken)
    {
        ObjectSnapshot slices = await objects.SnapshotAsync(objects.Resource("discovery.k8s.io", "endpointslices"), cancellationToken);
        IReadOnlyList<DnsEndPoint> ready = Of(slices, ns, service, portName ?? "");
        return ready.Count > 0 ? ready : throw ApiErrors.ServiceUnavailable($"no endpoints available for service \"{service}\"");
    }

    /// <param name="slices">All EndpointSlices.</param>
    /// <param name="portName">The name of the port in the Service; empty if it has none.</param>
    public static IReadOnlyList<DnsEndPoint> Of(ObjectSnapshot slices, string ns, string service, string portName) =>
        [.. SlicesOf(slices, ns, service).SelectMany(s => Of(s, portName)).Take(MaxEndpoints)];

    public static IEnumerable<EndpointSlice> SlicesOf(ObjectSnapshot slices, string ns, string service) =>
        slices.InNamespace(ns).Where(s => s.Labels.GetValueOrDefault(ServiceLabel) == service).Select(s => s.As<EndpointSlice>());

    private static IEnumerable<DnsEndPoint> Of(EndpointSlice slice, string portName)
    {
        EndpointPort? port = slice.Ports?.FirstOrDefault(p => (p.Name ?? "") == portName);
        // As in Kubernetes, validation accepts any number.
        return port?.Port is not (> 0 and <= IPEndPoint.MaxPort and var number) ? [] : (slice.Endpoints ?? [])
            .Where(e => e.Conditions?.Ready != false && e.Addresses.Count > 0)
            .Select(e => new DnsEndPoint(e.Addresses[0], number));
    }
}
