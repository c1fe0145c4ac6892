using System.Buffers.Binary;
using System.Net;
using System.Numerics;
using MiniKube.Machinery.Cluster.Planning;

namespace MiniKube.Machinery.Cluster.Network;

/// <summary>Reads the addresses that a user gives to load balancers. Pure.</summary>
public static class AddressPools
{
    public const string Flag = "--load-balancer-pool";

    private const int MaxAddresses = 1 << 16;

    /// <summary>The networks that together have exactly these addresses.</summary>
    /// <param name="text">One address, <c>FIRST-LAST</c>, or a network. A network loses a first address that ends in .0 and a last one
    /// that ends in .255, because these are usually not addresses of hosts.</param>
    /// <exception cref="ClusterException">It is none of these, or too large.</exception>
    public static IReadOnlyList<string> Networks(string text)
    {
        var (first, last) = text.Split('/') is [var start, _] ? OfHosts(OfNetwork(start, text))
            : text.Split('-') is [var from, var to] ? (Number(from), Number(to))
            : (Number(text), Number(text));
        if (last < first || last - first >= MaxAddresses)
            throw new ClusterException($"{Flag} must have between 1 and {MaxAddresses} addresses, the lowest first, not \"{text}\"");
        List<string> networks = [];
        while (first <= last)
        {
            var bits = Math.Min(BitOperations.TrailingZeroCount(first), BitOperations.Log2(last - first + 1));
            networks.Add($"{ClusterNetwork.Address("0.0.0.0/0", first)}/{32 - bits}");
            first += 1u << bits;
        }

        return networks;
    }

    /// <summary>The <see cref="Networks"/> of a simulated cluster.</summary>
    /// <param name="list">Separated by commas.</param>
    /// <exception cref="ClusterException">An item is not valid.</exception>
    public static IReadOnlyList<string> OfSimulation(string list) => list == "nodes"
        ? throw new ClusterException($"{Flag} nodes needs real nodes; give a network such as 192.0.2.0/24")
        : [.. list.Split(',', StringSplitOptions.TrimEntries).SelectMany(Networks).Distinct()];

    /// <summary>The networks of a pool, followed by those of the addresses that it lacks.</summary>
    public static IReadOnlyList<string> Union(IReadOnlyList<string> pool, IReadOnlyList<string> added) => [.. pool, .. Except(added, pool)];

    /// <summary>The networks that have the addresses of a pool without those of other networks.</summary>
    public static IReadOnlyList<string> Except(IReadOnlyList<string> pool, IReadOnlyList<string> removed)
    {
        var holes = removed.Select(network => IPNetwork.Parse(network)).ToList();
        return [.. pool.SelectMany(network => Except(IPNetwork.Parse(network), holes)).Select(network => network.ToString())];
    }

    private static IEnumerable<IPNetwork> Except(IPNetwork network, List<IPNetwork> holes)
    {
        if (holes.Exists(hole => hole.PrefixLength <= network.PrefixLength && hole.Contains(network.BaseAddress)))
            return [];

        if (!holes.Exists(hole => network.Contains(hole.BaseAddress)))
            return [network];

        var length = network.PrefixLength + 1;
        var middle = IPAddress.Parse(ClusterNetwork.Address(network.ToString(), 1u << (32 - length)));
        return Except(new IPNetwork(network.BaseAddress, length), holes).Concat(Except(new IPNetwork(middle, length), holes));
    }

    private static (uint First, uint Last) OfHosts((uint First, uint Last) all) => all.First == all.Last ? all
        : (all.First % 256 == 0 ? all.First + 1 : all.First, all.Last % 256 == 255 ? all.Last - 1 : all.Last);

    private static (uint First, uint Last) OfNetwork(string start, string text) =>
        IPNetwork.TryParse(text, out var network) && network.ToString() == text && network.PrefixLength is > 0 and <= 32
            ? (Number(start), Number(start) + (uint)((1L << (32 - network.PrefixLength)) - 1))
            : throw new ClusterException(
                $"{Flag} must be a network such as 192.168.1.240/28 or a range such as 192.168.1.240-192.168.1.250, not \"{text}\"");

    private static uint Number(string address) =>
        BinaryPrimitives.ReadUInt32BigEndian(ClusterRanges.ParseHost(Flag, address).GetAddressBytes());
}
