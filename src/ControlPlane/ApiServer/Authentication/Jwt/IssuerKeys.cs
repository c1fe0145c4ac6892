using System.Text;
using System.Text.Json.Nodes;
using Microsoft.IdentityModel.Tokens;
using MiniKube.ControlPlane.ApiServer.Webhooks;
using MiniKube.Machinery.Formats;

namespace MiniKube.ControlPlane.ApiServer.Authentication.Jwt;

/// <summary>The public keys of an issuer, found through its discovery document. They are fetched when they are old or a token names an
/// unknown one, but not more often than every few seconds, because anyone can send such a token. While the issuer fails, the last keys are
/// used. Thread-safe.</summary>
internal sealed class IssuerKeys(string issuer, ConfiguredServer discovery, TimeProvider time)
{
    private const int MaxKeys = 100;

    /// <summary>For each request, as in Kubernetes.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(10);

    private readonly Lock _gate = new();
    private volatile Fetched? _last;
    private Task _fetching = Task.CompletedTask;

    /// <param name="id">The key that a token names, or null.</param>
    /// <returns>That key, or all keys if the token names none.</returns>
    /// <exception cref="TokenRefusedException">There is no such key.</exception>
    public async ValueTask<SecurityKey[]> GetAsync(string? id, CancellationToken cancellationToken)
    {
        Fetched? last = _last;
        SecurityKey[] known = last?.Find(id) ?? [];
        if (known.Length > 0 && last!.Error is null && time.GetElapsedTime(last.At) < Lifetime) return known;
        Task fetching = FetchIfDueAsync();
        if (known.Length > 0 && last!.Error is not null) return known; // without waiting for an issuer that is probably still down
        await fetching.WaitAsync(cancellationToken);
        last = _last!;
        return last.Find(id) is { Length: > 0 } found
            ? found
            : throw new TokenRefusedException(last.Error is null ? "the issuer has no such key" : $"fetching keys: {last.Error}");
    }

    private Task FetchIfDueAsync()
    {
        lock (_gate)
        {
            if (_fetching.IsCompleted && (_last is not { } last || time.GetElapsedTime(last.At) >= Pause)) _fetching = FetchAsync();
            return _fetching;
        }
    }

    private async Task FetchAsync()
    {
        await Task.Yield();
        try
        {
            var document = JsonTree.Parse(await discovery.GetAsync(discovery.Url, Timeout, CancellationToken.None)) as JsonObject;
            if (ClaimMapping.Text(document?["issuer"]) != issuer) throw new WebhookException("the discovery document names another issuer");
            if (!Uri.TryCreate(ClaimMapping.Text(document?["jwks_uri"]), UriKind.Absolute, out Uri? url) || url.Scheme != "https")
                throw new WebhookException("jwks_uri is not an https URL");
            var set = new JsonWebKeySet(Encoding.UTF8.GetString(await discovery.GetAsync(url, Timeout, CancellationToken.None)));
            _last = new Fetched([.. set.GetSigningKeys().Take(MaxKeys)], null, time.GetTimestamp());
        }
        catch (Exception e)
        {
            // Any exception: the library does not say which it throws for a bad key.
            string reason = e is WebhookException ? e.Message : "the discovery document or the key set is not valid";
            _last = new Fetched(_last?.Keys ?? [], reason, time.GetTimestamp());
        }
    }

    /// <summary>The last attempt, with the keys of the last one that succeeded.</summary>
    private sealed record Fetched(SecurityKey[] Keys, string? Error, long At)
    {
        public SecurityKey[] Find(string? id) => string.IsNullOrEmpty(id) ? Keys : Array.FindAll(Keys, k => k.KeyId == id);
    }
}
