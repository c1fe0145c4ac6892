using System.Net;
using System.Net.Sockets;
using MiniKube.Machinery.Api.Cel.Costs;
using MiniKube.Machinery.Api.Cel.Evaluation;
using MiniKube.Machinery.Api.Cel.Values;
using MiniKube.Machinery.Api.Meta.Validation;
using static MiniKube.Machinery.Api.Cel.CelOverload;

namespace MiniKube.Machinery.Api.Cel.Libraries;

/// <summary>IP addresses and ranges of them.</summary>
internal static class NetworkLibrary
{
    private static readonly CelRange AddressSize = new(4, 16);

    public static CelType Ip { get; } = CelType.Opaque("net.IP");

    public static CelType Cidr { get; } = CelType.Opaque("net.CIDR");

    public static IEnumerable<CelOverload> All =>
    [
        Global("ip", [CelType.String], Ip, c => ParseIp(c[0].AsString)) with { Cost = CelCosts.ReadFirst },
        Global("isIP", [CelType.String], CelType.Bool, c => !ParseIp(c[0].AsString).IsError) with { Cost = CelCosts.ReadFirst },
        Global("ip.isCanonical", [CelType.String], CelType.Bool, IsCanonical) with
        {
            Cost = sizes => new(sizes[0].Times(2 * CelCosts.Traversal)),
        },
        Global("string", [Ip], CelType.String, c => TextOf(AddressOf(c[0]), c.Budget)),
        Method("family", Ip, [], CelType.Int, c => IsV4(AddressOf(c[0])) ? 4 : 6),
        Test("isUnspecified", a => a.Equals(IPAddress.Any) || a.Equals(IPAddress.IPv6Any)),
        Test("isLoopback", IPAddress.IsLoopback),
        Test("isLinkLocalMulticast", a => IsV4(a)
            ? a.GetAddressBytes() is [224, 0, 0, _]
            : a.GetAddressBytes() is [0xff, var scope, ..] && (scope & 0xf) == 2),
        Test("isLinkLocalUnicast", IsLinkLocal),
        Test("isGlobalUnicast", IsGlobal),
        Global("cidr", [CelType.String], Cidr, c => ParseCidr(c[0].AsString)) with { Cost = CelCosts.ReadFirst },
        Global("isCIDR", [CelType.String], CelType.Bool, c => !ParseCidr(c[0].AsString).IsError) with { Cost = CelCosts.ReadFirst },
        Global("string", [Cidr], CelType.String, c => RangeOf(c[0]).ToText(c.Budget)),
        Method("ip", Cidr, [], Ip, c => Of(RangeOf(c[0]).Address)),
        Method("prefixLength", Cidr, [], CelType.Int, c => RangeOf(c[0]).Length),
        Method("masked", Cidr, [], Cidr, c => new CidrObject(RangeOf(c[0]).Masked(), RangeOf(c[0]).Length)),
        Method("containsIP", Cidr, [Ip], CelType.Bool, c => RangeOf(c[0]).Contains(AddressOf(c[1]))) with { Cost = _ => Containing(2) },
        Method("containsIP", Cidr, [CelType.String], CelType.Bool,
            c => ParseIp(c[1].AsString) is var ip && ip.IsError ? ip : RangeOf(c[0]).Contains(AddressOf(ip))) with
            {
                Cost = s => Containing(2, s[1]),
            },
        Method("containsCIDR", Cidr, [Cidr], CelType.Bool, c => RangeOf(c[0]).Contains(RangeOf(c[1]))) with { Cost = _ => Containing(3) },
        Method("containsCIDR", Cidr, [CelType.String], CelType.Bool,
            c => ParseCidr(c[1].AsString) is var range && range.IsError ? range : RangeOf(c[0]).Contains(RangeOf(range))) with
        {
            Cost = s => Containing(3, s[1]),
        },
    ];

    private static CelOverload Test(string name, Func<IPAddress, bool> test) =>
        Method(name, Ip, [], CelType.Bool, c => test(AddressOf(c[0])));

    private static CelCallCost Containing(int addresses, CelRange text = default)
    {
        var cost = (AddressSize + AddressSize).Times(CelCosts.Traversal) + text.Times(CelCosts.Traversal);
        return new(addresses == 2 ? cost : cost + AddressSize.Times(CelCosts.Traversal) + CelRange.Exactly(1));
    }

    private static IPAddress AddressOf(in CelValue value) => ((CelObject<IPAddress>)value.AsObject).Value;

    private static CidrObject RangeOf(in CelValue value) => (CidrObject)value.AsObject;

    private static CelValue Of(IPAddress address) => new CelObject<IPAddress>(Ip, address);

    private static bool IsV4(IPAddress address) => address.AddressFamily == AddressFamily.InterNetwork;

    private static bool IsLinkLocal(IPAddress address) =>
        IsV4(address) ? address.GetAddressBytes() is [169, 254, ..] : address.IsIPv6LinkLocal;

    private static bool IsGlobal(IPAddress address)
    {
        var isMulticast = IsV4(address) ? address.GetAddressBytes()[0] is >= 224 and < 240 : address.IsIPv6Multicast;
        return !isMulticast && !IsLinkLocal(address) && !IPAddress.IsLoopback(address) && !address.Equals(IPAddress.Broadcast)
            && !address.Equals(IPAddress.Any) && !address.Equals(IPAddress.IPv6Any);
    }

    /// <summary>As Go writes it. .NET ends some IPv6 addresses in the notation of IPv4.</summary>
    private static string TextOf(IPAddress address, CelBudget? budget)
    {
        var text = address.ToString();
        if (IsV4(address) || !text.Contains('.', StringComparison.Ordinal)) return text;
        budget?.Work(64 * CelLimits.WorkPerCost);
        string[] groups = [.. address.GetAddressBytes().Chunk(2).Select(b => $"{(b[0] << 8) | b[1]:x}")];
        var start = Enumerable.Range(0, groups.Length).MaxBy(ZerosAt);
        var zeros = ZerosAt(start);
        return zeros < 2 ? string.Join(':', groups) : $"{string.Join(':', groups[..start])}::{string.Join(':', groups[(start + zeros)..])}";

        int ZerosAt(int index) => groups.Skip(index).TakeWhile(g => g == "0").Count();
    }

    private static CelValue IsCanonical(CelCall call)
    {
        var address = ParseIp(call[0].AsString);
        return address.IsError ? address : TextOf(AddressOf(address), call.Budget) == call[0].AsString;
    }

    private static CelValue ParseIp(string text)
    {
        if (text.Contains('%', StringComparison.Ordinal) && text.Contains(':', StringComparison.Ordinal))
            return CelValue.Fail($"IP address \"{text}\" with zone value is not allowed");
        if (NameRules.IpAddress(text) is not null)
            return CelValue.Fail(
                $"IP Address \"{text}\" parse error during conversion from string: ParseAddr(\"{text}\"): unable to parse IP");
        var address = IPAddress.Parse(text);
        return address.IsIPv4MappedToIPv6 ? CelValue.Fail($"IPv4-mapped IPv6 address \"{text}\" is not allowed") : Of(address);
    }

    private static CelValue ParseCidr(string text)
    {
        var slash = text.LastIndexOf('/');
        var address = slash < 0 ? default : ParseIp(text[..slash]);
        if (slash >= 0 && !address.IsError && text[(slash + 1)..] is "0" or [>= '1' and <= '9', ..] && text.Length - slash <= 4
            && char.IsAsciiDigit(text[^1])
            && int.TryParse(text.AsSpan(slash + 1), out var length) && length <= (IsV4(AddressOf(address)) ? 32 : 128))
            return new CidrObject(AddressOf(address), length);
        var why = slash < 0 ? "no '/'" : "unable to parse";
        return CelValue.Fail($"network address parse error during conversion from string: netip.ParsePrefix(\"{text}\"): {why}");
    }

    /// <summary>A range, with the address that it was written with.</summary>
    private sealed class CidrObject(IPAddress address, int length) : CelObject
    {
        public IPAddress Address => address;

        public int Length => length;

        public override CelType Type => Cidr;

        public override long Size => (length + 7) / 8;

        public override bool IsEqualTo(CelObject other, CelBudget? budget) =>
            other is CidrObject range && address.Equals(range.Address) && length == range.Length;

        public override string ToString() => ToText(budget: null);

        public string ToText(CelBudget? budget) => $"{TextOf(address, budget)}/{length}";

        public bool Contains(IPAddress other) => other.AddressFamily == address.AddressFamily && Masked().Equals(Masked(other));

        public bool Contains(CidrObject other) => length <= other.Length && Contains(other.Address);

        public IPAddress Masked() => Masked(address);

        private IPAddress Masked(IPAddress full)
        {
            var bytes = full.GetAddressBytes();
            for (var i = 0; i < bytes.Length; i++) bytes[i] &= (byte)(0xff00 >> Math.Clamp(length - (8 * i), 0, 8));
            return new IPAddress(bytes);
        }
    }
}
