using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Discovery;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.EndpointSlices;

/// <summary>Topology-aware routing: gives each zone a share of a Service's ready endpoints that fits its share of the CPUs.</summary>
/// <param name="Zones">The zone that each ready endpoint serves, by the UID of its pod. Empty if there is a problem.</param>
/// <param name="Problem">Why the Service gets no hints.</param>
internal sealed record ZoneHints(IReadOnlyDictionary<string, string> Zones, string? Problem = null)
{
    /// <summary>An endpoint may get a fifth more than its fair share of the traffic.</summary>
    private const double MaxOverload = 1.2;

    public static bool IsWantedBy(Service service) =>
        (service.Annotations.GetValueOrDefault("service.kubernetes.io/topology-aware-hints")
            ?? service.Annotations.GetValueOrDefault("service.kubernetes.io/topology-mode")) is "Auto" or "auto";

    /// <summary>What a node adds to its zone. Null if it is not ready, or belongs to the control plane.</summary>
    public static (string Zone, long MilliCpu)? CapacityOf(Node node)
    {
        var isOfControlPlane = node.Labels.ContainsKey(WellKnownLabels.NodeRolePrefix + "control-plane")
            || node.Labels.ContainsKey(WellKnownLabels.NodeRolePrefix + "master");
        if (isOfControlPlane || !node.IsReady) return null;
        var cpu = node.Status?.Allocatable?.TryGetValue("cpu", out var allocatable) == true ? allocatable.MilliValue : 0;
        return (node.Labels.GetValueOrDefault(WellKnownLabels.Zone, ""), cpu);
    }

    /// <param name="ready">The ready endpoints of one address family.</param>
    public static ZoneHints For(IReadOnlyList<Endpoint> ready, IEnumerable<Node> nodes)
    {
        if (CpuShares(nodes) is not { } shares)
            return None("Insufficient Node information: allocatable CPU or zone not specified on one or more nodes");
        var counts = $"({ready.Count} endpoints, {shares.Count} zones)";
        if (ready.Count < shares.Count) return None($"Insufficient number of endpoints {counts}");
        var minimums = shares.ToDictionary(zone => zone.Key, zone => Math.Ceiling(zone.Value * ready.Count * (1 / MaxOverload)));
        if (minimums.Values.Sum() > ready.Count)
            return None($"Unable to allocate minimum required endpoints to each zone without exceeding overload threshold {counts}");
        if (ready.Any(endpoint => endpoint.Zone is null)) return None("One or more endpoints do not have a zone specified");

        // Each endpoint serves its own zone at first. Then the zone with the largest surplus gives one to that with the largest lack.
        var zones = ready.ToDictionary(endpoint => endpoint.TargetRef!.Uid!, endpoint => endpoint.Zone!, StringComparer.Ordinal);
        var kept = shares.Keys.ToDictionary(zone => zone, zone => new Queue<Endpoint>(ready.Where(endpoint => endpoint.Zone == zone)));
        var surplus = shares.ToDictionary(z => z.Key, z => kept[z.Key].Count - Math.Max(z.Value * ready.Count, minimums[z.Key]));
        while (true)
        {
            var giver = surplus.MaxBy(zone => zone.Value);
            var receiver = surplus.MinBy(zone => zone.Value);
            var isWorthMoving = Math.Min(giver.Value, -receiver.Value) >= 0.5 && Math.Max(giver.Value, -receiver.Value) >= 1;
            if (!isWorthMoving) return new ZoneHints(zones);
            zones[kept[giver.Key].Dequeue().TargetRef!.Uid!] = receiver.Key;
            surplus[giver.Key]--;
            surplus[receiver.Key]++;
        }
    }

    private static ZoneHints None(string problem) => new(new Dictionary<string, string>(), problem);

    /// <returns>Null if there are fewer than two zones, or a node does not tell its zone or its CPUs.</returns>
    private static SortedDictionary<string, double>? CpuShares(IEnumerable<Node> nodes)
    {
        var capacities = nodes.Select(CapacityOf).OfType<(string Zone, long MilliCpu)>().ToList();
        if (capacities.Exists(node => node.Zone.Length == 0 || node.MilliCpu == 0)) return null;
        var total = capacities.Sum(node => (double)node.MilliCpu);
        var shares = new SortedDictionary<string, double>(StringComparer.Ordinal);
        foreach (var zone in capacities.GroupBy(node => node.Zone)) shares[zone.Key] = zone.Sum(node => (double)node.MilliCpu) / total;
        return shares.Count < 2 ? null : shares;
    }
}
