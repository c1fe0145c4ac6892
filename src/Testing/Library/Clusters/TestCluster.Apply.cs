using System.Text.Json.Nodes;
using MiniKube.Testing.Connecting;
using MiniKube.Testing.Objects;
using MiniKube.Testing.Protocol;
using MiniKube.Testing.Waiting;

namespace MiniKube.Testing;

public sealed partial class TestCluster
{
    /// <summary>Creates or updates objects, as <c>kubectl apply --server-side --force-conflicts</c> does. Namespaces and definitions are
    /// applied first, and webhook configurations last. Returns when definitions are served, and roles and webhooks are in effect.
    /// </summary>
    /// <param name="source">YAML or JSON text, or the path of a file or a folder. Of a folder, the <c>.yaml</c>, <c>.yml</c> and
    /// <c>.json</c> files are read, without subfolders and without the files of kustomize. A relative path is looked for in the current
    /// folder, then in the test's output folder and in those above it.</param>
    /// <param name="namespaceName">The namespace of objects that do not name one; <c>default</c> if null.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>The objects as the server has stored them, in the order in which they were applied.</returns>
    /// <exception cref="FileNotFoundException">The path does not exist, or the folder has no manifest.</exception>
    /// <exception cref="TestClusterException">A document is malformed, and nothing has been applied. Or an object is refused, and those
    /// before it have been applied.</exception>
    public async Task<IReadOnlyList<JsonNode>> ApplyAsync(string source, string? namespaceName = null,
        CancellationToken cancellationToken = default)
    {
        if (namespaceName == AllNamespaces) throw new ArgumentException("An object can only be in one namespace.", nameof(namespaceName));
        var files = await ManifestFiles.ReadAsync(source, cancellationToken).ConfigureAwait(false);
        var parsed = await Api.PostAsync<ItemList<ManifestObject>>("/testing/manifests", files, cancellationToken).ConfigureAwait(false);
        var manifests = parsed.Items.Select(item => Manifest.Of(item.Source, item.Object));
        var applied = await ApplyAllAsync(manifests, namespaceName, cancellationToken).ConfigureAwait(false);
        return applied.Count > 0 ? applied : throw new TestClusterException($"There are no objects to apply in \"{source}\".");
    }

    /// <summary>Applies the objects in the given order.</summary>
    internal async Task<IReadOnlyList<JsonNode>> ApplyAllAsync(IEnumerable<Manifest> manifests, string? namespaceName,
        CancellationToken cancellationToken)
    {
        List<JsonNode> applied = [];
        foreach (var manifest in manifests)
        {
            try
            {
                applied.Add(await ApplyObjectAsync(Json.Parse(manifest.Text), namespaceName, cancellationToken).ConfigureAwait(false));
                AddStepFor(applied[^1], (copy, token) => copy.ApplyObjectAsync(Json.Parse(manifest.Text), namespaceName, token));
            }
            catch (TestClusterException e) when (e.StatusCode is not null || e.Reason is not null)
            {
                throw manifest.Refused(e);
            }
        }

        return applied;
    }

    private async Task<JsonNode> ApplyObjectAsync(JsonNode manifest, string? namespaceName, CancellationToken cancellationToken)
    {
        await ProvideCertManagerAsync(manifest, cancellationToken).ConfigureAwait(false);
        var target = await Selection.OfManifestAsync(Api, manifest, namespaceName, cancellationToken).ConfigureAwait(false);
        return await StoreAsync(target, manifest, isNew: target.Name is null, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Creates or applies an object, and returns when others can depend on it.</summary>
    private async Task<JsonNode> StoreAsync(Selection target, JsonNode manifest, bool isNew, CancellationToken cancellationToken)
    {
        const string Query = "?fieldManager=mk-testing&fieldValidation=Strict";
        foreach (var redirect in _redirects) redirect.ApplyTo(manifest);
        // An object that was read from a cluster has them, and the server refuses them in an apply.
        (manifest["metadata"] as JsonObject)?.Remove("managedFields");
        var (method, path, mediaType) = isNew
            ? (HttpMethod.Post, target.CollectionPath + Query, "application/json")
            : (HttpMethod.Patch, $"{target.ObjectPath}{Query}&force=true", "application/apply-patch+yaml");
        var stored = await WriteAsync(method, path, manifest, mediaType, cancellationToken).ConfigureAwait(false);
        switch (target.Type.Group, target.Kind)
        {
            case ("apiextensions.k8s.io", "CustomResourceDefinition"):
                return await WaitUntilServedAsync(target, cancellationToken).ConfigureAwait(false);
            case ("", "Namespace") when stored.Text("status", "phase") == "Active" && _request.Runs("serviceaccount-controller"):
                // A pod is refused until its service account exists.
                await WaitForCreationAsync("serviceaccounts/default", stored.Text("metadata", "name"), null, cancellationToken)
                    .ConfigureAwait(false);
                return stored;
            default:
                return stored;
        }
    }

    private async Task<JsonNode> WaitUntilServedAsync(Selection definition, CancellationToken cancellationToken)
    {
        var (established, refused) = (Condition.Parse("Established"), Condition.Parse("NamesAccepted=False"));
        // A definition with a placeholder for its webhook's authority is established later, when the real one is injected.
        var wait = new Wait(definition, "to be established",
            found => found.Any(d => established.Holds(d) || refused.Holds(d) || established.In(d).Text("reason") == "InvalidCABundle"));
        var stored = (await WaitAsync(wait, null, cancellationToken).ConfigureAwait(false))[0];
        if (refused.Holds(stored))
            throw new TestClusterException($"its names are not accepted: {refused.In(stored).Text("message")}") { Reason = "Conflict" };
        await SyncAsync(cancellationToken).ConfigureAwait(false);
        return stored;
    }
}
