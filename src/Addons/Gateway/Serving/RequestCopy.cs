using System.Collections.Frozen;
using Microsoft.AspNetCore.Http;

namespace MiniKube.Addons.Gateway.Serving;

/// <summary>Makes a request of the gateway's own from that of a client, for a login or a mirror.</summary>
internal static class RequestCopy
{
    private static readonly FrozenSet<string> OfConnection = FrozenSet.Create(StringComparer.OrdinalIgnoreCase,
        "Connection", "Keep-Alive", "Proxy-Connection", "Upgrade", "HTTP2-Settings", "Transfer-Encoding", "Content-Length", "Expect");

    public static HttpRequestMessage Of(HttpRequest original, HttpMethod method, Uri? url, HttpContent? body)
    {
        var copy = new HttpRequestMessage(method, url) { Content = body };
        foreach (var (name, values) in original.Headers.Where(header => !OfConnection.Contains(header.Key)))
        {
            if (!copy.Headers.TryAddWithoutValidation(name, values.AsEnumerable()))
                body?.Headers.TryAddWithoutValidation(name, values.AsEnumerable());
        }

        return copy;
    }
}
