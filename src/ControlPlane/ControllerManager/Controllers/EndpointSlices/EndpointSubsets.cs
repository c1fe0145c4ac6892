using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.EndpointSlices;

/// <summary>The canonical form of the subsets of an Endpoints object.</summary>
internal static class EndpointSubsets
{
    /// <summary>Collects the addresses of each port, and puts ports with the same addresses into one subset. An address that is listed
    /// both as ready and as not ready is not ready.</summary>
    public static IReadOnlyList<EndpointSubset> Repack(IEnumerable<EndpointSubset> subsets)
    {
        // A port without a number stands for a subset without ports.
        var byPort = new OrderedDictionary<EndpointPort, SortedDictionary<string, Member>>();
        foreach (var subset in subsets)
        {
            foreach (var port in subset.Ports is { Count: > 0 } ports ? ports : [new EndpointPort()])
            {
                if (!byPort.TryGetValue(port, out var members)) byPort[port] = members = new(StringComparer.Ordinal);
                foreach (var address in subset.Addresses ?? []) members.TryAdd(KeyOf(address), new Member(address, IsReady: true));
                foreach (var address in subset.NotReadyAddresses ?? []) members[KeyOf(address)] = new Member(address, IsReady: false);
            }
        }

        return
        [
            .. byPort.Where(port => port.Value.Count > 0)
                .GroupBy(port => string.Join(';', port.Value.Select(member => $"{member.Key} {member.Value.IsReady}")))
                .Select(same => SubsetOf(same.First().Value.Values, same.Select(port => port.Key))),
        ];
    }

    private static string KeyOf(EndpointAddress address) => $"{address.Ip} {address.TargetRef?.Uid}";

    private static EndpointSubset SubsetOf(IReadOnlyCollection<Member> members, IEnumerable<EndpointPort> ports) => new()
    {
        Addresses = OrNone([.. members.Where(member => member.IsReady).Select(member => member.Address)]),
        NotReadyAddresses = OrNone([.. members.Where(member => !member.IsReady).Select(member => member.Address)]),
        Ports = OrNone([.. ports.Where(port => port.Port > 0)]),
    };

    private static T[]? OrNone<T>(T[] items) => items.Length == 0 ? null : items;

    private sealed record Member(EndpointAddress Address, bool IsReady);
}
