using System.Net;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Rules;

namespace MiniKube.ControlPlane.ApiServer.Requests.Validation;

/// <summary>Warnings about IP addresses and ranges that are not in canonical form. <see cref="AddressRules"/> refuses ambiguous
/// formats, so those are reported here only for stored values and for <c>loadBalancerIP</c>, which is not validated.</summary>
internal static class AddressWarnings
{
    public static IEnumerable<string> OfIp(string path, string? text) => OfIps([text], _ => path);

    /// <param name="path">The path of the address with a given index.</param>
    public static IEnumerable<string> OfIps(IEnumerable<string?>? texts, Func<int, string> path)
    {
        foreach ((int i, string? text) in (texts ?? []).Index())
        {
            if (text is null || (Canonical(text) is var usual && usual == text))
                continue;
            yield return usual.Contains(':')
                ? $"{path(i)}: IPv6 address \"{text}\" should be in RFC 5952 canonical format (\"{usual}\")"
                : $"{path(i)}: non-standard IP address \"{text}\" is invalid: use \"{usual}\"";
        }
    }

    public static IEnumerable<string> OfCidrs(IEnumerable<string>? texts, string path) =>
        (texts ?? []).SelectMany((text, i) => OfCidr($"{path}[{i}]", text));

    public static IEnumerable<string> OfCidr(string path, string text)
    {
        if (NameRules.Cidr(text) is not null)
            yield break;
        string written = text[..text.IndexOf('/')];
        var (address, network) = (IPAddress.Parse(written), IPNetwork.Parse(text));
        int length = network.PrefixLength - (network.BaseAddress.IsIPv4MappedToIPv6 ? 96 : 0);
        bool isAmbiguous = !address.Equals(network.BaseAddress);
        string usual = $"{Canonical(isAmbiguous ? network.BaseAddress.ToString() : written)}/{length}";
        if (isAmbiguous)
            yield return $"{path}: CIDR value \"{text}\" is ambiguous in this context "
                + $"(should be \"{usual}\" or \"{Canonical(written)}/{(written.Contains(':') ? 128 : 32)}\"?)";
        if (address.IsIPv4MappedToIPv6)
            yield return $"{path}: non-standard CIDR value \"{text}\" is invalid: use \"{usual}\"";
        else if (!isAmbiguous && usual != text)
            yield return $"{path}: IPv6 CIDR value \"{text}\" should be in RFC 5952 canonical format (\"{usual}\")";
    }

    private static string Canonical(string text) =>
        AddressRules.WithoutLeadingZeros(text) is var plain && NameRules.IpAddress(plain) is null ? EndpointRules.Canonical(plain) : text;
}
