using System.Net;
using System.Text.RegularExpressions;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Rules;

namespace MiniKube.ControlPlane.ApiServer.Requests.Validation;

/// <summary>Validation of IP addresses and ranges. Ambiguous formats, such as leading zeros, are refused. As in
/// <see cref="NameRules"/>, each rule returns an error message, or null if the value is valid.</summary>
internal static partial class AddressRules
{
    private const string HasZeros = "must not have leading 0s";
    private const string CidrHasZeros = $"{HasZeros} in IP or prefix length";

    public static string? Ip(string text)
    {
        if (NameRules.IpAddress(text) is { } complaint)
            return NameRules.IpAddress(WithoutLeadingZeros(text)) is null ? HasZeros : complaint;
        if (!text.Contains(':'))
            return null; // the remaining rules apply only to IPv6
        if (EndsWithPaddedIPv4(text))
            return HasZeros;
        return IPAddress.Parse(text).IsIPv4MappedToIPv6 ? "must not be an IPv4-mapped IPv6 address" : null;
    }

    public static string? Cidr(string text)
    {
        if (NameRules.Cidr(text) is { } complaint)
            return NameRules.Cidr(WithoutLeadingZeros(text)) is null ? CidrHasZeros : complaint;
        string written = text[..text.IndexOf('/')];
        if (EndsWithPaddedIPv4(written))
            return CidrHasZeros;
        var address = IPAddress.Parse(written);
        if (address.IsIPv4MappedToIPv6)
            return "must not have an IPv4-mapped IPv6 address";
        return address.Equals(IPNetwork.Parse(text).BaseAddress) ? null : "must not have bits set beyond the prefix length";
    }

    public static string? CanonicalIp(string text) => Ip(text) ?? Canonical(text, EndpointRules.Canonical(text));

    public static string? CanonicalCidr(string text) => Cidr(text) ?? Canonical(text, IpFamily.Text(IPNetwork.Parse(text)));

    /// <summary>An address that traffic can be sent to from another machine.</summary>
    /// <param name="format">The rule for the format of the address, such as <see cref="Ip"/>.</param>
    public static void Endpoint(string text, Func<string, string?> format, FieldPath path, FieldErrors errors)
    {
        errors.RuleIfNew(path, text, format);
        if (NameRules.IpAddress(text) is null)
            errors.Rule(path, text, EndpointRules.Address(text));
    }

    /// <summary>Whether two of the addresses or ranges are both IPv4, or both IPv6.</summary>
    public static bool RepeatFamily(IEnumerable<string> texts) =>
        texts.CountBy(text => text.Contains(':', StringComparison.Ordinal)).Any(family => family.Value > 1);

    /// <summary>Kubernetes reads a number with leading zeros as decimal, .NET as octal.</summary>
    public static string WithoutLeadingZeros(string text) => LeadingZeros().Replace(text, "");

    /// <summary>.NET accepts leading zeros in the dotted part of an IPv6 address.</summary>
    private static bool EndsWithPaddedIPv4(string address) =>
        address.Contains('.') && LeadingZeros().IsMatch(address.AsSpan(address.LastIndexOf(':') + 1));

    private static string? Canonical(string text, string canonical) =>
        text == canonical ? null : $"must be in canonical form (\"{canonical}\")";

    [GeneratedRegex(@"\b0+\B")]
    private static partial Regex LeadingZeros();
}
