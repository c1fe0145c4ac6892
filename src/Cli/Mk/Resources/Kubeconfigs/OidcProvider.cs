using System.Buffers.Text;
using System.Net;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.KubeConfigs;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Hosting.Streams;

namespace MiniKube.Cli.Mk.Resources.Kubeconfigs;

/// <summary>The <c>auth-provider</c> named oidc: sends the ID token of the kubeconfig. When that has expired, it gets a new one with the
/// refresh token, and stores both.</summary>
public sealed class OidcProvider(string file, string user, TimeProvider time)
{
    private static readonly TimeSpan Margin = TimeSpan.FromSeconds(10);

    /// <exception cref="KubeConfigException">It is another provider. Kubernetes has removed all others.</exception>
    public CredentialSource Credentials(KubeConfigAuthProvider provider)
    {
        if (provider.Name != "oidc") throw new KubeConfigException($"no Auth Provider found for name \"{provider.Name}\"");
        var settings = new Dictionary<string, string>(provider.Config ?? new Dictionary<string, string>(), StringComparer.Ordinal);
        return new CredentialSource(cancellation => GetAsync(settings, cancellation), time);
    }

    private async Task<ClientCredential> GetAsync(Dictionary<string, string> settings, CancellationToken cancellationToken)
    {
        try
        {
            if (settings.GetValueOrDefault("id-token") is { Length: > 0 } token && Credential(token) is var stored
                && stored.Expires > time.GetUtcNow())
                return stored;
            if (string.IsNullOrEmpty(settings.GetValueOrDefault("refresh-token")))
                throw new KubeConfigException("No valid id-token, and cannot refresh without refresh-token");
            await RefreshAsync(settings, cancellationToken);
            return Credential(settings["id-token"]);
        }
        catch (Exception e) when (e is HttpRequestException or JsonException or FormatException or InvalidOperationException)
        {
            throw new KubeConfigException($"failed to refresh token: {e.Message}", e);
        }
    }

    private static ClientCredential Credential(string token)
    {
        if (token.Split('.') is not [_, var claims, _]) throw new KubeConfigException("ID Token is not a valid JWT");
        var expiry = (double?)JsonNode.Parse(Base64Url.DecodeFromChars(claims))?["exp"] ?? 0;
        return new ClientCredential { Token = token, Expires = DateTimeOffset.UnixEpoch.AddSeconds(Math.Clamp(expiry, 0, 1e11)) - Margin };
    }

    private async Task RefreshAsync(Dictionary<string, string> settings, CancellationToken cancellationToken)
    {
        var issuer = $"{settings.GetValueOrDefault("idp-issuer-url")}".TrimEnd('/');
        var discovery = await SendAsync(settings, $"{issuer}/.well-known/openid-configuration", null, [], cancellationToken);
        var endpoint = (string?)discovery.Body["token_endpoint"]
            ?? throw new KubeConfigException("oidc: discovery object doesn't contain a token_endpoint");
        var id = Uri.EscapeDataString(settings.GetValueOrDefault("client-id") ?? "");
        var secret = Uri.EscapeDataString(settings.GetValueOrDefault("client-secret") ?? "");
        var form = $"grant_type=refresh_token&refresh_token={Uri.EscapeDataString(settings["refresh-token"])}";

        // Some providers want the client's name and secret in a header, others in the form.
        var basic = $"Basic {Convert.ToBase64String(Encoding.UTF8.GetBytes($"{id}:{secret}"))}";
        var answer = await SendAsync(settings, endpoint, form, [("Authorization", basic)], cancellationToken);
        if (answer.Status != HttpStatusCode.OK)
            answer = await SendAsync(settings, endpoint, $"{form}&client_id={id}&client_secret={secret}", [], cancellationToken);
        settings["id-token"] = (string?)answer.Body["id_token"] ?? throw new KubeConfigException(
            $"failed to refresh token: the response has no id_token ({(int)answer.Status} {answer.Body["error"]})");
        if ((string?)answer.Body["refresh_token"] is { Length: > 0 } next) settings["refresh-token"] = next;
        KubeconfigWriter.Change([file], set =>
        {
            if (set.Find(KubeConfigDocument.Users, user)?["auth-provider"]?["config"] is not JsonObject config) return false;
            (config["id-token"], config["refresh-token"]) = (settings["id-token"], settings["refresh-token"]);
            return true;
        });
    }

    private static async Task<(HttpStatusCode Status, JsonNode Body)> SendAsync(Dictionary<string, string> settings, string url,
        string? form, IReadOnlyList<(string, string)> headers, CancellationToken cancellationToken)
    {
        var address = new Uri(url);
        var provider = new KubeConfigCluster
        {
            Server = address.GetLeftPart(UriPartial.Authority),
            CertificateAuthority = settings.GetValueOrDefault("idp-certificate-authority"),
            CertificateAuthorityData = settings.GetValueOrDefault("idp-certificate-authority-data"),
        };
        var config = KubeConfigFile.Resolve(provider, new KubeConfigUser()) with { DefaultProxy = EnvironmentProxy.OfProcess };
        await using var client = KubeClient.FromConfig(config, new KubeClientOptions().LikeKubectl());
        var answer = await client.Raw.SendAsync(form is null ? HttpMethod.Get : HttpMethod.Post, address.PathAndQuery,
            Encoding.UTF8.GetBytes(form ?? ""), form is null ? null : "application/x-www-form-urlencoded", null, headers,
                cancellationToken);
        var isJson = answer.Body.AsSpan().TrimStart(" \t\r\n"u8) is [(byte)'{', ..];
        return (answer.Status, isJson ? JsonNode.Parse(answer.Body)! : new JsonObject());
    }
}
