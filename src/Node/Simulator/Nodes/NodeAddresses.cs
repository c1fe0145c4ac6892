using System.Net;
using MiniKube.Node.Simulator.Configuration;

namespace MiniKube.Node.Simulator.Nodes;

/// <summary>Gives nodes their addresses and the ranges for their pods. Nothing is given twice while the simulator runs. Safe for concurrent
/// use.</summary>
internal sealed class NodeAddresses(SimulatorOptions options)
{
    private const int MaskSizeV6 = 64;

    private readonly Lock _gate = new();
    private readonly HashSet<string> _taken = new(StringComparer.Ordinal);
    private readonly IPNetwork _nodes = IPNetwork.Parse(options.NodeCidr);
    private readonly IReadOnlyList<IPNetwork> _cluster = options.ClusterCidr.Length > 0 ? IpFamily.ParseNetworks(options.ClusterCidr) : [];
    private long _nextAddress = 1;
    private long _nextRange;

    /// <summary>The address at an offset in a network.</summary>
    public static IPAddress At(IPNetwork network, UInt128 offset) =>
        IpFamily.Of(network).Address(IpFamily.Number(network.BaseAddress) + offset);

    public void Occupy(KubeNode node)
    {
        lock (_gate) _taken.UnionWith(node.InternalIPs.Concat(node.PodCidrs));
    }

    /// <exception cref="InvalidOperationException">The range is used up.</exception>
    public string NewAddress()
    {
        lock (_gate)
        {
            while (At(_nodes, (UInt128)_nextAddress++) is var address && _nodes.Contains(address))
            {
                if (_taken.Add(address.ToString())) return address.ToString();
            }
        }

        throw new InvalidOperationException($"no address is left for a node in {options.NodeCidr}");
    }

    /// <summary>One range for each address family. Empty if there is no cluster CIDR, or it is used up.</summary>
    public IReadOnlyList<string> NewPodCidrs()
    {
        lock (_gate)
        {
            while (_cluster.Count > 0)
            {
                var number = _nextRange++;
                string[] ranges = [.. _cluster.Select(network => Part(network, number)).OfType<string>()];
                if (ranges.Length < _cluster.Count) break;
                if (_taken.Add(ranges[0])) return ranges;
            }
        }

        return [];
    }

    private string? Part(IPNetwork network, long number)
    {
        var family = IpFamily.Of(network);
        var mask = family == IpFamily.V4 ? options.NodeCidrMaskSize : MaskSizeV6;
        var first = At(network, (UInt128)number << (family.Bits - mask));
        return mask >= network.PrefixLength && network.Contains(first) ? IpFamily.Text(new IPNetwork(first, mask)) : null;
    }
}
