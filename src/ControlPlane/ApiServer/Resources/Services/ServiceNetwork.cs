using System.Net;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Rules;

namespace MiniKube.ControlPlane.ApiServer.Resources.Services;

/// <summary>The ranges of cluster IPs and node ports. All API servers of a cluster must have the same.
/// The lower part of each range is reserved for explicitly requested values until the upper part is full.</summary>
/// <param name="ClusterIps">One range for each address family.</param>
/// <param name="FirstNodePort">Inclusive.</param>
/// <param name="LastNodePort">Inclusive.</param>
public sealed record ServiceNetwork(IReadOnlyList<AddressRange> ClusterIps, int FirstNodePort, int LastNodePort)
{
    private const int SmallestReserve = 16;
    private const int LargestReserve = 128;

    public static ServiceNetwork Default { get; } = Parse("10.96.0.0/16", "30000-32767");

    public IReadOnlyList<IpFamily> Families => [.. ClusterIps.Select(r => r.Family)];

    /// <summary>The address of the Service <c>default/kubernetes</c>.</summary>
    public IPAddress ApiAddress => ClusterIps[0].Address(1);

    public int Ports => LastNodePort - FirstNodePort + 1;

    public int ReservedPorts => Ports < SmallestReserve ? 0 : Math.Clamp(Ports / 32, SmallestReserve, LargestReserve);

    /// <exception cref="FormatException">A range is not valid.</exception>
    public static ServiceNetwork Parse(string clusterIpRanges, string nodePortRange)
    {
        string[] ports = nodePortRange.Split('-');
        if (ports.Length != 2 || !int.TryParse(ports[0], out int first) || !int.TryParse(ports[1], out int last) || first < 1
            || last > 65535 || first > last)
            throw new FormatException($"invalid node port range \"{nodePortRange}\"");
        AddressRange[] ranges = [.. IpFamily.ParseNetworks(clusterIpRanges).Select(n => new AddressRange(n))];
        return ranges.All(r => r.Size > 0)
            ? new ServiceNetwork(ranges, first, last)
            : throw new FormatException($"invalid service IP range \"{clusterIpRanges}\": it has no room for addresses");
    }

    /// <summary>The ranges of this server, or the default ones.</summary>
    public static ServiceNetwork Of(RequestContext context) =>
        context.Services.GetService(typeof(ServiceNetwork)) as ServiceNetwork ?? Default;

    public bool Contains(int port) => port >= FirstNodePort && port <= LastNodePort;
}

/// <summary>A network from which Services get their addresses.</summary>
public sealed record AddressRange(IPNetwork Network)
{
    private const int SmallestReserve = 16;
    private const int LargestReserve = 256;

    /// <summary>Of a larger IPv6 network, only the beginning is used.</summary>
    private const int MostBits = 48;

    public IpFamily Family => IpFamily.Of(Network);

    /// <summary>Usable addresses: all but the network's own and the last.</summary>
    public long Size => (1L << Math.Min(Family.Bits - Network.PrefixLength, MostBits)) - 2;

    /// <summary>The number of reserved addresses at the beginning of the range.</summary>
    public long Reserved => Size < SmallestReserve ? 0 : Math.Clamp(Size / 16, SmallestReserve, LargestReserve);

    /// <param name="offset">1 is the first usable address.</param>
    public IPAddress Address(long offset) => Family.Address(IpFamily.Number(Network.BaseAddress) + (ulong)offset);

    public bool Contains(IPAddress address) => IpFamily.Of(address) == Family && Network.Contains(address)
        && !address.Equals(Address(0)) && !address.Equals(Address(Size + 1));

    public override string ToString() => IpFamily.Text(Network);
}
