using MiniKube.ControlPlane.ApiServer.Admission.Policies;
using MiniKube.ControlPlane.ApiServer.Authorization;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Cel;
using MiniKube.Machinery.Hosting.Features;

namespace MiniKube.ControlPlane.ApiServer.Admission.Webhooks;

/// <summary>A webhook is to be called.</summary>
/// <param name="Resource">The resource in the version that the webhook's rules name.</param>
/// <param name="Request">The request with the objects in that version.</param>
internal sealed record WebhookCall(AdmissionWebhook Webhook, ResourceDescriptor Resource, AdmissionAttributes Request);

/// <summary>Decides which webhooks are called for one request.</summary>
internal sealed class WebhookMatcher(
    AdmissionAttributes a, RequestNamespace space, ResourceMap served, IAuthorizer authorizer, CancellationToken cancellationToken)
{
    private readonly PolicyAuthorizer _decisions = new(authorizer, a.User, cancellationToken);

    /// <returns>Null if the webhook is not for this request.</returns>
    /// <exception cref="StatusException">403: a match condition failed; or the object cannot be converted.</exception>
    public async ValueTask<WebhookCall?> MatchAsync(AdmissionWebhook webhook)
    {
        if (IsReview(a.Resource) && a.Context.Gates.IsEnabled(Gates.ExcludeAdmissionWebhookVirtualResources)) return null;
        if (RequestMatch.Version(webhook.Rules, webhook.MatchesOtherVersions, served, a) is not { } resource) return null;
        if (space.Labels is not null && !webhook.Namespaces.Matches(space.Labels)) return null;
        if (!RequestMatch.IsSelected(webhook.Objects, a)) return null;
        var call = new WebhookCall(webhook, resource, await RequestMatch.InVersionAsync(a, resource, cancellationToken));
        return webhook.Conditions is null || await SatisfiesAsync(webhook.Conditions, call) ? call : null;
    }

    /// <summary>A dead webhook for all resources must not keep every component from authenticating and authorizing its clients.</summary>
    private static bool IsReview(ResourceDescriptor resource) =>
        resource is { Virtual: not null, Group: "authentication.k8s.io" or "authorization.k8s.io" };

    private async ValueTask<bool> SatisfiesAsync(CompiledPolicy conditions, WebhookCall call)
    {
        var scope = new PolicyScope(conditions, call.Request, _decisions, AdmissionRequest.Of(call.Request, call.Resource),
            space.Object?.Document, null, new PolicyBudget { Left = CelLimits.CostOfMatchConditions });
        var (matches, error) = await PolicyEvaluation.MatchAsync(conditions, scope);
        return error is null || (call.Webhook.IgnoresFailures && !scope.ExceededOwnLimit) ? matches : throw a.Forbidden(error);
    }
}
