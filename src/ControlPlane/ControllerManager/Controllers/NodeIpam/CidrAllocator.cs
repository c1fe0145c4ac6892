using System.Net;
using MiniKube.Machinery.Api.Rules;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.NodeIpam;

/// <summary>Divides a network into equal parts and allocates each of them at most once. Released parts are reused last,
/// so that delayed packets do not reach a new node. Not safe for concurrent use.</summary>
public sealed class CidrAllocator
{
    private readonly IPNetwork _network;
    private readonly IpFamily _family;
    private readonly int _prefix;
    private readonly bool[] _used;
    private readonly List<string> _reserved = [];
    private int _next;

    /// <param name="network">The whole network, such as 10.244.0.0/16.</param>
    /// <param name="prefix">The prefix length of a node's part, such as 24.</param>
    /// <exception cref="ArgumentException">The network is smaller than a node's part, or has more than 65536 parts.</exception>
    public CidrAllocator(IPNetwork network, int prefix)
    {
        (_network, _family, _prefix) = (network, IpFamily.Of(network), prefix);
        if (prefix < network.PrefixLength || prefix > _family.Bits || prefix - network.PrefixLength > 16)
            throw new ArgumentException($"node mask size {prefix} does not fit {network}", nameof(prefix));
        _used = new bool[1 << (prefix - network.PrefixLength)];
    }

    private UInt128 First => IpFamily.Number(_network.BaseAddress);

    /// <summary>Null if all parts are allocated.</summary>
    public string? Allocate()
    {
        for (var i = 0; i < _used.Length; i++)
        {
            var index = (_next + i) % _used.Length;
            if (_used[index]) continue;
            _used[index] = true;
            _next = (index + 1) % _used.Length;
            return $"{_family.Address(First + ((UInt128)index << (_family.Bits - _prefix)))}/{_prefix}";
        }
        return null;
    }

    /// <summary>Marks the CIDR of a node as allocated. CIDRs outside the cluster CIDR are ignored.</summary>
    public void Occupy(string cidr) => Mark(cidr, true);

    /// <summary>Reserves a range permanently, even if the CIDR of a node overlaps it and is released.</summary>
    public void Reserve(string cidr)
    {
        _reserved.Add(cidr);
        Occupy(cidr);
    }

    public void Release(string cidr)
    {
        Mark(cidr, false);
        _reserved.ForEach(Occupy);
    }

    private void Mark(string cidr, bool used)
    {
        if (!IPNetwork.TryParse(cidr, out var part) || IpFamily.Of(part) != _family) return;
        if (part.PrefixLength <= _network.PrefixLength && part.Contains(_network.BaseAddress)) Array.Fill(_used, used);
        else if (_network.Contains(part.BaseAddress))
            Array.Fill(_used, used, (int)((IpFamily.Number(part.BaseAddress) - First) >> (_family.Bits - _prefix)),
                1 << Math.Max(0, _prefix - part.PrefixLength));
    }
}
