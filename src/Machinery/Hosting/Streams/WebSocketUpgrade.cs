using System.Net.WebSockets;
using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace MiniKube.Machinery.Hosting.Streams;

/// <summary>
/// Accepts a WebSocket without the framework's middleware, also if its subprotocol has a name that the middleware refuses, such as one
/// with a slash.
/// </summary>
public static class WebSocketUpgrade
{
    private const string KeySuffix = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";

    public static bool IsWanted(HttpContext http) =>
        http.Request.Headers.Upgrade.ToString().Equals("websocket", StringComparison.OrdinalIgnoreCase)
        && http.Request.Headers.SecWebSocketKey.Count == 1
        && http.Features.Get<IHttpUpgradeFeature>() is { IsUpgradableRequest: true };

    /// <summary>The subprotocols that the client offers, best first.</summary>
    public static IReadOnlyList<string> Offers(HttpContext http) =>
        http.Request.Headers.GetCommaSeparatedValues("Sec-WebSocket-Protocol");

    /// <param name="http">A request for which <see cref="IsWanted"/> is true.</param>
    /// <param name="protocol">One of the offered subprotocols; empty for none.</param>
    /// <param name="readPause">For a socket whose client has nothing to send, so that a flood costs little.</param>
    public static async Task<WebSocket> AcceptAsync(HttpContext http, string protocol, TimeSpan? readPause = null)
    {
        var headers = http.Response.Headers;
        headers.Connection = "Upgrade";
        headers.Upgrade = "websocket";
        headers.SecWebSocketAccept = Answer(http.Request.Headers.SecWebSocketKey.ToString());
        if (protocol.Length > 0) headers.SecWebSocketProtocol = protocol;
        var stream = await http.Features.GetRequiredFeature<IHttpUpgradeFeature>().UpgradeAsync().ConfigureAwait(false);
        return WebSocket.CreateFromStream(readPause is { } pause ? new SlowInputStream(stream, pause) : stream,
            new WebSocketCreationOptions { IsServer = true, KeepAliveInterval = TimeSpan.FromSeconds(30) });
    }

    /// <summary>The proof of having understood the request, by the protocol's own recipe (SHA-1, for no secret).</summary>
    public static string Answer(string key) => Convert.ToBase64String(SHA1.HashData(Encoding.ASCII.GetBytes(key + KeySuffix)));
}
