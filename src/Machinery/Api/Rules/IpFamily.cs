using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Machinery.Api.Rules;

/// <summary>IPv4 or IPv6. A cluster has IPv4 addresses, and a dual-stack cluster has IPv6 addresses in addition.</summary>
public sealed class IpFamily
{
    private IpFamily(string name, int bits) => (Name, Bits) = (name, bits);

    public static IpFamily V4 { get; } = new("IPv4", 32);

    public static IpFamily V6 { get; } = new("IPv6", 128);

    public static IReadOnlyList<IpFamily> All { get; } = [V4, V6];

    /// <summary>As in <c>ipFamilies</c> of a Service and <c>addressType</c> of an EndpointSlice.</summary>
    public string Name { get; }

    /// <summary>The length of an address.</summary>
    public int Bits { get; }

    public static IpFamily? Named(string? name) => All.FirstOrDefault(f => f.Name == name);

    public static IpFamily Of(IPAddress address) => address.AddressFamily == AddressFamily.InterNetwork ? V4 : V6;

    public static IpFamily Of(IPNetwork network) => Of(network.BaseAddress);

    /// <summary>The family of an address or of a network in CIDR notation; null if the text is neither.</summary>
    public static IpFamily? Of(string? text) =>
        IPNetwork.TryParse(text, out var network) ? Of(network) : All.FirstOrDefault(f => f.Normalize(text) is not null);

    /// <summary>Reads the value of a flag such as <c>--cluster-cidr</c>.</summary>
    /// <exception cref="FormatException">See <see cref="ValidateCidrs"/>.</exception>
    public static IReadOnlyList<IPNetwork> ParseNetworks(string list) =>
        ValidateCidrs(list) is { } problem ? throw new FormatException(problem) : [.. list.Split(',').Select(n => IPNetwork.Parse(n))];

    /// <summary>Returns an error message unless the text is an IPv4 CIDR, optionally followed by a comma and an IPv6 CIDR.</summary>
    public static string? ValidateCidrs(string list)
    {
        var networks = list.Split(',');
        if (networks.FirstOrDefault(n => !IPNetwork.TryParse(n, out _)) is { } wrong) return $"\"{wrong}\" is not a valid CIDR";
        return networks.Select(n => Of(n)).SequenceEqual(All.Take(networks.Length))
            ? null
            : $"\"{list}\" must be an IPv4 CIDR, followed by an IPv6 CIDR for dual stack";
    }

    /// <summary>The address as a number, for calculations.</summary>
    public static UInt128 Number(IPAddress address) => Of(address) == V4
        ? BinaryPrimitives.ReadUInt32BigEndian(address.GetAddressBytes())
        : BinaryPrimitives.ReadUInt128BigEndian(address.GetAddressBytes());

    /// <summary>The inverse of <see cref="Number"/>.</summary>
    public IPAddress Address(UInt128 number)
    {
        Span<byte> bytes = stackalloc byte[16];
        BinaryPrimitives.WriteUInt128BigEndian(bytes, number);
        return new IPAddress(bytes[^(Bits / 8)..]);
    }

    /// <summary>.NET ends some IPv6 addresses in IPv4 notation, such as <c>fd00::5efe:10.0.0.1</c>. <c>nft</c> refuses that.</summary>
    public static string Text(IPAddress address)
    {
        var text = address.ToString();
        if (Of(address) == V4 || !text.Contains('.')) return text;
        var last = (uint)Number(address);
        return $"{text[..(text.LastIndexOf(':') + 1)]}{last >> 16:x}:{last & 0xffff:x}";
    }

    public static string Text(IPNetwork network) => $"{Text(network.BaseAddress)}/{network.PrefixLength}";

    /// <summary>An address of this family as the kernel's tools print it. Null for other texts, and for those that programs read in
    /// different ways, such as <c>010.1.1.1</c>, <c>fe80::1%eth0</c> and <c>::ffff:10.1.1.1</c>.</summary>
    public string? Normalize(string? text)
    {
        if (!IPAddress.TryParse(text, out var address) || Of(address) != this || address.IsIPv4MappedToIPv6) return null;
        var normal = Text(address);
        return (this == V4 ? normal == text : !text.AsSpan().ContainsAny("[%")) ? normal : null;
    }

    /// <summary>The first of the addresses that is of this family, or null.</summary>
    public string? First(IEnumerable<string?> addresses) => addresses.Select(Normalize).FirstOrDefault(a => a is not null);

    /// <summary>The address that a pod has in this family, or null.</summary>
    public string? AddressOf(Pod pod) => Normalize(pod.Status?.PodIP) ?? First((pod.Status?.PodIPs ?? []).Select(a => a.Ip));

    /// <summary>An address and a port as in a URL: IPv6 addresses are in brackets.</summary>
    public static string WithPort(string address, int port) => address.Contains(':') ? $"[{address}]:{port}" : $"{address}:{port}";

    public override string ToString() => Name;
}
