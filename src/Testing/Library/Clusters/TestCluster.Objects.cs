using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Testing.Connecting;
using MiniKube.Testing.Objects;

namespace MiniKube.Testing;

public sealed partial class TestCluster
{
    /// <summary>Stands for all namespaces in <see cref="ListAsync"/> and <see cref="WaitForListAsync"/>.</summary>
    public const string AllNamespaces = Selection.AllNamespaces;

    /// <summary>Returns an object.</summary>
    /// <param name="name">The type and the name, as for kubectl: <c>deployment/web</c>, <c>deploy/web</c> or, to choose a version,
    /// <c>widgets.v2.example.com/a</c>.</param>
    /// <param name="namespaceName">The namespace; <c>default</c> if null.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="TestClusterException">There is no such type or object, or the request is refused.</exception>
    public async Task<JsonNode> GetAsync(string name, string? namespaceName = null, CancellationToken cancellationToken = default)
    {
        var target = await Selection.OfObjectAsync(Api, name, namespaceName, cancellationToken).ConfigureAwait(false);
        return await Api.SendAsync(HttpMethod.Get, target.ObjectPath, null, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Returns an object, or null if it does not exist.</summary>
    /// <inheritdoc cref="GetAsync" path="/param"/>
    /// <exception cref="TestClusterException">There is no such type.</exception>
    public async Task<JsonNode?> FindAsync(string name, string? namespaceName = null, CancellationToken cancellationToken = default)
    {
        try
        {
            return await GetAsync(name, namespaceName, cancellationToken).ConfigureAwait(false);
        }
        catch (TestClusterException e) when (e.StatusCode == HttpStatusCode.NotFound)
        {
            return null;
        }
    }

    /// <summary>Returns the objects of a type, ordered by namespace and name.</summary>
    /// <param name="type">The type, as for kubectl: <c>pods</c>, <c>po</c> or <c>widgets.example.com</c>.</param>
    /// <param name="namespaceName">The namespace, or <see cref="AllNamespaces"/>; <c>default</c> if null.</param>
    /// <param name="labelSelector">Selects objects by their labels: <c>app=web,tier!=cache</c>.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="TestClusterException">There is no such type, or the selector is not valid.</exception>
    public async Task<IReadOnlyList<JsonNode>> ListAsync(string type, string? namespaceName = null, string? labelSelector = null,
        CancellationToken cancellationToken = default)
    {
        var selection = await Selection.OfTypeAsync(Api, type, namespaceName, labelSelector, cancellationToken).ConfigureAwait(false);
        return selection.ItemsOf(await Api.SendAsync(HttpMethod.Get, selection.ListPath, null, cancellationToken).ConfigureAwait(false));
    }

    /// <summary>Changes an object, and returns the result.</summary>
    /// <param name="name">The type and the name, as for kubectl: <c>deployment/web</c>.</param>
    /// <param name="patch">JSON. An object is a merge patch (RFC 7386), and an array is a JSON patch (RFC 6902).</param>
    /// <param name="namespaceName">The namespace; <c>default</c> if null.</param>
    /// <param name="subresource">The subresource to change, such as <c>status</c>.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="TestClusterException">There is no such type or object, or the change is refused.</exception>
    public async Task<JsonNode> PatchAsync(string name, string patch, string? namespaceName = null, string? subresource = null,
        CancellationToken cancellationToken = default)
    {
        var body = ParsePatch(patch);
        var target = await Selection.OfObjectAsync(Api, name, namespaceName, cancellationToken).ConfigureAwait(false);
        var path = $"{target.ObjectPath}{(subresource is null ? "" : $"/{Selection.Escape(subresource)}")}?fieldValidation=Strict";
        var mediaType = body is JsonArray ? "application/json-patch+json" : "application/merge-patch+json";
        var patched = await WriteAsync(HttpMethod.Patch, path, body, mediaType, cancellationToken).ConfigureAwait(false);
        _steps.Enqueue((copy, token) => copy.PatchAsync(name, patch, namespaceName, subresource, token));
        return patched;
    }

    /// <summary>Deletes an object, and its dependents in the background. An object with finalizers or a grace period stays for a while:
    /// <see cref="WaitForDeletionAsync"/> waits until it is gone.</summary>
    /// <inheritdoc cref="GetAsync"/>
    public async Task DeleteAsync(string name, string? namespaceName = null, CancellationToken cancellationToken = default)
    {
        var target = await Selection.OfObjectAsync(Api, name, namespaceName, cancellationToken).ConfigureAwait(false);
        var options = new JsonObject { ["propagationPolicy"] = "Background" };
        await WriteAsync(HttpMethod.Delete, target.ObjectPath, options, "application/json", cancellationToken).ConfigureAwait(false);
        _steps.Enqueue((copy, token) => copy.DeleteAsync(name, namespaceName, token));
    }

    private static JsonNode ParsePatch(string patch)
    {
        ArgumentNullException.ThrowIfNull(patch);
        try
        {
            return Json.Parse(patch);
        }
        catch (JsonException e)
        {
            throw new ArgumentException($"The patch is not JSON: {e.Message}", nameof(patch), e);
        }
    }

    /// <summary>Returns when the write is in effect. The server reads roles, webhooks and definitions from caches.</summary>
    private async Task<JsonNode> WriteAsync(HttpMethod method, string path, JsonNode body, string mediaType,
        CancellationToken cancellationToken)
    {
        var written = await Api.SendAsync(method, path, body, mediaType, cancellationToken).ConfigureAwait(false);
        await SyncAsync(cancellationToken).ConfigureAwait(false);
        return written;
    }

    private Task<JsonNode> SyncAsync(CancellationToken cancellationToken) =>
        Api.SendAsync(HttpMethod.Post, "/testing/sync", null, cancellationToken);
}
