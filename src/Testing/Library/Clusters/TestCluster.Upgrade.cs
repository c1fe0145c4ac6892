using System.Net;
using System.Text.Json.Nodes;
using MiniKube.Testing.Connecting;
using MiniKube.Testing.Objects;

namespace MiniKube.Testing;

/// <summary>Changes the manifests of one release into those of another, as <c>helm upgrade</c> does.</summary>
public sealed partial class TestCluster
{
    /// <summary>Creates the new objects, and patches the others with the difference between their two manifests.</summary>
    internal async Task UpgradeAsync(ReleaseObjects old, IEnumerable<Manifest> next, CancellationToken cancellationToken)
    {
        foreach (var manifest in next)
        {
            var earlier = old.Find(manifest);
            try
            {
                if (earlier is null || !await PatchAsync(earlier, manifest, old.Namespace, cancellationToken).ConfigureAwait(false))
                    await InstallAsync(manifest, old.Namespace, cancellationToken).ConfigureAwait(false);
            }
            catch (TestClusterException e) when (e.StatusCode < HttpStatusCode.InternalServerError)
            {
                throw new TestClusterException($"a new manifest was refused: {e.Message}", e);
            }
        }
    }

    /// <summary>Deletes objects of the old release, and does not wait until they are gone.</summary>
    internal async Task PruneAsync(IEnumerable<Manifest> manifests, string? namespaceName, CancellationToken cancellationToken)
    {
        foreach (var manifest in manifests)
        {
            await WriteIfFoundAsync(manifest, namespaceName, HttpMethod.Delete, new JsonObject { ["propagationPolicy"] = "Background" },
                cancellationToken).ConfigureAwait(false);
        }
    }

    /// <returns>False if the object is gone.</returns>
    private async Task<bool> PatchAsync(Manifest old, Manifest next, string? namespaceName, CancellationToken cancellationToken)
    {
        var (before, after) = (Json.Parse(old.Text).AsObject(), Json.Parse(next.Text).AsObject());
        await ProvideCertManagerAsync(after, cancellationToken).ConfigureAwait(false);
        var patch = ReleaseObjects.MergePatch(before, after);
        if (patch.Count == 0) return true;
        var target = await WriteIfFoundAsync(next, namespaceName, HttpMethod.Patch, patch, cancellationToken).ConfigureAwait(false);
        if (target?.Kind == "CustomResourceDefinition") await WaitUntilServedAsync(target, cancellationToken).ConfigureAwait(false);
        return target is not null;
    }

    private async Task<Selection?> WriteIfFoundAsync(Manifest manifest, string? namespaceName, HttpMethod method, JsonObject body,
        CancellationToken cancellationToken)
    {
        try
        {
            var target = await Selection.OfManifestAsync(Api, Json.Parse(manifest.Text), namespaceName, cancellationToken)
                .ConfigureAwait(false);
            var (query, mediaType) = method == HttpMethod.Patch
                ? ("?fieldManager=mk-testing&fieldValidation=Strict", "application/merge-patch+json")
                : ("", "application/json");
            await WriteAsync(method, target.ObjectPath + query, body, mediaType, cancellationToken).ConfigureAwait(false);
            return target;
        }
        catch (TestClusterException e) when (e.StatusCode is not null)
        {
            return e.StatusCode == HttpStatusCode.NotFound ? null : throw manifest.Refused(e);
        }
    }
}
