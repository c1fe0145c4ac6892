using System.Runtime.CompilerServices;
using MiniKube.ControlPlane.ApiServer.Admission.Policies;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Webhooks;
using MiniKube.Machinery.Api.Types.AdmissionRegistration;

namespace MiniKube.ControlPlane.ApiServer.Admission.Webhooks;

/// <summary>The webhooks of all configurations of one kind. They are prepared once for each change; a server without any does no more than
/// look at an empty snapshot.</summary>
internal sealed class WebhookConfigurations(
    IObjectReader objects, string resource, Func<StoredObject, IEnumerable<IAdmissionWebhook>?> read, WebhookClients clients)
{
    public const string Group = "admissionregistration.k8s.io";

    /// <summary>Webhooks of configurations that did not change keep their connections.</summary>
    private readonly ConditionalWeakTable<StoredObject, AdmissionWebhook[]> _prepared = new();

    private readonly Lazy<ResourceDescriptor> _resource = new(() => objects.Resource(Group, resource));
    private volatile Known? _known;

    private sealed record Known(long LastChange, IReadOnlyList<AdmissionWebhook> Webhooks);

    /// <summary>In the order of the configurations' names. No webhook is called for the configurations themselves, so that a mistake can be
    /// repaired.</summary>
    public async ValueTask<IReadOnlyList<AdmissionWebhook>> FindAsync(AdmissionAttributes a, CancellationToken cancellationToken)
    {
        var all = await objects.SnapshotAsync(_resource.Value, cancellationToken);
        if (a.Resource is { Group: Group, IsCustom: false }) return [];
        if (_known is { } known && known.LastChange == all.LastChange) return known.Webhooks;
        AdmissionWebhook[] webhooks = [.. all.Items.Range().SelectMany(o => _prepared.GetValue(o, Prepare))];
        _known = new Known(all.LastChange, webhooks);
        return webhooks;
    }

    private AdmissionWebhook[] Prepare(StoredObject configuration)
    {
        var limits = new ExpressionLimits(isStored: true); // a pattern that several webhooks have is kept once
        return [.. (read(configuration) ?? []).Select(w => new AdmissionWebhook(configuration.Name, w, clients, limits))];
    }
}
