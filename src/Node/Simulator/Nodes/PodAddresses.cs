using System.Net;
using MiniKube.Node.Simulator.Pods;

namespace MiniKube.Node.Simulator.Nodes;

/// <summary>Gives the pods of one node their addresses. The addresses in use are those in the statuses of the pods, so they survive a
/// restart. Safe for concurrent use.</summary>
internal sealed class PodAddresses
{
    /// <summary>The first two addresses of a range are those of the network and its gateway.</summary>
    private const int FirstOffset = 2;

    /// <summary>Has a part for each node that has no pod CIDR.</summary>
    private static readonly IPNetwork Spare = IPNetwork.Parse("100.64.0.0/10");

    /// <summary>By UID, the addresses that are not yet in a status.</summary>
    private readonly Dictionary<string, string[]> _reserved = new(StringComparer.Ordinal);
    private int _next;

    /// <summary>As with the host-local plugin of CNI, an address is used again only after all others.</summary>
    /// <param name="pods">Returns the current pods of the node.</param>
    /// <returns>One address for each family; none if the range is used up.</returns>
    public IReadOnlyList<string> Reserve(Pod pod, KubeNode node, Func<IReadOnlyCollection<Pod>> pods)
    {
        lock (_reserved)
        {
            if (_reserved.TryGetValue(pod.Uid, out var known)) return known;
            var others = pods();
            foreach (var uid in _reserved.Keys.Except(others.Where(PodPlan.NeedsAddresses).Select(p => p.Uid)).ToArray())
                _reserved.Remove(uid);
            var taken = others.Where(p => !p.IsTerminal).Select(p => p.Status?.PodIP).Concat(_reserved.Values.Select(a => a[0]))
                .ToHashSet(StringComparer.Ordinal);
            var ranges = RangesOf(node);
            var count = (1 << Math.Min(16, ranges.Min(r => IpFamily.Of(r).Bits - r.PrefixLength))) - FirstOffset - 1;
            for (var tries = 0; tries < count; tries++)
            {
                var offset = (UInt128)(FirstOffset + (_next % count));
                _next = (_next + 1) % count;
                var addresses = Array.ConvertAll(ranges, range => IpFamily.Text(NodeAddresses.At(range, offset)));
                if (!taken.Contains(addresses[0])) return _reserved[pod.Uid] = addresses;
            }

            return [];
        }
    }

    private static IPNetwork[] RangesOf(KubeNode node)
    {
        IPNetwork[] own = [.. node.PodCidrs.Where(cidr => IPNetwork.TryParse(cidr, out _)).Select(cidr => IPNetwork.Parse(cidr))];
        if (own.Length > 0) return own;
        var number = IPAddress.TryParse(node.InternalIPs.FirstOrDefault(), out var address) ? IpFamily.Number(address) : 0;
        return [new IPNetwork(NodeAddresses.At(Spare, (number & 0x3fff) << 8), 24)];
    }
}
