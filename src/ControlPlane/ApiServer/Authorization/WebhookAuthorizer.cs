using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.ApiServer.Configuration;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Webhooks;
using MiniKube.Machinery.Api.Cel;
using MiniKube.Machinery.Api.Cel.Documents;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Authorization;

namespace MiniKube.ControlPlane.ApiServer.Authorization;

/// <param name="Version">Of SubjectAccessReview.</param>
/// <param name="AuthorizedTtl">How long a permission is cached.</param>
/// <param name="UnauthorizedTtl">How long any other answer is cached.</param>
internal sealed record WebhookSettings(string Name, string Version, TimeSpan Timeout, TimeSpan AuthorizedTtl, TimeSpan UnauthorizedTtl)
{
    /// <summary>Otherwise the next authorizer decides if the webhook fails.</summary>
    public bool DeniesOnFailure { get; init; }

    /// <summary>The webhook is asked only if all are true.</summary>
    public IReadOnlyList<CelProgram> Conditions { get; init; } = [];
}

/// <summary>Asks a webhook with a SubjectAccessReview. Its answers are cached; its failures are not, and never allow a request.</summary>
internal sealed partial class WebhookAuthorizer : IAuthorizer
{
    private const int MaxReasonLength = 1024;

    private readonly ConfiguredServer _server;
    private readonly WebhookSettings _settings;
    private readonly ILogger _log;
    private readonly AuthorizationDecision _failure;
    private readonly ReviewCache<AuthorizationDecision> _cache;

    public WebhookAuthorizer(ConfiguredServer server, WebhookSettings settings, Instruments instruments)
    {
        (_server, _settings, _log) = (server, settings, instruments.Log);
        var verdict = settings.DeniesOnFailure ? AuthorizationVerdict.Deny : AuthorizationVerdict.NoOpinion;
        _failure = new AuthorizationDecision(verdict, $"the authorization webhook \"{settings.Name}\" failed") { HasFailed = true };
        _cache = new ReviewCache<AuthorizationDecision>(AskAsync, _failure, decision => !decision.IsAllowed, instruments.Time);
    }

    public bool IsExternal => true;

    public ValueTask<AuthorizationDecision> AuthorizeAsync(AuthorizationAttributes attributes, CancellationToken cancellationToken)
    {
        JsonObject spec = ReviewDocument.Of(attributes);
        CelValue[] matches =
            [.. _settings.Conditions.Select(c => c.Evaluate([CelDocument.Of(spec)], cancellationToken: cancellationToken).Value)];
        if (matches.Any(m => m.IsFalse)) return new(AuthorizationDecision.NoOpinion());
        if (Array.FindIndex(matches, m => !m.IsTrue) is >= 0 and var i) return new(Fail($"matchConditions[{i}] cannot be evaluated"));
        if (_settings.Version == "v1beta1" && spec.TryGetPropertyValue("groups", out JsonNode? groups) && spec.Remove("groups"))
            spec["group"] = groups;
        var review = new JsonObject
        {
            ["apiVersion"] = $"authorization.k8s.io/{_settings.Version}",
            ["kind"] = nameof(SubjectAccessReview),
            ["spec"] = spec,
        };
        return _cache.GetAsync(ObjectJson.ToBytes(review), cancellationToken);
    }

    private async Task<(AuthorizationDecision, TimeSpan)> AskAsync(byte[] review)
    {
        try
        {
            byte[] answer = await _server.PostAsync(review, _settings.Timeout, CancellationToken.None);
            var status = ApiJson.Deserialize<SubjectAccessReview>(answer).Status ?? throw new JsonException();
            string reason = status.Reason is { Length: > MaxReasonLength } text ? text[..MaxReasonLength] : status.Reason ?? "";
            if (status.Denied == true) return (AuthorizationDecision.Deny(reason), _settings.UnauthorizedTtl);
            return status.Allowed
                ? (AuthorizationDecision.Allow(reason), _settings.AuthorizedTtl)
                : (AuthorizationDecision.NoOpinion(reason), _settings.UnauthorizedTtl);
        }
        catch (Exception e) when (e is WebhookException or JsonException)
        {
            return (Fail(e is WebhookException ? e.Message : "the response is not a SubjectAccessReview with a status"), TimeSpan.Zero);
        }
    }

    private AuthorizationDecision Fail(string reason)
    {
        Failed(_log, _settings.Name, reason);
        return _failure;
    }

    [LoggerMessage(501, LogLevel.Warning, "Failed to make webhook authorizer request to {Webhook}: {Reason}")]
    private static partial void Failed(ILogger log, string webhook, string reason);
}
