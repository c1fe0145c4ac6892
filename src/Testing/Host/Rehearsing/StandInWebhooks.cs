using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using MiniKube.ControlPlane.ApiServer.Admission;
using MiniKube.ControlPlane.ApiServer.Admission.Policies;
using MiniKube.ControlPlane.ApiServer.Admission.Webhooks;
using MiniKube.ControlPlane.ApiServer.Authorization;
using MiniKube.ControlPlane.ApiServer.Composition;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Webhooks;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.AdmissionRegistration;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Testing.Host.Rehearsing;

/// <summary>A webhook with <c>failurePolicy: Fail</c>, and the Service that answers it.</summary>
internal sealed record Webhook(string Name, Service Service)
{
    /// <summary>The workloads whose new pods need this webhook.</summary>
    public ConcurrentDictionary<string, bool> Dependents { get; } = new(StringComparer.Ordinal);

    public bool IsServedBy(Pod pod) => pod.Namespace == Service.Namespace
        && Service.Spec!.Selector!.All(label => pod.Labels.GetValueOrDefault(label.Key) == label.Value);
}

/// <summary>Stands in for the cluster's webhooks: each admits every pod while its Service has a ready pod, and fails otherwise. The API
/// server's own rules decide which pods a webhook sees.</summary>
internal sealed class StandInWebhooks(ServerParts server)
{
    private List<(Webhook Webhook, AdmissionWebhook Rules)> _webhooks = [];
    private readonly List<AdmissionWebhook> _withoutService = [];

    public IReadOnlyList<Webhook> All => [.. _webhooks.Select(entry => entry.Webhook)];

    public bool IsEmpty => _webhooks.Count + _withoutService.Count == 0;

    /// <summary>By workload, a webhook that its new pods need, and whose Service the copy lacks.</summary>
    public ConcurrentDictionary<string, string> Unserved { get; } = new(StringComparer.Ordinal);

    /// <summary>A pod of the copy is ready at once. This says whether the real pod would be ready too.</summary>
    public Func<Pod, bool> HasStarted { get; set; } = _ => true;

    /// <summary>A webhook with a URL, or with a Service that selects no pods, is assumed to work.</summary>
    public async Task LoadAsync(CopyStore store, CancellationToken cancellationToken)
    {
        var mutating = await store.ListAsync<MutatingWebhookConfiguration>(cancellationToken);
        var validating = await store.ListAsync<ValidatingWebhookConfiguration>(cancellationToken);
        var services = (await store.ListAsync<Service>(cancellationToken)).ToDictionary(service => service.Key, StringComparer.Ordinal);
        IAdmissionWebhook[] all = [.. mutating.SelectMany(c => c.Webhooks ?? []), .. validating.SelectMany(c => c.Webhooks ?? [])];

        var clients = server.Services.GetRequiredService<WebhookClients>();
        List<(Webhook, AdmissionWebhook)> loaded = [];
        foreach (var settings in all.Where(settings => settings.FailurePolicy != "Ignore"))
        {
            if (settings.ClientConfig?.Service is not { } target) continue;
            var rules = new AdmissionWebhook(settings.Name, settings, clients, new ExpressionLimits(isStored: true));
            if (!services.TryGetValue($"{target.Namespace}/{target.Name}", out var service)) _withoutService.Add(rules);
            else if (service.Spec?.Selector is { Count: > 0 }) loaded.Add((new Webhook(settings.Name, service), rules));
        }

        _webhooks = loaded;
    }

    /// <summary>Adds the workload to the dependents of each webhook that sees this pod.</summary>
    public async ValueTask NoteMatchesAsync(RequestContext c, ApiObject pod, string workload, CancellationToken cancellationToken)
    {
        foreach (var (webhook, rules) in _webhooks)
        {
            if (await MatchesAsync(rules, c, pod, cancellationToken)) webhook.Dependents[workload] = true;
        }

        foreach (var rules in _withoutService)
        {
            if (await MatchesAsync(rules, c, pod, cancellationToken)) Unserved[workload] = rules.Name;
        }
    }

    /// <summary>Returns a webhook that sees this pod and has no ready pod.</summary>
    public async ValueTask<Webhook?> FindFailingAsync(RequestContext c, ApiObject pod, CancellationToken cancellationToken)
    {
        var inUse = _webhooks.Where(entry => !entry.Webhook.Dependents.IsEmpty).ToList();
        if (inUse.Count == 0) return null;

        var reader = server.Storage.Reader;
        var pods = await reader.FreshSnapshotAsync(reader.Resource("", "pods"), cancellationToken);
        foreach (var (webhook, rules) in inUse)
        {
            var backends = pods.Items.Range(webhook.Service.Namespace).Select(stored => stored.As<Pod>()).Where(webhook.IsServedBy);
            if (backends.Any(backend => backend is { IsReady: true, IsActive: true } && HasStarted(backend))) continue;
            if (await MatchesAsync(rules, c, pod, cancellationToken)) return webhook;
        }

        return null;
    }

    private async ValueTask<bool> MatchesAsync(AdmissionWebhook rules, RequestContext c, ApiObject pod, CancellationToken cancellationToken)
    {
        var request = new AdmissionAttributes { Context = c, Operation = AdmissionOperation.Create, Object = pod };
        var space = await RequestNamespace.FindAsync(request, cancellationToken);
        var authorizer = server.Services.GetRequiredService<IAuthorizer>();
        var matcher = new WebhookMatcher(request, space, server.Storage.Served.Current, authorizer, cancellationToken);
        return await matcher.MatchAsync(rules) is not null;
    }
}
