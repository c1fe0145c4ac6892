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

    private sealed record Known(long LastChange, SortedObjects OfFiles, IReadOnlyList<AdmissionWebhook> Webhooks);

    public Func<StaticManifests> Manifests { get; set; } = () => StaticManifests.None;

    /// <summary>Those from files, and then the stored ones, each in the order of the configurations' names. No stored webhook is called
    /// for the configurations themselves, so that a mistake can be repaired.</summary>
    public async ValueTask<IReadOnlyList<AdmissionWebhook>> FindAsync(AdmissionAttributes a, CancellationToken cancellationToken)
    {
        var all = await objects.SnapshotAsync(_resource.Value, cancellationToken);
        var ofFiles = Manifests().Of(resource);
        if (a.Resource is { Group: Group, IsCustom: false }) return WebhooksOf(ofFiles);
        if (_known is { } known && known.LastChange == all.LastChange && known.OfFiles == ofFiles) return known.Webhooks;
        AdmissionWebhook[] webhooks = [.. WebhooksOf(ofFiles), .. WebhooksOf(all.Items)];
        _known = new Known(all.LastChange, ofFiles, webhooks);
        return webhooks;
    }

    private AdmissionWebhook[] WebhooksOf(SortedObjects configurations) =>
        [.. configurations.Range().SelectMany(o => _prepared.GetValue(o, Prepare))];

    private AdmissionWebhook[] Prepare(StoredObject configuration)
    {
        var limits = new ExpressionLimits(isStored: true); // a pattern that several webhooks have is kept once
        return [.. (read(configuration) ?? []).Select(w => new AdmissionWebhook(configuration.Name, w, clients, limits))];
    }
}
