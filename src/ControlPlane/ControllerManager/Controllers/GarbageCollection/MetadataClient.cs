using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.GarbageCollection;

/// <summary>
/// What the garbage collector does with objects of any kind. Every write names the uid and version of the object it was decided for.
/// </summary>
/// <param name="beforeRequest">Gets the API group of every request, and throws to prevent it.</param>
internal sealed class MetadataClient(KubeClient client, Action<string> beforeRequest)
{
    /// <summary>Null if there is no such object. Does not wait for a conversion webhook, which may hang.</summary>
    /// <exception cref="StatusException">The server refused, or does not serve the resource in this version: then the object may exist
    /// nevertheless.</exception>
    public async Task<PartialObject?> FindAsync(ResourceType resource, string ns, string name, CancellationToken cancellationToken)
    {
        if (name.Length == 0) return null; // an aggregated API server has listed an item without a name
        try
        {
            return await Objects(resource).GetUnconvertedAsync(ns, name, cancellationToken);
        }
        catch (StatusException e) when (IsGone(e))
        {
            return null;
        }
    }

    /// <summary>An object that is already gone is not a failure.</summary>
    public async Task DeleteAsync(PartialObject target, string propagation, CancellationToken cancellationToken)
    {
        var options = new DeleteOptions
        {
            PropagationPolicy = propagation,
            Preconditions = new Preconditions { Uid = target.Uid, ResourceVersion = target.ResourceVersion },
        };
        try
        {
            await Objects(target.Resource).DeleteAsync(target.Namespace, target.Name, options, cancellationToken);
        }
        catch (StatusException e) when (IsGone(e))
        {
            // Already gone.
        }
    }

    /// <exception cref="StatusException">The server refused, or a mutating webhook put the finalizer back.</exception>
    public async Task RemoveFinalizerAsync(PartialObject target, string finalizer, CancellationToken cancellationToken)
    {
        var patched = await PatchAsync(target,
            new JsonObject { ["finalizers"] = new JsonArray([.. target.Finalizers.Where(f => f != finalizer).Select(f => (JsonNode?)f)]) },
            cancellationToken);
        if (FinalizerWrites.ErrorIfKept(patched, finalizer) is { } error) throw error;
    }

    /// <summary>Removes all owner references but these.</summary>
    /// <exception cref="StatusException">The server refused, or a mutating webhook put a reference back.</exception>
    public async Task KeepOwnersAsync(PartialObject target, IReadOnlyList<OwnerReference> owners, CancellationToken cancellationToken)
    {
        var patched = await PatchAsync(target,
            new JsonObject { ["ownerReferences"] = new JsonArray([.. owners.Select(o => (JsonNode?)ApiJson.ToDocument(o))]) },
            cancellationToken);
        var removed = target.Owners.Select(o => o.Uid).Except(owners.Select(o => o.Uid)).ToHashSet();
        if (patched?.Owners.FirstOrDefault(o => removed.Contains(o.Uid)) is { } kept)
            throw ApiErrors.InternalError($"admission keeps the reference of {target.Kind} {target.Name} to its owner {kept.Name}");
    }

    /// <summary>A refusal is ignored, because a policy may allow only changes to finalizers.</summary>
    public async Task TryAnnotateAsync(PartialObject target, IEnumerable<string> keys, CancellationToken cancellationToken)
    {
        try
        {
            var annotations = new JsonObject(keys.Select(key => KeyValuePair.Create(key, (JsonNode?)"true")));
            await PatchAsync(target, new JsonObject { ["annotations"] = annotations }, cancellationToken);
        }
        catch (StatusException e) when (e.Code is 400 or 403 or 413 or 422)
        {
            // Only the next leader needs the annotations.
        }
    }

    /// <summary>A <see cref="PartialObject"/> has no annotations, so the object is requested again.</summary>
    public async Task<bool> HasAnyAnnotationAsync(PartialObject target, HashSet<string> keys, CancellationToken cancellationToken)
    {
        const string Accept = "application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1,application/json";
        beforeRequest(target.Resource.Group);
        var path = target.Resource.Path(target.Namespace, target.Name) + "?skipConversion=true";
        var response = (await client.Raw.SendAsync(HttpMethod.Get, path, default, null, Accept, cancellationToken)).EnsureSuccess();
        // A JsonDocument can take many times the memory of its text. Labels have the same depth, which does no harm.
        var reader = new Utf8JsonReader(response.Body, ApiJson.Reading);
        while (reader.Read())
        {
            if (reader is { TokenType: JsonTokenType.PropertyName, CurrentDepth: 3 } && keys.Contains(reader.GetString()!)) return true;
        }
        return false;
    }

    /// <summary>A 404 that names no object means that the server does not know the path.</summary>
    private static bool IsGone(StatusException e) => e.IsNotFound && e.Status.Details?.Name is { Length: > 0 };

    private ResourceClient<PartialObject> Objects(ResourceType resource)
    {
        beforeRequest(resource.Group);
        return client.Metadata(resource);
    }

    /// <summary>Null if the object is already gone.</summary>
    private async Task<PartialObject?> PatchAsync(PartialObject target, JsonObject metadata, CancellationToken cancellationToken)
    {
        (metadata["uid"], metadata["resourceVersion"]) = (target.Uid, target.ResourceVersion);
        try
        {
            return await Objects(target.Resource).PatchAsync(target.Namespace, target.Name, PatchKind.Merge,
                new JsonObject { ["metadata"] = metadata }, null, cancellationToken);
        }
        catch (StatusException e) when (IsGone(e))
        {
            return null;
        }
    }
}
