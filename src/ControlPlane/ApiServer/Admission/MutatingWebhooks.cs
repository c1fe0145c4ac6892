using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.ApiServer.Admission.Webhooks;
using MiniKube.ControlPlane.ApiServer.Audit;
using MiniKube.ControlPlane.ApiServer.Authorization;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Webhooks;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Types.AdmissionRegistration;

namespace MiniKube.ControlPlane.ApiServer.Admission;

/// <summary>Lets the webhooks of MutatingWebhookConfigurations change objects, one after the other.</summary>
public sealed class MutatingWebhooks(
    IObjectReader objects, IAuthorizer authorizer, Func<ResourceMap> served, WebhookClients clients, TimeProvider time, ILogger log)
    : IMutatingAdmission
{
    public const string PluginName = "MutatingAdmissionWebhook";

    /// <summary>How long all webhooks of a request may take together.</summary>
    private static readonly TimeSpan TotalTimeout = TimeSpan.FromSeconds(60);

    private readonly WebhookConfigurations _configurations = new(
        objects, "mutatingwebhookconfigurations", o => o.As<MutatingWebhookConfiguration>().Webhooks, clients);

    private readonly WebhookCaller _caller = new(log);

    /// <summary>Whether no webhook is called for a request. Null if none is hidden.</summary>
    internal Func<AdmissionAttributes, RequestNamespace, bool>? IsHidden { get; set; }

    internal Func<StaticManifests> Manifests { get => _configurations.Manifests; init => _configurations.Manifests = value; }

    public string Name => PluginName;

    public bool Handles(AdmissionOperation operation) => true;

    public async ValueTask AdmitAsync(AdmissionAttributes attributes, CancellationToken cancellationToken)
    {
        var webhooks = await _configurations.FindAsync(attributes, cancellationToken);
        if (webhooks.Count == 0) return;
        using var deadline = new CancellationTokenSource(TotalTimeout, time);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, cancellationToken);
        try
        {
            await CallAllAsync(webhooks, attributes, stop.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw ApiErrors.Timeout("request did not complete within requested timeout");
        }
    }

    private async Task CallAllAsync(IReadOnlyList<AdmissionWebhook> webhooks, AdmissionAttributes a, CancellationToken cancellationToken)
    {
        var reinvocation = a.Reinvocation ??= new Reinvocation();
        reinvocation.Enter(a.Object);
        var space = await RequestNamespace.FindAsync(a, cancellationToken);
        if (IsHidden?.Invoke(a, space) == true) return;
        var matcher = new WebhookMatcher(a, space, served(), authorizer, cancellationToken);
        foreach (var (index, webhook) in webhooks.Index())
        {
            if (!reinvocation.Includes(webhook) || await matcher.MatchAsync(webhook) is not { } call) continue;
            var response = await _caller.ConcludeAsync(call, WebhookCaller.Prepare(call, mutates: true)(cancellationToken));
            var changed = response?.Patch is { Length: > 0 } patch && await ApplyAsync(call, patch, a, cancellationToken);
            a.Context.Audit?.Mutated(webhook, reinvocation.Round, index, response, changed);
            reinvocation.OnCalled(webhook, webhook.IsRepeatable, changed);
        }

        reinvocation.Leave(a.Object);
    }

    /// <returns>Whether the object has changed.</returns>
    private static async ValueTask<bool> ApplyAsync(WebhookCall call, byte[] patch, AdmissionAttributes a,
        CancellationToken cancellationToken)
    {
        a.Context.Memory?.Hold(WebhookPatch.MaxWeight(call.Request.Object, patch));
        try
        {
            return await WebhookPatch.ApplyAsync(call, patch, a, cancellationToken);
        }
        catch (StatusException e) when (e.Code is < 500 and not 429)
        {
            throw ApiErrors.InternalError(
                ApiErrors.WebhookMessage(call.Webhook.Name, $"returned an invalid patch: {LongText.Shorten(e.Message)}"), e);
        }
    }
}
