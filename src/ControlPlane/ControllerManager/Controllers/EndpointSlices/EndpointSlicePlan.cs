using EndpointPort = MiniKube.Machinery.Api.Types.Discovery.EndpointPort;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Discovery;
using MiniKube.Machinery.Controllers.Ownership;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.EndpointSlices;

/// <summary>The changes of the EndpointSlices of a Service. Existing slices change as little as possible, so
/// that one changed pod causes one write.</summary>
public sealed record EndpointSlicePlan(IReadOnlyList<EndpointSlice> Create, IReadOnlyList<EndpointSlice> Update,
    IReadOnlyList<EndpointSlice> Delete)
{
    public const string ManagedBy = "endpointslice-controller.k8s.io";
    public const string ManagedByLabel = "endpointslice.kubernetes.io/managed-by";
    public const string ServiceNameLabel = "kubernetes.io/service-name";

    /// <summary>For a Service with topology-aware routing, the hints of each address family.</summary>
    internal IReadOnlyList<(string Family, ZoneHints Hints)> Topology { get; init; } = [];

    /// <param name="pods">The pods that the Service selects.</param>
    /// <param name="zoneOf">Returns the zone of a node, or null if it is unknown.</param>
    /// <param name="existing">The slices of the Service that this controller manages. Those of an earlier Service of the same name are
    /// replaced, because the garbage collector may be about to delete them.</param>
    /// <param name="nodes">All nodes. Only topology-aware routing reads them.</param>
    public static EndpointSlicePlan For(Service service, IEnumerable<Pod> pods, Func<string, string?> zoneOf,
        IReadOnlyCollection<EndpointSlice> existing, int maxPerSlice, IEnumerable<Node>? nodes = null)
    {
        var families = service.Spec?.IpFamilies ?? [IpFamily.V4.Name];
        Pod[] selected = [.. pods];
        var usable = existing.ToLookup(s => s.ControllerRef?.Uid == service.Uid && families.Contains(s.AddressType) && !s.IsBeingDeleted);
        List<EndpointSlicePlan> plans = [];
        List<(string, ZoneHints)> topology = [];
        foreach (var family in families)
        {
            var ofFamily = service with { Spec = service.Spec! with { IpFamilies = [family] } };
            var wanted = WantedByPorts(ofFamily, selected, zoneOf);
            if (ZoneHints.IsWantedBy(service))
                topology.Add((family, AddZoneHints([.. wanted.Values.Select(g => g.Endpoints)], nodes ?? [])));
            plans.Add(ForPrimaryFamily(ofFamily, wanted, [.. usable[true].Where(s => s.AddressType == family)], maxPerSlice));
        }

        var plan = new EndpointSlicePlan([.. plans.SelectMany(p => p.Create)], [.. plans.SelectMany(p => p.Update)],
            [.. plans.SelectMany(p => p.Delete), .. usable[false]]);
        return TriggerTimes.AddTo(plan, service, selected, [.. usable[true]]) with { Topology = topology };
    }

    /// <summary>Replaces the hints of <c>trafficDistribution</c>, over which the annotation takes precedence.</summary>
    private static ZoneHints AddZoneHints(List<Endpoint>[] groups, IEnumerable<Node> nodes)
    {
        var hints = ZoneHints.For([.. groups.SelectMany(group => group).Where(e => e.Conditions?.Ready == true)], nodes);
        foreach (var group in groups)
        {
            for (var i = 0; i < group.Count; i++)
            {
                var zone = hints.Zones.GetValueOrDefault(group[i].TargetRef!.Uid!);
                group[i] = group[i] with { Hints = zone is null ? null : new EndpointHints { ForZones = [new ForZone { Name = zone }] } };
            }
        }

        return hints;
    }

    private static EndpointSlicePlan ForPrimaryFamily(Service service,
        SortedDictionary<string, (IReadOnlyList<EndpointPort> Ports, List<Endpoint> Endpoints)> wanted,
        IReadOnlyCollection<EndpointSlice> existing, int maxPerSlice)
    {
        var (create, update) = (new List<EndpointSlice>(), new List<EndpointSlice>());
        var byPorts = existing.GroupBy(s => PortsKey(s.Ports ?? []), StringComparer.Ordinal)
            .ToDictionary(g => g.Key, g => g.ToList(), StringComparer.Ordinal);
        var left = new List<EndpointSlice>();
        foreach (var group in wanted)
        {
            byPorts.Remove(group.Key, out var samePorts);
            var reused = Fill(service, group.Value, samePorts ?? [], maxPerSlice, create);
            foreach (var (slice, endpoints) in reused.Where(r => r.Value.Count > 0))
            {
                if (!SameEndpoints(slice.Endpoints ?? [], endpoints) || !SameMetadata(slice, service))
                    update.Add(With(slice, service, endpoints));
            }
            left.AddRange(reused.Where(r => r.Value.Count == 0).Select(r => r.Key));
        }
        left.AddRange(byPorts.Values.SelectMany(s => s));
        if (create.Count == 0 && update.Count == 0 && left.Count == existing.Count) KeepPlaceholder(service, left, create, update);
        Reuse(service, create, update, left);
        return new EndpointSlicePlan(create, update, left);
    }

    /// <summary>
    /// Reuses slices that would be deleted for those that would be created. This saves writes, and readers never see the Service without
    /// slices.
    /// </summary>
    private static void Reuse(Service service, List<EndpointSlice> create, List<EndpointSlice> update, List<EndpointSlice> left)
    {
        for (var pairs = Math.Min(create.Count, left.Count); pairs > 0; pairs--)
        {
            update.Add(With(left[^1] with { Ports = create[^1].Ports }, service, create[^1].Endpoints ?? []));
            left.RemoveAt(left.Count - 1);
            create.RemoveAt(create.Count - 1);
        }
    }

    /// <summary>Groups endpoints by their ports, because a named port can have a different number in each pod.</summary>
    private static SortedDictionary<string, (IReadOnlyList<EndpointPort> Ports, List<Endpoint> Endpoints)> WantedByPorts(Service service,
        IEnumerable<Pod> pods, Func<string, string?> zoneOf)
    {
        var groups = new SortedDictionary<string, (IReadOnlyList<EndpointPort> Ports, List<Endpoint> Endpoints)>(StringComparer.Ordinal);
        foreach (var pod in pods.Where(p => ServicePods.Address(p, service) is not null).OrderBy(p => p.Key, StringComparer.Ordinal))
        {
            IReadOnlyList<EndpointPort> ports = [.. ServicePods.TargetPorts(pod, service).Select(target => new EndpointPort
            {
                Name = target.Port.Name ?? "",
                Port = target.Number,
                Protocol = target.Port.Protocol ?? "TCP",
                AppProtocol = target.Port.AppProtocol,
            })];
            var key = PortsKey(ports);
            if (!groups.TryGetValue(key, out var group)) groups[key] = group = (ports, []);
            group.Endpoints.Add(ToEndpoint(pod, service, zoneOf));
        }
        return groups;
    }

    private static Endpoint ToEndpoint(Pod pod, Service service, Func<string, string?> zoneOf)
    {
        var serving = pod.IsReady;
        var terminating = pod.IsBeingDeleted;
        var ready = service.Spec?.PublishNotReadyAddresses == true || (serving && !terminating);
        var node = pod.Spec?.NodeName is { Length: > 0 } name ? name : null;
        var zone = node is not null && zoneOf(node) is { Length: > 0 } label ? label : null;
        return new Endpoint
        {
            Addresses = [ServicePods.Address(pod, service)!],
            Conditions = new EndpointConditions { Ready = ready, Serving = serving, Terminating = terminating },
            Hostname = ServicePods.Hostname(pod, service),
            NodeName = node,
            Zone = zone,
            TargetRef = ServicePods.Reference(pod),
            Hints = ready ? Hints(service.Spec?.TrafficDistribution, node, zone) : null,
        };
    }

    /// <summary>Tells proxies which clients are near the endpoint.</summary>
    private static EndpointHints? Hints(string? distribution, string? node, string? zone)
    {
        IReadOnlyList<ForZone>? zones = string.IsNullOrEmpty(distribution) || zone is null ? null : [new ForZone { Name = zone }];
        IReadOnlyList<ForNode>? nodes = distribution != "PreferSameNode" || node is null ? null : [new ForNode { Name = node }];
        return zones is null && nodes is null ? null : new EndpointHints { ForZones = zones, ForNodes = nodes };
    }

    /// <summary>Keeps endpoints in their slices, and adds new ones where there is space: first in slices that change anyway, then
    /// in other slices, and then in new ones.</summary>
    private static Dictionary<EndpointSlice, List<Endpoint>> Fill(Service service,
        (IReadOnlyList<EndpointPort> Ports, List<Endpoint> Endpoints) wanted, List<EndpointSlice> slices, int max,
        List<EndpointSlice> create)
    {
        var missing = new Dictionary<string, Endpoint>(StringComparer.Ordinal);
        foreach (var endpoint in wanted.Endpoints) missing.TryAdd(Identity(endpoint), endpoint);
        var kept = new Dictionary<EndpointSlice, List<Endpoint>>(ReferenceEqualityComparer.Instance);
        foreach (var slice in slices)
        {
            kept[slice] = [];
            foreach (var endpoint in slice.Endpoints ?? [])
            {
                if (kept[slice].Count < max && missing.Remove(Identity(endpoint), out var now)) kept[slice].Add(now);
            }
        }
        var rest = new Queue<Endpoint>(missing.Values);
        foreach (var slice in slices.OrderByDescending(s => !SameEndpoints(s.Endpoints ?? [], kept[s])).ThenByDescending(
            s => kept[s].Count))
        {
            while (rest.Count > 0 && kept[slice].Count < max) kept[slice].Add(rest.Dequeue());
        }
        while (rest.Count > 0)
        {
            List<Endpoint> endpoints = [];
            while (rest.Count > 0 && endpoints.Count < max) endpoints.Add(rest.Dequeue());
            create.Add(New(service, wanted.Ports, endpoints));
        }
        return kept;
    }

    /// <summary>
    /// A Service without pods has one slice without endpoints, so that readers can distinguish it from a Service that was not processed
    /// yet.
    /// </summary>
    private static void KeepPlaceholder(Service service, List<EndpointSlice> left, List<EndpointSlice> create, List<EndpointSlice> update)
    {
        if (left.FirstOrDefault() is not { } placeholder)
        {
            create.Add(New(service, [], []));
            return;
        }
        left.Remove(placeholder);
        if ((placeholder.Endpoints ?? []).Count > 0 || (placeholder.Ports ?? []).Count > 0 || !SameMetadata(placeholder, service))
            update.Add(With(placeholder with { Ports = [] }, service, []));
    }

    private static EndpointSlice New(Service service, IReadOnlyList<EndpointPort> ports, IReadOnlyList<Endpoint> endpoints) => new()
    {
        ApiVersion = "discovery.k8s.io/v1",
        Kind = "EndpointSlice",
        Metadata = new ObjectMeta
        {
            GenerateName = service.Name + "-",
            Namespace = service.Namespace,
            Labels = LabelsFor(service),
            OwnerReferences = [ControllerReference.To(service)],
        },
        AddressType = ServicePods.Family(service).Name,
        Ports = ports,
        Endpoints = endpoints,
    };

    private static EndpointSlice With(EndpointSlice slice, Service service, IReadOnlyList<Endpoint> endpoints) => slice with
    {
        Metadata = slice.Metadata! with { Labels = LabelsFor(service) },
        Endpoints = endpoints,
    };

    private static Dictionary<string, string> LabelsFor(Service service)
    {
        var labels = new Dictionary<string, string>(service.Labels, StringComparer.Ordinal)
        {
            [ServiceNameLabel] = service.Name,
            [ManagedByLabel] = ManagedBy,
        };
        labels.Remove(ServicePods.HeadlessLabel);
        if (ServicePods.IsHeadless(service)) labels[ServicePods.HeadlessLabel] = "";
        return labels;
    }

    private static bool SameMetadata(EndpointSlice slice, Service service)
    {
        var wanted = LabelsFor(service);
        return wanted.Count == slice.Labels.Count && wanted.All(p => slice.Labels.GetValueOrDefault(p.Key) == p.Value);
    }

    internal static string PortsKey(IReadOnlyList<EndpointPort> ports) =>
        string.Join(';', ports.Select(p => $"{p.Name}/{p.Protocol ?? "TCP"}/{p.Port}/{p.AppProtocol}").Order(StringComparer.Ordinal));

    internal static bool SamePorts(EndpointSlice a, EndpointSlice b) => PortsKey(a.Ports ?? []) == PortsKey(b.Ports ?? []);

    private static string Identity(Endpoint endpoint) =>
        $"{(endpoint.Addresses.Count > 0 ? endpoint.Addresses[0] : "")}/{endpoint.TargetRef?.Uid}";

    internal static bool SameEndpoints(IReadOnlyList<Endpoint> a, IReadOnlyList<Endpoint> b) =>
        a.Count == b.Count && a.Select(Text).ToHashSet(StringComparer.Ordinal).SetEquals(b.Select(Text));

    private static string Text(Endpoint e) =>
        $"{Identity(e)}/{e.Conditions?.Ready}/{e.Conditions?.Serving}/{e.Conditions?.Terminating}/{e.Hostname}/{e.NodeName}/{e.Zone}/{e.TargetRef?.Name}"
        + $"/{e.Hints?.ForZones?.FirstOrDefault()?.Name}/{e.Hints?.ForNodes?.FirstOrDefault()?.Name}";
}
