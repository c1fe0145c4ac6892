using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Devices;

namespace MiniKube.ControlPlane.Scheduler.Devices.Allocation;

/// <summary>Writes the picks for one claim as its <c>status.allocation</c>.</summary>
internal static class ResultBuilder
{
    public static AllocationResult Build(ResourceClaim claim, List<Pick> picks, string nodeName, Func<Guid> newShareId) => new()
    {
        Devices = new DeviceAllocationResult
        {
            Results = NullIfEmpty(picks.Select(pick => ResultOf(pick.Demand, pick.Device, newShareId))),
            Config = NullIfEmpty(ConfigOf(claim, [.. picks.Select(pick => pick.Demand).Distinct()])),
        },
        NodeSelector = TermOf(picks.ConvertAll(pick => pick.Device), nodeName) is { } term ? new() { NodeSelectorTerms = [term] } : null,
    };

    private static DeviceRequestAllocationResult ResultOf(Demand demand, PoolDevice device, Func<Guid> newShareId) => new()
    {
        Request = demand.Name,
        Driver = device.Id.Driver,
        Pool = device.Id.Pool,
        Device = device.Id.Device,
        AdminAccess = demand.IsAdmin ? true : null,
        Tolerations = demand.Spec.Tolerations,
        BindingConditions = device.Spec.BindingConditions,
        BindingFailureConditions = device.Spec.BindingFailureConditions,
        ShareID = device.IsShareable ? newShareId().ToString() : null,
        ConsumedCapacity = device is { IsShareable: true, Spec.Capacity: { Count: > 0 } capacities }
            ? capacities.ToDictionary(c => c.Key, c => CapacityPolicy.Consumed(demand, c.Key, c.Value)!.Value)
            : null,
    };

    /// <summary>That of the classes, then that of the claim, without what is meant for subrequests that were not chosen.</summary>
    private static IEnumerable<DeviceAllocationConfiguration> ConfigOf(ResourceClaim claim, Demand[] chosen)
    {
        foreach (var users in chosen.GroupBy(d => d.Class.Name))
        {
            foreach (var config in users.First().Class.Spec?.Config ?? [])
                yield return new() { Source = "FromClass", Requests = Named([.. users.Select(d => d.Name)]), Opaque = config.Opaque };
        }

        foreach (var config in claim.Spec?.Devices?.Config ?? [])
        {
            if (config.Requests is not { Count: > 0 } || chosen.Any(d => Demand.IsListed(config.Requests, d.RequestName, d.Name)))
                yield return new() { Source = "FromClaim", Requests = Named(config.Requests), Opaque = config.Opaque };
        }

        // A configuration for all requests names none.
        IReadOnlyList<string>? Named(IReadOnlyList<string>? requests) =>
            requests is null || chosen.All(d => Demand.IsListed(requests, d.RequestName, d.Name)) ? null : requests;
    }

    /// <summary>Selects the nodes that can use all the devices; null if every node can. A device's selector has exactly one term.</summary>
    private static NodeSelectorTerm? TermOf(List<PoolDevice> devices, string nodeName)
    {
        if (devices.Exists(d => d.Reach.NodeName is { Length: > 0 } || d.Spec.BindsToNode == true))
            return new() { MatchFields = [new NodeSelectorRequirement { Key = "metadata.name", Operator = "In", Values = [nodeName] }] };
        var terms = devices.SelectMany(d => d.Reach.Selector?.NodeSelectorTerms ?? []).ToList();
        return terms.Count == 0 ? null : new()
        {
            MatchExpressions = Distinct(terms.SelectMany(t => t.MatchExpressions ?? [])),
            MatchFields = Distinct(terms.SelectMany(t => t.MatchFields ?? [])),
        };
    }

    private static NodeSelectorRequirement[]? Distinct(IEnumerable<NodeSelectorRequirement> requirements) => NullIfEmpty(
        requirements.DistinctBy(r => $"{r.Key} {r.Operator} {string.Join(',', (r.Values ?? []).Order(StringComparer.Ordinal))}"));

    private static T[]? NullIfEmpty<T>(IEnumerable<T> items) => items.ToArray() is { Length: > 0 } array ? array : null;
}
