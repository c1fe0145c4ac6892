using System.Net;
using System.Net.Sockets;
using EndpointPort = MiniKube.Machinery.Api.Types.Discovery.EndpointPort;
using MiniKube.ControlPlane.ControllerManager.Controllers.EndpointSlices;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Discovery;
using MiniKube.Machinery.Controllers.Ownership;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.EndpointSliceMirroring;

/// <summary>The EndpointSlices that say the same as an Endpoints object which a user maintains.</summary>
public static class MirrorPlan
{
    public const string ManagedBy = "endpointslicemirroring-controller.k8s.io";

    /// <summary>Further addresses of a subset are not mirrored. It is also the most that a slice can have.</summary>
    internal const int MaxPerSubset = 1000;
    private const string SkipLabel = "endpointslice.kubernetes.io/skip-mirror";
    private const string LeaderAnnotation = "control-plane.alpha.kubernetes.io/leader";

    /// <summary>Whether nobody else provides slices: the Service has no selector, and the object does not refuse to be mirrored.</summary>
    public static bool IsMirrored(Endpoints? endpoints, Service? service) =>
        endpoints is { IsBeingDeleted: false } && service is { Spec.Selector: null or { Count: 0 } }
        && endpoints.Labels.GetValueOrDefault(SkipLabel) != "true" && !endpoints.Annotations.ContainsKey(LeaderAnnotation);

    /// <param name="existing">The slices of the Service that this controller manages.</param>
    public static EndpointSlicePlan For(Endpoints? endpoints, Service? service, IEnumerable<EndpointSlice> existing)
    {
        var left = existing.ToList();
        var (create, update) = (new List<EndpointSlice>(), new List<EndpointSlice>());
        foreach (var wanted in IsMirrored(endpoints, service) ? Slices(endpoints!) : [])
        {
            // The address type of a slice never changes.
            var reused = left.Find(s => s.AddressType == wanted.AddressType && EndpointSlicePlan.SamePorts(s, wanted))
                ?? left.Find(s => s.AddressType == wanted.AddressType);
            if (reused is null)
            {
                create.Add(wanted);
                continue;
            }
            left.Remove(reused);
            if (!IsSame(reused, wanted)) update.Add(wanted with { Metadata = With(reused.Metadata!, wanted.Metadata!) });
        }
        return new EndpointSlicePlan(create, update, left);
    }

    /// <summary>The number of addresses that are not mirrored because there are too many.</summary>
    public static int Skipped(Endpoints endpoints)
    {
        var sizes = EndpointSubsets.Repack(endpoints.Subsets ?? [])
            .Select(s => (s.Addresses?.Count ?? 0) + (s.NotReadyAddresses?.Count ?? 0));
        return sizes.Sum(size => Math.Max(0, size - MaxPerSubset));
    }

    /// <summary>Removes the addresses that the Endpoints object no longer has, and adds nothing.</summary>
    /// <returns>The slices that change.</returns>
    public static IEnumerable<EndpointSlice> WithoutOldAddresses(Endpoints? endpoints, IEnumerable<EndpointSlice> existing)
    {
        HashSet<string> current = [.. (endpoints?.Subsets ?? []).SelectMany(EndpointsOf).SelectMany(e => e.Addresses)];
        return existing.Select(slice => StaleEndpoints.RemoveFrom(slice, e => current.IsSupersetOf(e.Addresses))).OfType<EndpointSlice>();
    }

    /// <summary>One slice for each set of ports and address family.</summary>
    private static IEnumerable<EndpointSlice> Slices(Endpoints endpoints) =>
        from subset in EndpointSubsets.Repack(endpoints.Subsets ?? [])
        from endpoint in EndpointsOf(subset)
        let family = IPAddress.Parse(endpoint.Addresses[0]).AddressFamily == AddressFamily.InterNetworkV6 ? "IPv6" : "IPv4"
        let ports = PortsOf(subset)
        let slice = new EndpointSlice { AddressType = family, Ports = ports }
        group (slice, endpoint) by (family, EndpointSlicePlan.PortsKey(ports)) into same
        select New(endpoints, same.First().slice, [.. same.Select(s => s.endpoint).Take(MaxPerSubset)]);

    private static IEnumerable<Endpoint> EndpointsOf(EndpointSubset subset) =>
        (subset.Addresses ?? []).Select(a => ToEndpoint(a, ready: true))
            .Concat((subset.NotReadyAddresses ?? []).Select(a => ToEndpoint(a, ready: false)))
            .Take(MaxPerSubset);

    private static Endpoint ToEndpoint(EndpointAddress address, bool ready) => new()
    {
        Addresses = [EndpointRules.Canonical(address.Ip)],
        Conditions = new EndpointConditions { Ready = ready },
        Hostname = string.IsNullOrEmpty(address.Hostname) ? null : address.Hostname,
        NodeName = address.NodeName,
        TargetRef = address.TargetRef,
    };

    private static IReadOnlyList<EndpointPort> PortsOf(EndpointSubset subset) =>
        [.. (subset.Ports ?? []).Select(p => new EndpointPort
        {
            Name = p.Name ?? "",
            Port = p.Port,
            Protocol = p.Protocol ?? "TCP",
            AppProtocol = p.AppProtocol,
        })];

    private static EndpointSlice New(Endpoints endpoints, EndpointSlice slice, IReadOnlyList<Endpoint> members) => slice with
    {
        ApiVersion = "discovery.k8s.io/v1",
        Kind = "EndpointSlice",
        Metadata = new ObjectMeta
        {
            GenerateName = endpoints.Name + "-",
            Namespace = endpoints.Namespace,
            Labels = new Dictionary<string, string>(endpoints.Labels, StringComparer.Ordinal)
            {
                [EndpointSlicePlan.ServiceNameLabel] = endpoints.Name,
                [EndpointSlicePlan.ManagedByLabel] = ManagedBy,
            },
            Annotations = Annotations(endpoints),
            OwnerReferences = [ControllerReference.To(endpoints)],
        },
        Endpoints = members,
    };

    /// <summary>All but those that are about the object itself.</summary>
    private static Dictionary<string, string>? Annotations(Endpoints endpoints)
    {
        var kept = endpoints.Annotations
            .Where(a => a.Key is not (WellKnownLabels.LastApplied or "endpoints.kubernetes.io/last-change-trigger-time"))
            .ToDictionary(StringComparer.Ordinal);
        return kept.Count == 0 ? null : kept;
    }

    private static ObjectMeta With(ObjectMeta metadata, ObjectMeta wanted) => metadata with
    {
        Labels = wanted.Labels,
        Annotations = wanted.Annotations,
        OwnerReferences = wanted.OwnerReferences,
    };

    private static bool IsSame(EndpointSlice slice, EndpointSlice wanted) =>
        EndpointSlicePlan.SamePorts(slice, wanted) && EndpointSlicePlan.SameEndpoints(slice.Endpoints ?? [], wanted.Endpoints ?? [])
        && Same(slice.Labels, wanted.Labels) && Same(slice.Annotations, wanted.Annotations)
        && slice.ControllerRef?.Uid == wanted.ControllerRef?.Uid;

    private static bool Same(IReadOnlyDictionary<string, string> a, IReadOnlyDictionary<string, string> b) =>
        a.Count == b.Count && a.All(p => b.TryGetValue(p.Key, out var value) && value == p.Value);
}
