using System.Collections.Concurrent;
using System.Net;
using System.Text;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.WebUtilities;
using MiniKube.Machinery.Hosting.Streams;
using MiniKube.Machinery.Hosting.Tls;
using MiniKube.Node.Kubelet.Images;
using MiniKube.Node.Kubelet.Registration;

namespace MiniKube.Node.Kubelet.Protections.VerifiedPulls;

/// <summary>The requests of one pull to one host. Follows redirects, and logs in when it is asked to. Thread-safe.</summary>
public sealed partial class RegistrySession(RegistryHost host, ImageName image, Cri.AuthConfig? credentials, string owner) : IDisposable
{
    private const int MaxRedirects = 10, MaxRetries = 3;
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(500), DocumentTimeout = TimeSpan.FromMinutes(1);

    /// <summary>If a server asks for a longer pause, the pull fails, and the pod's back-off decides when it is repeated.</summary>
    private static readonly TimeSpan MaxRetryAfter = TimeSpan.FromSeconds(10);

    /// <summary>Keyed by origin, so that a redirect does not leak a token to another server.</summary>
    private readonly ConcurrentDictionary<string, string> _authorizations = new(StringComparer.Ordinal);

    private readonly HttpClient _http = new(new SocketsHttpHandler
    {
        SslOptions = host.TlsOptions(),
        ConnectCallback = new RegistryConnections(host, owner).ConnectAsync,
        ConnectTimeout = host.DialTimeout,
        Proxy = EnvironmentProxy.OfProcess,
        AllowAutoRedirect = false,
        UseCookies = false,
    }.WithLimitedHandshakes())
    {
        DefaultRequestHeaders = { { "User-Agent", "kubelet/" + NodeBuilder.Version } },
    };

    public RegistryHost Host => host;

    private string? Basic => credentials is { Username.Length: > 0 }
        ? "Basic " + Convert.ToBase64String(Encoding.UTF8.GetBytes($"{credentials.Username}:{credentials.Password}"))
        : null;

    /// <param name="path">The path relative to the repository.</param>
    /// <exception cref="HttpRequestException">The host is unreachable, or rejected the request.</exception>
    public async Task<HttpResponseMessage> SendAsync(HttpMethod method, string path, CancellationToken cancellationToken)
    {
        var isMirror = host.Url.Authority != image.Registry && host.Url.Host != "registry-1.docker.io";
        var url = new Uri($"{host.Url.AbsoluteUri.TrimEnd('/')}/{image.Repository}/{path}" + (isMirror ? "?ns=" + image.Registry : ""));
        for (var hasLoggedIn = false; ;)
        {
            var response = await FollowAsync(url, next => RegistryRequest(method, next), cancellationToken);
            if (response.IsSuccessStatusCode) return response;
            using var refusal = response;
            if (!hasLoggedIn && refusal.StatusCode == HttpStatusCode.Unauthorized)
            {
                hasLoggedIn = true;
                _authorizations[Origin(refusal.RequestMessage!.RequestUri!)] =
                    await LogInAsync(refusal, cancellationToken) ?? throw await RefusalAsync(refusal, cancellationToken);
            }
            // Some servers do not support HEAD, and only the response to a GET has an explanation.
            else if (method == HttpMethod.Head && (int)refusal.StatusCode is >= 400 and < 500 and not (401 or 404)) method = HttpMethod.Get;
            else throw await RefusalAsync(refusal, cancellationToken);
        }
    }

    public static async Task<byte[]> ReadDocumentAsync(HttpResponseMessage response, CancellationToken cancellationToken)
    {
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        patience.CancelAfter(DocumentTimeout);
        try
        {
            await response.Content.LoadIntoBufferAsync(ImageJson.MaxBytes, patience.Token);
            return await response.Content.ReadAsByteArrayAsync(cancellationToken);
        }
        catch (HttpRequestException e) when (e.HttpRequestError == HttpRequestError.ConfigurationLimitExceeded)
        {
            throw new InvalidDataException(
                ImageJson.Size.Refuse($"a manifest, configuration or token must be at most {ImageJson.MaxBytes} bytes"));
        }
    }

    public void Dispose() => _http.Dispose();

    /// <summary>Follows redirects, and repeats a request if the server is busy.</summary>
    private async Task<HttpResponseMessage> FollowAsync(Uri url, Func<Uri, HttpRequestMessage> create, CancellationToken cancellationToken)
    {
        for (var (redirects, retries) = (0, 0); redirects <= MaxRedirects;)
        {
            using var request = create(url);
            var response = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellationToken);
            var status = (int)response.StatusCode;
            var location = status / 100 == 3 ? response.Headers.Location : null;
            var pause = RegistryErrors.RetryAfter(response) is { Ticks: > 0 } asked ? asked : RetryPause * (retries + 1);
            var mayRetry = status is 408 or 429 or 500 or 502 or 503 or 504 && retries < MaxRetries && pause <= MaxRetryAfter;
            if (location is null && !mayRetry) return response;
            response.Dispose();
            (url, redirects, retries) = location is null ? (url, redirects, retries + 1) : (new Uri(url, location), redirects + 1, retries);
            if (location is null) await Task.Delay(pause, cancellationToken);
        }
        throw new HttpRequestException($"stopped after {MaxRedirects} redirects");
    }

    /// <returns>The value of the Authorization header, or null if there is no way to log in.</returns>
    private async Task<string?> LogInAsync(HttpResponseMessage refusal, CancellationToken cancellationToken)
    {
        var challenges = refusal.Headers.WwwAuthenticate.ToLookup(c => c.Scheme, c => c.Parameter, StringComparer.OrdinalIgnoreCase);
        if (challenges["Bearer"].FirstOrDefault() is not { } challenge) return challenges.Contains("Basic") ? Basic : null;
        if (credentials is { RegistryToken.Length: > 0 }) return "Bearer " + credentials.RegistryToken;
        using var response = await RequestTokenAsync(challenge, cancellationToken);
        if (!response.IsSuccessStatusCode) throw await RefusalAsync(response, cancellationToken);
        var body = ImageJson.Parse(await ReadDocumentAsync(response, cancellationToken));
        return new[] { body["access_token"].Text, body["token"].Text }.FirstOrDefault(t => t?.Length > 0) is { } token
            ? "Bearer " + token
            : null;
    }

    private Task<HttpResponseMessage> RequestTokenAsync(string challenge, CancellationToken cancellationToken)
    {
        var parameters = Parameter().Matches(challenge)
            .ToLookup(m => m.Groups["name"].Value, m => m.Groups["value"].Value, StringComparer.OrdinalIgnoreCase);
        var realm = parameters["realm"].FirstOrDefault() ?? throw new HttpRequestException("no realm specified for token auth challenge");
        var scopes = parameters["scope"].SelectMany(list => list.Split(' ')).DefaultIfEmpty($"repository:{image.Repository}:pull");
        List<KeyValuePair<string, string?>> fields =
            [new("service", parameters["service"].FirstOrDefault()), .. scopes.Select(s => KeyValuePair.Create("scope", (string?)s))];
        var isOAuth = credentials is { IdentityToken.Length: > 0 };
        var start = new Uri(isOAuth ? realm : QueryHelpers.AddQueryString(realm, fields));
        return FollowAsync(start, TokenRequest, cancellationToken);

        HttpRequestMessage TokenRequest(Uri url)
        {
            if (url.Host != start.Host) return Request(HttpMethod.Get, url, null);
            if (!isOAuth) return Request(HttpMethod.Get, url, Basic);
            return Request(HttpMethod.Post, url, null, new FormUrlEncodedContent([.. fields,
                new("grant_type", "refresh_token"), new("refresh_token", credentials!.IdentityToken), new("client_id", "kubelet")]));
        }
    }

    private HttpRequestMessage RegistryRequest(HttpMethod method, Uri url)
    {
        var request = Request(method, url, _authorizations.GetValueOrDefault(Origin(url)));
        request.Headers.Add("Accept", ImageManifest.AcceptedTypes);
        return request;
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

    /// <summary>Leaves out the query, which may be signed.</summary>
    private async Task<HttpRequestException> RefusalAsync(HttpResponseMessage response, CancellationToken cancellationToken)
    {
        var request = response.RequestMessage!;
        var (url, code) = (request.RequestUri!, (int)response.StatusCode);
        var cause = credentials is null ? $"the pod has no pull secret for {image.Registry}"
            : "the node's login or the pod's pull secret was rejected";
        var hint = code is 401 or 403 ? $"pull access denied, repository does not exist or {cause}: " : "";
        var explanation = await RegistryErrors.ExplainAsync(response, Origin(url) == Origin(host.Url), cancellationToken);
        return new HttpRequestException(
            $"{hint}unexpected status from {request.Method} request to {Origin(url)}{url.AbsolutePath}: {code} "
            + ReasonPhrases.GetReasonPhrase(code) + explanation, null, response.StatusCode);
    }

    [GeneratedRegex("""\b(?<name>\w+)=(?:"(?<value>[^"]*)"|(?<value>[^,\s]*))""")]
    private static partial Regex Parameter();
}
