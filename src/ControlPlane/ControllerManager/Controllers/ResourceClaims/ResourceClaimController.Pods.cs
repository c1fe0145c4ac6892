using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Devices;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Controllers.Ownership;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.ResourceClaims;

internal sealed partial class ResourceClaimController
{
    private const int MaxCollisions = 3;

    /// <summary>Creates the pod's missing claims, names them in its status, and reserves its claims if it is already bound.</summary>
    private async Task SyncPodAsync(string key, CancellationToken cancellationToken)
    {
        if (_pods.Get(key) is not { IsActive: true } pod) return;
        List<JsonNode> statuses = [];
        foreach (var entry in WithoutClaim(pod))
        {
            var claim = await FindGeneratedAsync(pod, entry, cancellationToken) ?? await GenerateAsync(pod, entry, cancellationToken);
            if (claim is not null && claim.Name != NameOf(pod, entry))
                statuses.Add(new JsonObject { ["name"] = entry.Name, ["resourceClaimName"] = claim.Name });
        }

        if (statuses.Count > 0)
        {
            var patch = new JsonObject
            {
                ["metadata"] = new JsonObject { ["uid"] = pod.Uid },
                ["status"] = new JsonObject { ["resourceClaimStatuses"] = new JsonArray([.. statuses]) },
            };
            await Client.Resource<Pod>().PatchAsync(pod.Namespace, pod.Name, PatchKind.StrategicMerge, patch, "status", cancellationToken);
        }

        await ForEachAsync(ToReserve(pod), claim => Claims.UpdateStatusAsync(
            claim with { Status = claim.Status! with { ReservedFor = [.. claim.Status.ReservedFor ?? [], DeviceClaims.Consumer(pod)] } },
            cancellationToken));
    }

    private static string? NameOf(Pod pod, PodResourceClaim entry) => DeviceClaims.TryGetName(pod, entry, out var name) ? name : null;

    private ResourceClaim? CachedClaim(Pod pod, PodResourceClaim entry) =>
        NameOf(pod, entry) is { } name && _claims.Get(pod.Namespace, name) is { } claim
        && (entry.ResourceClaimTemplateName is null || DeviceClaims.IsOwnedBy(claim, pod)) ? claim : null;

    /// <summary>The entries with a template whose claim is missing from the pod's status, or from the cache.</summary>
    private IEnumerable<PodResourceClaim> WithoutClaim(Pod pod) => (pod.Spec?.ResourceClaims ?? [])
        .Where(entry => entry.ResourceClaimTemplateName is not null)
        .Where(entry => !DeviceClaims.TryGetName(pod, entry, out var name) || (name is not null && CachedClaim(pod, entry) is null));

    private IEnumerable<ResourceClaim> ToReserve(Pod pod) => (pod.Spec?.ResourceClaims ?? [])
        .Select(entry => CachedClaim(pod, entry)).OfType<ResourceClaim>()
        .Where(claim => ResourceClaimPlan.NeedsReservation(claim, pod)).DistinctBy(claim => claim.Name);

    private async Task<ResourceClaim?> FindGeneratedAsync(Pod pod, PodResourceClaim entry, CancellationToken cancellationToken) =>
        NameOf(pod, entry) is { } name && await Claims.FindAsync(pod.Namespace, name, cancellationToken) is { } named
        && DeviceClaims.IsOwnedBy(named, pod)
            ? named
            : _claims.OwnedBy(pod).FirstOrDefault(claim => ResourceClaimPlan.IsGeneratedFor(claim, pod, entry.Name));

    /// <returns>Null if the template does not exist. Its creation enqueues the pod again.</returns>
    private async Task<ResourceClaim?> GenerateAsync(Pod pod, PodResourceClaim entry, CancellationToken cancellationToken)
    {
        var name = entry.ResourceClaimTemplateName!;
        if (_templates.Get(pod.Namespace, name) is not { } template)
        {
            Warn(pod, entry, $"resource claim template \"{name}\": resourceclaimtemplate.resource.k8s.io \"{name}\" not found");
            return null;
        }

        for (var collisions = 0; ; collisions++)
        {
            var wanted = ResourceClaimPlan.FromTemplate(pod, entry.Name, template, collisions);
            try
            {
                var created = await Claims.CreateAsync(wanted, cancellationToken);
                _metrics.Created(wanted, "success");
                return created;
            }
            catch (StatusException e) when (!e.IsNamespaceTerminating)
            {
                // An earlier attempt may have succeeded. A quota that it has used up refuses before the name is checked.
                var existing = await Claims.FindAsync(pod.Namespace, wanted.Name, cancellationToken);
                if (existing is not null && ResourceClaimPlan.IsGeneratedFor(existing, pod, entry.Name)) return existing;
                if (existing is not null && collisions < MaxCollisions) continue;
                _metrics.Created(wanted, "failure");
                Warn(pod, entry, $"create ResourceClaim {wanted.Name}: {e.Message}");
                throw;
            }
        }
    }

    private void Warn(Pod pod, PodResourceClaim entry, string problem) =>
        Events.Event(pod, "Warning", "FailedResourceClaimCreation", $"PodResourceClaim {entry.Name}: {problem}");
}
