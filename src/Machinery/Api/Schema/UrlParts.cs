using System.Buffers;
using System.Net;
using System.Text.RegularExpressions;

namespace MiniKube.Machinery.Api.Schema;

/// <summary>A URL as Go takes it apart. Other than <see cref="Uri"/>, it changes nothing.</summary>
/// <param name="Host">With the port.</param>
internal sealed partial record UrlParts(string Scheme, string Host, string Path, string Query)
{
    private static readonly SearchValues<char> InvalidInHost = SearchValues.Create(" #\\^`{|}");

    /// <summary>Without brackets around an IPv6 address.</summary>
    public string HostName =>
        (PortStart < 0 ? Host : Host[..PortStart]) switch { ['[', .. var address, ']'] => address, var name => name };

    public string Port => PortStart is >= 0 and var colon ? Host[(colon + 1)..] : "";

    private int PortStart => Host.LastIndexOf(':') is var colon && colon > Host.LastIndexOf(']') ? colon : -1;

    /// <summary>Kubernetes checks the text as the URL of a request, in which <c>#</c> has no meaning, and only a scheme is followed by a
    /// host. A valid text can still fail in <see cref="TryParse"/>.</summary>
    public static bool IsValid(string text) => Complaint(text) is null;

    /// <summary>Returns the reason why the URL is invalid, or null if it is valid.</summary>
    public static string? Complaint(string text) => Read(text, isRequest: true, out _);

    /// <summary>Validates the URL and parses it without its fragment. Returns an error message, or null on success.</summary>
    public static string? TryParse(string text, out UrlParts url)
    {
        if (Read(text, isRequest: true, out url) is { } error) return error;
        var parts = text.Split('#', 2);
        if (parts.Length > 1 && !HasValidEscapes(parts[1])) return "invalid URL escape";
        return parts.Length > 1 || url.Scheme.Length == 0 ? Read(parts[0], isRequest: false, out url) : null;
    }

    private static string? Read(string text, bool isRequest, out UrlParts url)
    {
        url = new UrlParts("", "", text == "*" ? text : "", "");
        if (text == "*") return null;
        if (text.Length == 0) return "empty url";
        if (text.AsSpan().ContainsAnyInRange('\0', '\u001f') || text.Contains('\u007f', StringComparison.Ordinal))
            return "net/url: invalid control character in URL";
        var rest = text;
        var length = SchemeLength(text);
        if (length == 0) return "missing protocol scheme";
        if (length > 0) (url, rest) = (url with { Scheme = text[..length].ToLowerInvariant() }, text[(length + 1)..]);
        var query = rest.IndexOf('?', StringComparison.Ordinal);
        if (query >= 0) (url, rest) = (url with { Query = rest[(query + 1)..] }, rest[..query]);
        if (!rest.StartsWith('/')) return length > 0 ? null : "invalid URI for request";
        if (rest.StartsWith("//", StringComparison.Ordinal) && (url.Scheme.Length > 0 || (!isRequest && rest is not [_, _, '/', ..])))
        {
            var end = rest.IndexOf('/', 2);
            var authority = end < 0 ? rest[2..] : rest[2..end];
            var host = authority.LastIndexOf('@') + 1;
            // Browsers read https://a\@b as a path on a.
            if (InvalidInUser().IsMatch(authority.AsSpan(0, host))) return "net/url: invalid userinfo";
            url = url with { Host = authority[host..] };
            rest = end < 0 ? "" : rest[end..];
            if (HostError(url) is { } error) return error;
            url = url with { Host = Uri.UnescapeDataString(url.Host) };
        }

        url = url with { Path = rest };
        return HasValidEscapes(rest) ? null : "invalid URL escape";
    }

    public static bool HasValidEscapes(string text)
    {
        for (var i = text.IndexOf('%', StringComparison.Ordinal); i >= 0; i = text.IndexOf('%', i + 1))
        {
            if (i + 2 >= text.Length || !char.IsAsciiHexDigit(text[i + 1]) || !char.IsAsciiHexDigit(text[i + 2])) return false;
        }

        return true;
    }

    private static string? HostError(UrlParts url)
    {
        var host = url.Host;
        var hasBracket = host.Contains('[', StringComparison.Ordinal);
        if (host.StartsWith('[') && !host.Contains(']', StringComparison.Ordinal)) return "missing ']' in host";
        if (hasBracket && !IsIPv6(url.PortStart < 0 ? host : host[..url.PortStart])) return "invalid IP-literal";
        // Other schemes can have a list of hosts, such as postgres://a:1,b:2.
        var colon = hasBracket ? url.PortStart
            : url.Scheme is "http" or "https" ? host.IndexOf(':', StringComparison.Ordinal) : host.LastIndexOf(':');
        if (colon >= 0 && host.AsSpan(colon + 1).ContainsAnyExceptInRange('0', '9')) return $"invalid port \"{host[colon..]}\" after host";
        if (InvalidEscapeInHost().IsMatch(host)) return "invalid URL escape";
        return host.AsSpan().ContainsAny(InvalidInHost) ? "invalid character in host name" : null;
    }

    private static bool IsIPv6(string host) => host is ['[', .. var inner, ']'] && !inner.AsSpan().ContainsAny('[', ']')
        && IPAddress.TryParse(inner.Split('%', 2)[0], out var address) && address.GetAddressBytes().Length == 16;

    [GeneratedRegex("[^-A-Za-z0-9._:~!$&'()*+,;=%@]|%(?![0-9A-Fa-f]{2})")]
    private static partial Regex InvalidInUser();

    /// <summary>Only the percent sign and bytes that are not ASCII may be escaped.</summary>
    [GeneratedRegex("%(?!25|[89A-Fa-f][0-9A-Fa-f])")]
    private static partial Regex InvalidEscapeInHost();

    /// <summary>-1 where there is no scheme.</summary>
    private static int SchemeLength(string text)
    {
        for (var i = 0; i < text.Length; i++)
        {
            if (text[i] == ':') return i;
            if (!char.IsAsciiLetter(text[i]) && (i == 0 || !(char.IsAsciiDigit(text[i]) || text[i] is '+' or '-' or '.'))) return -1;
        }

        return -1;
    }
}
