using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Discovery;

namespace MiniKube.Addons.Console.Watching;

/// <summary>A Service that leads to pods.</summary>
/// <param name="Key">Its namespace and name.</param>
/// <param name="NodePort">The first one for TCP; 0 if it has none.</param>
internal sealed record ServiceView(string Key, int NodePort, IReadOnlyList<EndpointView> Endpoints)
{
    private const int MaxServices = 4;
    private const int MaxEndpoints = 100;

    /// <summary>The number of all its endpoints. The list has only the first.</summary>
    public int Total { get; init; }

    public int Ready { get; init; }

    /// <summary>As many as the diagram has room for: first those that can be reached from outside, and last those of the system.</summary>
    public static IReadOnlyList<ServiceView> Of(IEnumerable<Service> services, IEnumerable<EndpointSlice> slices)
    {
        var slicesOf = slices.ToLookup(s => $"{s.Namespace}/{s.Labels.GetValueOrDefault(WellKnownLabels.ServiceName)}");
        return
        [
            .. services.Where(s => s.Spec is { Selector.Count: > 0, ClusterIP: not ServiceTypes.Headless })
                .OrderBy(s => NodePortOf(s) == 0).ThenBy(s => s.Namespace == "kube-system").ThenBy(s => s.Key, StringComparer.Ordinal)
                .Take(MaxServices)
                .Select(s => new ServiceView(s.Key, NodePortOf(s), [.. slicesOf[s.Key].SelectMany(EndpointView.Of).Take(MaxEndpoints)])
                {
                    Total = slicesOf[s.Key].Sum(slice => slice.Endpoints?.Count ?? 0),
                    Ready = slicesOf[s.Key].Sum(slice => slice.Endpoints?.Count(e => e.Conditions?.Ready != false) ?? 0),
                }),
        ];
    }

    private static int NodePortOf(Service service) => service.Spec?.Ports?.FirstOrDefault(p => p.Protocol == "TCP")?.NodePort ?? 0;
}

/// <param name="Addresses">Its address with each port, as the proxies count connections.</param>
internal sealed record EndpointView(string Pod, string Node, bool Ready, IReadOnlyList<string> Addresses)
{
    public static IEnumerable<EndpointView> Of(EndpointSlice slice) => (slice.Endpoints ?? []).Select(e => new EndpointView(
        $"{slice.Namespace}/{e.TargetRef?.Name}", e.NodeName ?? "", e.Conditions?.Ready != false,
        [.. e.Addresses.Take(1).SelectMany(a => (slice.Ports ?? []).Select(p => $"{a}:{p.Port}")).Distinct()]));
}
