using System.Globalization;
using System.Net;
using Microsoft.AspNetCore.Http;

namespace MiniKube.Addons.Gateway.Serving;

/// <summary>Who has sent a request, and how: as the connection shows it, or as a trusted proxy reports it.</summary>
/// <param name="Port">The one that the client has connected to, as far as that is known without the header <c>Host</c>.</param>
internal sealed record RequestOrigin(IPAddress Client, string Scheme, int Port)
{
    private const string ForwardedFor = "X-Forwarded-For";

    private static readonly string[] Headers =
        [ForwardedFor, "X-Real-IP", "X-Forwarded-Host", "X-Forwarded-Proto", "X-Forwarded-Port", "X-Forwarded-Prefix", "Forwarded"];

    public static int DefaultPortOf(string scheme) => scheme == "https" ? 443 : 80;

    /// <summary>Also sets the headers that tell the backend. It trusts them, so they are kept only if a trusted proxy sent them.</summary>
    public static RequestOrigin Establish(HttpContext http, bool isTls, int port, GatewaySettings settings)
    {
        var (headers, peer) = (http.Request.Headers, Unmapped(http.Connection.RemoteIpAddress!));
        foreach (var name in settings.Trusts(peer) ? [] : Headers) headers.Remove(name);

        var (own, hops) = (isTls ? "https" : "http", headers.GetCommaSeparatedValues(ForwardedFor));
        var scheme = headers.GetCommaSeparatedValues("X-Forwarded-Proto").FirstOrDefault()?.ToLowerInvariant() switch
        {
            "https" or "wss" => "https",
            "http" or "ws" => "http",
            _ => own,
        };
        var origin = new RequestOrigin(ClientOf(peer, hops, settings), scheme, scheme == own ? port : DefaultPortOf(scheme));
        headers[ForwardedFor] = string.Join(", ", hops.Append(peer.ToString()));
        headers["X-Real-IP"] = origin.Client.ToString();
        headers.TryAdd("X-Forwarded-Host", headers.Host);
        headers.TryAdd("X-Forwarded-Proto", scheme);
        headers.TryAdd("X-Forwarded-Port",
            (new HostString(headers.Host.ToString()).Port ?? origin.Port).ToString(CultureInfo.InvariantCulture));
        return origin;
    }

    /// <summary>The last hop that is not a trusted proxy. Those before it are only its own claims.</summary>
    private static IPAddress ClientOf(IPAddress peer, string[] hops, GatewaySettings settings)
    {
        for (var i = hops.Length - 1; i >= 0 && settings.Trusts(peer) && IPEndPoint.TryParse(hops[i], out var hop); i--)
            peer = Unmapped(hop.Address);
        return peer;
    }

    private static IPAddress Unmapped(IPAddress address) => address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;
}
