using System.Text.Json;
using MiniKube.ControlPlane.ApiServer.Webhooks;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Authentication;
using UserInfo = MiniKube.ControlPlane.ApiServer.Identity.UserInfo;

namespace MiniKube.ControlPlane.ApiServer.Authentication;

/// <summary>Asks a webhook whom a token belongs to, with a TokenReview. Its answers are cached; its failures are not.</summary>
public sealed class WebhookTokens : ITokenAuthenticator
{
    /// <summary>As in Kubernetes.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private readonly ConfiguredServer _server;
    private readonly AuthenticationOptions _options;
    private readonly ReviewCache<TokenResult> _cache;

    public WebhookTokens(ConfiguredServer server, AuthenticationOptions options, TimeProvider time)
    {
        (_server, _options) = (server, options);
        _cache = new ReviewCache<TokenResult>(AskAsync, TokenResult.Failure("too many calls to the token webhook are pending"),
            result => result.User is null, time);
    }

    public async ValueTask<TokenResult> AuthenticateTokenAsync(string token, IReadOnlyList<string> audiences,
        CancellationToken cancellationToken)
    {
        var review = new TokenReview
        {
            ApiVersion = $"authentication.k8s.io/{_options.WebhookVersion}",
            Kind = nameof(TokenReview),
            Spec = new TokenReviewSpec { Token = token, Audiences = audiences.Count > 0 ? audiences : null },
        };
        return (await _cache.GetAsync(ApiJson.Serialize(review), cancellationToken)).For(audiences);
    }

    private async Task<(TokenResult, TimeSpan)> AskAsync(byte[] review)
    {
        try
        {
            byte[] answer = await _server.PostAsync(review, Timeout, CancellationToken.None);
            return (Read(ApiJson.Deserialize<TokenReview>(answer).Status), _options.WebhookCacheTtl);
        }
        catch (Exception e) when (e is WebhookException or JsonException)
        {
            string reason = e is WebhookException ? e.Message : "the response is not a TokenReview";
            return (TokenResult.Failure($"the token webhook failed: {reason}"), TimeSpan.Zero);
        }
    }

    /// <summary>The webhook's own error is not passed on, because it might contain the token.</summary>
    private TokenResult Read(TokenReviewStatus? status)
    {
        if (status?.Authenticated != true) return TokenResult.None;
        if (status.User is not { Username.Length: > 0 } user) return TokenResult.Failure("the token webhook returned no user name");
        var identity = new UserInfo
        {
            Name = user.Username,
            Uid = user.Uid ?? "",
            Groups = [.. (user.Groups ?? []).OfType<string>()],
            Extra = (user.Extra ?? new Dictionary<string, IReadOnlyList<string>>())
                .ToDictionary(e => e.Key, IReadOnlyList<string> (e) => [.. (e.Value ?? []).OfType<string>()], StringComparer.Ordinal),
        };
        return TokenResult.Success(identity, status.Audiences is { Count: > 0 } given ? given : _options.Audiences);
    }
}
