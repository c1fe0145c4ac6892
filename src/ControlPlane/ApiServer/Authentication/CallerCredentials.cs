using Microsoft.AspNetCore.Http;

namespace MiniKube.ControlPlane.ApiServer.Authentication;

/// <summary>
/// The credentials of a caller. They are removed once the request is authenticated, so that they never reach a backend that it is forwarded
/// to.
/// </summary>
public static class CallerCredentials
{
    /// <param name="identity">The headers that proxies use.</param>
    public static void Remove(IHeaderDictionary headers, RequestHeaderOptions identity)
    {
        headers.Authorization = default;
        foreach (var name in headers.Keys.Where(k => IsCredential(k) || identity.IsIdentity(k)).ToList())
            headers.Remove(name);
        if (headers.SecWebSocketProtocol.Count == 0) return;
        var protocols = headers.SecWebSocketProtocol.ToString().Split(',', StringSplitOptions.TrimEntries)
            .Where(p => !BearerTokenAuthenticator.IsToken(p)).ToArray();
        headers.SecWebSocketProtocol = protocols.Length == 0 ? default : string.Join(", ", protocols);
    }

    // Some servers convert underscores of header names to hyphens.
    private static bool IsCredential(string header)
    {
        string name = header.Replace('_', '-');
        return name.StartsWith("Impersonate-", StringComparison.OrdinalIgnoreCase)
            || name.StartsWith("X-Remote-", StringComparison.OrdinalIgnoreCase);
    }
}
