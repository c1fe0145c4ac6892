using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Autoscaling;
using MiniKube.Machinery.Client.Discovery;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.PodAutoscaling;

/// <summary>Reads and changes the number of replicas of any resource that has a <c>scale</c>. Custom resources are found through
/// discovery.</summary>
public sealed class ScaleClient(KubeClient client, TimeProvider time)
{
    private const int MaxScaleBytes = 256 * 1024;
    private const int MaxAttempts = 5;

    private static readonly TimeSpan DiscoveryLasts = TimeSpan.FromMinutes(1);
    private readonly RawClient _raw = client.Raw.WithShortValues(MaxScaleBytes);
    private volatile Discovered? _discovered;

    private sealed record Discovered(DiscoveredResources Resources, DateTimeOffset Until);

    /// <exception cref="StatusException">There is no such object, or it has no valid scale.</exception>
    public async Task<Scale> GetAsync(string ns, ScaleTargetReference target, CancellationToken cancellationToken)
    {
        var path = await PathAsync(ns, target, cancellationToken);
        var scale = ApiJson.Deserialize<Scale>((await _raw.SendAsync(HttpMethod.Get, path, default, null, null, cancellationToken))
            .EnsureSuccess().Body);
        return scale.Spec?.Replicas < 0
            ? throw ApiErrors.BadRequest($"{target.Kind} \"{target.Name}\" has a negative number of replicas")
            : scale;
    }

    /// <summary>After a conflict, it reads the scale and tries again.</summary>
    /// <exception cref="StatusException">The object keeps changing, or cannot be changed.</exception>
    public async Task UpdateAsync(string ns, ScaleTargetReference target, Scale scale, int replicas, CancellationToken cancellationToken)
    {
        var path = await PathAsync(ns, target, cancellationToken);
        for (var attempt = 1; ; attempt++)
        {
            var body = ApiJson.Serialize(scale with { Spec = (scale.Spec ?? new ScaleSpec()) with { Replicas = replicas } });
            try
            {
                (await _raw.SendAsync(HttpMethod.Put, path, body, "application/json", null, cancellationToken)).EnsureSuccess();
                return;
            }
            catch (StatusException e) when (e.IsConflict && attempt < MaxAttempts)
            {
                scale = await GetAsync(ns, target, cancellationToken);
            }
        }
    }

    /// <summary>Asks discovery, because the server answers alike for a missing object and a missing subresource.</summary>
    internal async Task<bool> HasScaleAsync(ResourceType resource, CancellationToken cancellationToken)
    {
        var path = resource.Group.Length == 0 ? $"/api/{resource.Version}" : $"/apis/{resource.ApiVersion}";
        var answer = (await client.Raw.SendAsync(HttpMethod.Get, path, default, null, null, cancellationToken)).EnsureSuccess();
        var resources = JsonNode.Parse(answer.Body)?["resources"] as JsonArray ?? [];
        return resources.Any(r => (string?)r?["name"] == $"{resource.Plural}/scale");
    }

    /// <summary>The resource in the form of custom metrics: <c>ingresses.networking.k8s.io</c>.</summary>
    public async Task<string> ResourceOfAsync(ScaleTargetReference target, CancellationToken cancellationToken) =>
        (await FindAsync(target, cancellationToken)).GroupResource.ToString();

    /// <summary>Whoever may create an autoscaler must not scale objects outside its namespace with the rights of the controller.</summary>
    private async Task<string> PathAsync(string ns, ScaleTargetReference target, CancellationToken cancellationToken)
    {
        var resource = await FindAsync(target, cancellationToken);
        return resource.Namespaced
            ? resource.Path(ns, target.Name, "scale")
            : throw ApiErrors.NotFound(resource.GroupResource, target.Name);
    }

    private async Task<ResourceType> FindAsync(ScaleTargetReference target, CancellationToken cancellationToken)
    {
        var group = target.ApiVersion?.Split('/') is [var name, _] ? name : "";
        return await ResourceTypeOfAsync(target, cancellationToken)
            ?? throw ApiErrors.BadRequest($"no matches for kind \"{target.Kind}\" in group \"{group}\"");
    }

    /// <returns>Null if the server does not serve the kind.</returns>
    internal async Task<ResourceType?> ResourceTypeOfAsync(ScaleTargetReference target, CancellationToken cancellationToken)
    {
        var version = string.IsNullOrEmpty(target.ApiVersion) ? "v1" : target.ApiVersion;
        if (BuiltInResources.ForKind(version, target.Kind) is { } known) return known;
        if (_discovered is not { } last || last.Until <= time.GetSteadyNow())
            _discovered = last = new Discovered(await new ApiDiscovery(client).ReadAsync(cancellationToken),
                time.GetSteadyNow() + DiscoveryLasts);
        // As upstream, ignore the version of the reference: an old one may not have the subresource.
        return last.Resources.PreferredForKind(version, target.Kind);
    }
}
