using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Discovery;

namespace MiniKube.Addons.Console.Watching;

/// <summary>A Service with its endpoints.</summary>
/// <param name="Key">Its namespace and name.</param>
/// <param name="NodePort">The first one for TCP; 0 if it has none.</param>
internal sealed record ServiceView(string Key, int NodePort)
{
    private const int MaxServices = 4;
    private const int MaxEndpoints = 100;

    /// <summary>The number of all its endpoints. The list has only the first.</summary>
    public int Total { get; init; }

    public int Ready { get; init; }

    /// <summary>Only the Services in the diagram have them.</summary>
    public IReadOnlyList<EndpointView> Endpoints { get; init; } = [];

    internal Service Service { get; private init; } = new();

    private IReadOnlyList<EndpointSlice> Slices { get; init; } = [];

    /// <summary>Whether it has an address of its own, and selects the pods behind it.</summary>
    internal bool LeadsToPods => Service.Spec is { Selector.Count: > 0, ClusterIP: not ServiceTypes.Headless };

    /// <summary>First those that can be reached from outside, and among equals those without a ready pod. Those of the system are last.
    /// </summary>
    public static IReadOnlyList<ServiceView> AllOf(IEnumerable<Service> services, IEnumerable<EndpointSlice> slices)
    {
        var slicesOf = slices.ToLookup(s => $"{s.Namespace}/{s.Labels.GetValueOrDefault(WellKnownLabels.ServiceName)}");
        return
        [
            .. services.Select(s => Of(s, [.. slicesOf[s.Key]]))
                .OrderBy(s => s.NodePort == 0).ThenBy(s => s.Ready > 0).ThenBy(s => s.IsOfSystem)
                .ThenBy(s => s.Key, StringComparer.Ordinal),
        ];
    }

    /// <summary>As many as the diagram has room for, in an order that does not change with their pods.</summary>
    /// <param name="all">The result of <see cref="AllOf"/>.</param>
    public static IReadOnlyList<ServiceView> Drawn(IEnumerable<ServiceView> all) =>
    [
        .. all.Where(s => s.LeadsToPods).Take(MaxServices)
            .OrderBy(s => s.NodePort == 0).ThenBy(s => s.IsOfSystem).ThenBy(s => s.Key, StringComparer.Ordinal)
            .Select(s => s with { Endpoints = [.. s.Slices.SelectMany(EndpointView.Of).Take(MaxEndpoints)] }),
    ];

    /// <summary>Whether clients are meant to use the node port at this node. With the policy Local, a load balancer avoids the nodes that
    /// have no ready pod.</summary>
    public bool IsServedAt(string node)
    {
        if (Service.Spec?.ExternalTrafficPolicy != "Local" || Ready == 0) return true;
        return Slices.SelectMany(slice => slice.Endpoints ?? []).Any(e => e.NodeName == node && e.Conditions?.Ready != false);
    }

    private bool IsOfSystem => Service.Namespace == "kube-system";

    private static ServiceView Of(Service service, IReadOnlyList<EndpointSlice> slices) => new(service.Key, NodePortOf(service))
    {
        Service = service,
        Slices = slices,
        Total = slices.Sum(slice => slice.Endpoints?.Count ?? 0),
        Ready = slices.Sum(slice => slice.Endpoints?.Count(e => e.Conditions?.Ready != false) ?? 0),
    };

    private static int NodePortOf(Service service) => service.Spec?.Ports?.FirstOrDefault(p => p.Protocol == "TCP")?.NodePort ?? 0;
}

/// <param name="Addresses">Its address with each port, as the proxies count connections.</param>
internal sealed record EndpointView(string Pod, string Node, bool Ready, IReadOnlyList<string> Addresses)
{
    public static IEnumerable<EndpointView> Of(EndpointSlice slice) => (slice.Endpoints ?? []).Select(e => new EndpointView(
        $"{slice.Namespace}/{e.TargetRef?.Name}", e.NodeName ?? "", e.Conditions?.Ready != false,
        [.. e.Addresses.Take(1).SelectMany(a => (slice.Ports ?? []).Select(p => $"{a}:{p.Port}")).Distinct()]));
}
