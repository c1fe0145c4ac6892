using System.Collections.Concurrent;
using System.Net;
using System.Net.Http.Headers;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.WebUtilities;
using MiniKube.Machinery.Hosting.Tls;
using MiniKube.Node.Kubelet.Registration;

namespace MiniKube.Node.Kubelet.Images.Registries;

/// <summary>The requests of one pull to one host. Follows redirects, and logs in when it is asked to. Thread-safe.</summary>
public sealed partial class RegistrySession(RegistryHost host, ImageName image, Cri.AuthConfig? credentials) : IDisposable
{
    private const int MaxRequests = 10;
    private const int MaxTokenBytes = 64 * 1024;

    /// <summary>By origin, so that a redirect does not take a token to another server.</summary>
    private readonly ConcurrentDictionary<string, string> _authorizations = new(StringComparer.Ordinal);

    private readonly HttpClient _http = new(new SocketsHttpHandler
    {
        SslOptions = host.TlsOptions(),
        ConnectTimeout = TimeSpan.FromSeconds(30),
        AllowAutoRedirect = false,
        UseCookies = false,
    }.WithLimitedHandshakes())
    {
        MaxResponseContentBufferSize = MaxTokenBytes,
        DefaultRequestHeaders = { { "User-Agent", "kubelet/" + NodeBuilder.Version } },
    };

    public RegistryHost Host => host;

    private string? Basic => credentials is { Username.Length: > 0 }
        ? "Basic " + Convert.ToBase64String(Encoding.UTF8.GetBytes($"{credentials.Username}:{credentials.Password}"))
        : null;

    /// <param name="path">Below the repository.</param>
    /// <exception cref="HttpRequestException">The host is unreachable, or has refused.</exception>
    public async Task<HttpResponseMessage> SendAsync(HttpMethod method, string path, CancellationToken cancellationToken)
    {
        var isMirror = host.Url.Authority != image.Registry && host.Url.Host != "registry-1.docker.io";
        var url = new Uri($"{host.Url.AbsoluteUri.TrimEnd('/')}/{image.Repository}/{path}" + (isMirror ? "?ns=" + image.Registry : ""));
        var logins = new HashSet<string>(StringComparer.Ordinal);
        for (var i = 0; i < MaxRequests; i++)
        {
            using var request = Request(method, url, _authorizations.GetValueOrDefault(Origin(url)));
            request.Headers.Add("Accept", ImageManifest.AcceptedTypes);
            var response = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellationToken);
            if (response.IsSuccessStatusCode) return response;
            response.Dispose();
            if ((int)response.StatusCode / 100 == 3 && response.Headers.Location is { } location) url = new Uri(url, location);
            else if (response.StatusCode == HttpStatusCode.Unauthorized && logins.Add(Origin(url)))
                _authorizations[Origin(url)] = await LogInAsync(response.Headers, cancellationToken) ?? throw Refusal(request, response);
            else throw Refusal(request, response);
        }
        throw new HttpRequestException($"stopped after {MaxRequests} redirects");
    }

    public void Dispose() => _http.Dispose();

    private async Task<string?> LogInAsync(HttpResponseHeaders headers, CancellationToken cancellationToken)
    {
        if (headers.WwwAuthenticate.FirstOrDefault(c => c.Scheme.Equals("Bearer", StringComparison.OrdinalIgnoreCase)) is not { } challenge)
            return Basic;
        if (credentials is { RegistryToken.Length: > 0 }) return "Bearer " + credentials.RegistryToken;
        using var request = TokenRequest(challenge.Parameter ?? "");
        using var response = await _http.SendAsync(request, cancellationToken);
        if (!response.IsSuccessStatusCode) throw Refusal(request, response);
        var body = JsonNode.Parse(await response.Content.ReadAsByteArrayAsync(cancellationToken));
        return new[] { (string?)body?["access_token"], (string?)body?["token"] }.FirstOrDefault(t => t?.Length > 0) is { } token
            ? "Bearer " + token
            : null;
    }

    private HttpRequestMessage TokenRequest(string challenge)
    {
        var parameters = Parameter().Matches(challenge)
            .ToLookup(m => m.Groups["name"].Value, m => m.Groups["value"].Value, StringComparer.OrdinalIgnoreCase);
        var realm = parameters["realm"].FirstOrDefault() ?? throw new HttpRequestException("no realm specified for token auth challenge");
        var fields = new Dictionary<string, string?>(StringComparer.Ordinal)
        {
            ["service"] = parameters["service"].FirstOrDefault(),
            ["scope"] = parameters["scope"].FirstOrDefault() ?? $"repository:{image.Repository}:pull",
        };
        if (credentials is not { IdentityToken.Length: > 0 })
            return Request(HttpMethod.Get, new Uri(QueryHelpers.AddQueryString(realm, fields)), Basic);
        (fields["grant_type"], fields["refresh_token"], fields["client_id"]) = ("refresh_token", credentials.IdentityToken, "kubelet");
        return Request(HttpMethod.Post, new Uri(realm), null, new FormUrlEncodedContent(fields));
    }

    private HttpRequestMessage Request(HttpMethod method, Uri url, string? authorization, HttpContent? secretForm = null)
    {
        if ((authorization is not null || secretForm is not null) && url.Scheme != "https" && host.Url.Scheme == "https")
            throw new HttpRequestException($"refusing to send credentials to {Origin(url)} without TLS");
        if (authorization?.Any(c => c is < ' ' or > '~') == true) throw new HttpRequestException("the token has invalid characters");
        var request = new HttpRequestMessage(method, url) { Content = secretForm };
        foreach (var (name, value) in Origin(url) == Origin(host.Url) ? host.Headers : [])
            request.Headers.TryAddWithoutValidation(name, value);
        if (authorization is null) return request;
        request.Headers.Remove("Authorization");
        request.Headers.TryAddWithoutValidation("Authorization", authorization);
        return request;
    }

    private static string Origin(Uri url) => $"{url.Scheme}://{url.Authority}";

    /// <summary>Leaves out the query, which may be signed, and the body, which may come from any server that the node can reach.</summary>
    private static HttpRequestException Refusal(HttpRequestMessage request, HttpResponseMessage response)
    {
        var (url, code) = (request.RequestUri!, (int)response.StatusCode);
        var hint = code is 401 or 403 ? "pull access denied, repository does not exist or may require authorization: " : "";
        return new HttpRequestException(
            $"{hint}unexpected status from {request.Method} request to {Origin(url)}{url.AbsolutePath}: {code} "
            + ReasonPhrases.GetReasonPhrase(code), null, response.StatusCode);
    }

    [GeneratedRegex("""\b(?<name>\w+)=(?:"(?<value>[^"]*)"|(?<value>[^,\s]*))""")]
    private static partial Regex Parameter();
}
