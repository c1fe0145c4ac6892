using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.ApiServer.Admission.Webhooks;
using MiniKube.ControlPlane.ApiServer.Audit;
using MiniKube.ControlPlane.ApiServer.Authorization;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Webhooks;
using MiniKube.Machinery.Api.Types.AdmissionRegistration;

namespace MiniKube.ControlPlane.ApiServer.Admission;

/// <summary>Asks the webhooks of ValidatingWebhookConfigurations, all at once. The first refusal in their order counts.</summary>
public sealed class ValidatingWebhooks(
    IObjectReader objects, IAuthorizer authorizer, Func<ResourceMap> served, WebhookClients clients, ILogger log) : IValidatingAdmission
{
    public const string PluginName = "ValidatingAdmissionWebhook";

    private readonly WebhookConfigurations _configurations = new(
        objects, "validatingwebhookconfigurations", o => o.As<ValidatingWebhookConfiguration>().Webhooks, clients);

    private readonly WebhookCaller _caller = new(log);

    /// <summary>Whether no webhook is called for a request. Null if none is hidden.</summary>
    internal Func<AdmissionAttributes, RequestNamespace, bool>? IsHidden { get; set; }

    internal Func<StaticManifests> Manifests { get => _configurations.Manifests; init => _configurations.Manifests = value; }

    public string Name => PluginName;

    public bool Handles(AdmissionOperation operation) => true;

    public async ValueTask ValidateAsync(AdmissionAttributes attributes, CancellationToken cancellationToken)
    {
        var webhooks = await _configurations.FindAsync(attributes, cancellationToken);
        if (webhooks.Count == 0) return;
        var space = await RequestNamespace.FindAsync(attributes, cancellationToken);
        if (IsHidden?.Invoke(attributes, space) == true) return;
        var matcher = new WebhookMatcher(attributes, space, served(), authorizer, cancellationToken);
        var calls = new List<(WebhookCall Call, Func<CancellationToken, Task<AdmissionResponse>> SendAsync)>();
        foreach (var webhook in webhooks)
        {
            if (await matcher.MatchAsync(webhook) is { } call) calls.Add((call, WebhookCaller.Prepare(call, mutates: false)));
        }

        Task<AdmissionResponse>[] answers = [.. calls.Select(c => c.SendAsync(cancellationToken))];
        await ((Task)Task.WhenAll(answers)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        foreach (var (index, (call, _)) in calls.Index())
        {
            if (await _caller.ConcludeAsync(call, answers[index]) is null)
                attributes.Context.Audit?.FailedOpen("validating", call.Webhook, round: 0, index);
        }
    }
}
