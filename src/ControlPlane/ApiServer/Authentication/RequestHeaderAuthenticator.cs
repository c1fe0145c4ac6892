using Microsoft.AspNetCore.Http;
using MiniKube.ControlPlane.ApiServer.Identity;

namespace MiniKube.ControlPlane.ApiServer.Authentication;

/// <summary>Reads the user from the headers of a request, if it comes from a proxy with a certificate of the authority for proxies. The headers
/// of other clients are ignored.</summary>
/// <param name="proxies">Authenticates the certificates of proxies.</param>
public sealed class RequestHeaderAuthenticator(ClientCertificateAuthenticator proxies, RequestHeaderOptions options) : IAuthenticator
{
    public async ValueTask<AuthenticationResult> AuthenticateAsync(HttpContext http, CancellationToken cancellationToken)
    {
        IHeaderDictionary headers = http.Request.Headers;
        string name = First(headers, options.UsernameHeaders);
        if (name.Length == 0 || (await proxies.AuthenticateAsync(http, cancellationToken)).User is not { } proxy)
            return AuthenticationResult.None;
        if (options.AllowedNames.Length > 0 && !options.AllowedNames.Contains(proxy.Name, StringComparer.Ordinal))
            return AuthenticationResult.Failure($"x509: subject with cn={proxy.Name} is not in the allowed list");
        return AuthenticationResult.Success(new UserInfo
        {
            Name = name,
            Uid = First(headers, options.UidHeaders),
            Groups = [.. options.GroupHeaders.SelectMany(h => headers[h]).OfType<string>().Where(g => g.Length > 0)],
            Extra = Extra(headers),
        });
    }

    private static string First(IHeaderDictionary headers, string[] names) =>
        names.Select(n => headers[n].FirstOrDefault()).FirstOrDefault(v => !string.IsNullOrEmpty(v)) ?? "";

    private Dictionary<string, IReadOnlyList<string>> Extra(IHeaderDictionary headers)
    {
        var extra = new Dictionary<string, IReadOnlyList<string>>(StringComparer.Ordinal);
        foreach (var (header, values) in headers)
            if (options.ExtraHeaderPrefixes.FirstOrDefault(p => header.StartsWith(p, StringComparison.OrdinalIgnoreCase)) is { } prefix)
                extra[Uri.UnescapeDataString(header[prefix.Length..].ToLowerInvariant())] = [.. values.OfType<string>()];
        return extra;
    }
}
