using System.Net;
using MiniKube.Machinery.Api.Meta.Validation;

namespace MiniKube.Machinery.Api.Rules;

/// <summary>The addresses that a Service's traffic may be sent to: those that mean the same machine everywhere. The API server refuses
/// endpoints with others, so whoever makes endpoints leaves them out.</summary>
public static class EndpointRules
{
    /// <summary>The spelling that an EndpointSlice requires: that of RFC 5952, or the IPv4 address that an IPv6 address is mapped from.
    /// An invalid address is returned unchanged.</summary>
    public static string Canonical(string text)
    {
        if (!text.Contains(':') || NameRules.IpAddress(text) is not null) return text;
        var address = IPAddress.Parse(text);
        if (address.IsIPv4MappedToIPv6) return address.MapToIPv4().ToString();

        // Unlike Go, .NET ends the addresses of some tunnels in dotted notation.
        return address.ToString() is var canonical && canonical.Contains('.') ? text.ToLowerInvariant() : canonical;
    }

    /// <summary>What is wrong with an address; null if nothing is.</summary>
    public static string? Address(string text)
    {
        if (NameRules.IpAddress(text) is { } complaint) return complaint;
        var address = IPAddress.Parse(text);
        if (address.IsIPv4MappedToIPv6) address = address.MapToIPv4();
        var bytes = address.GetAddressBytes();
        if (address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any)) return $"may not be unspecified ({text})";
        if (IPAddress.IsLoopback(address)) return "may not be in the loopback range (127.0.0.0/8, ::1/128)";
        if (address.IsIPv6LinkLocal || bytes is [169, 254, _, _]) return "may not be in the link-local range (169.254.0.0/16, fe80::/10)";
        if (bytes is [224, 0, 0, _] || (address.IsIPv6Multicast && (bytes[1] & 0x0f) == 2))
            return "may not be in the link-local multicast range (224.0.0.0/24, ff02::/10)";
        return null;
    }
}
