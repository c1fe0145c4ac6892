using System.Text.Json;
using MiniKube.ControlPlane.ControllerManager.Controllers.Monitoring;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.Namespaces;

/// <summary>Deletes the objects of all kinds in a namespace.</summary>
internal sealed class NamespaceContentDeleter(KubeClient client, IContentLimits limits)
{
    private readonly SharedDiscovery _discovery = new(client);

    public async Task<NamespaceContent> DeleteAsync(string ns, CancellationToken cancellationToken)
    {
        var found = await _discovery.ReadAsync(cancellationToken);
        var progress = new Progress();
        foreach (var stage in found.Preferred.Where(r => r.Namespaced && r.Can("list", "delete")).GroupBy(StageOf).OrderBy(s => s.Key))
        {
            foreach (var resource in stage) await DeleteAsync(resource, ns, progress, cancellationToken);
            if (progress.Remaining.Count > 0 || progress.Failures.Count > 0) break;
        }
        var stale = progress.Unserved.Count > 0 ? await CheckUnservedAsync(progress, cancellationToken) : [];
        return new NamespaceContent
        {
            Undiscovered = [.. found.Failed.Union(stale)],
            Failures = progress.Failures,
            Remaining = progress.Remaining,
            Finalizers = progress.Finalizers,
        };
    }

    /// <summary>Pods are deleted first, so that what they use exists until they have ended. Quotas are deleted last, because an object
    /// with a finalizer can still be updated to use more.</summary>
    private static int StageOf(ResourceType resource) => resource switch
    {
        { Group: "", Plural: "pods" } => 0,
        { Group: "", Plural: "resourcequotas" } => 2,
        _ => 1,
    };

    /// <summary>A resource that was not found may still have objects, unless discovery shows that it was removed. As in Kubernetes,
    /// one that does not allow lists is skipped.</summary>
    /// <returns>The group versions that could not be discovered.</returns>
    private async Task<IReadOnlyList<string>> CheckUnservedAsync(Progress progress, CancellationToken cancellationToken)
    {
        var found = await _discovery.ReadAsync(cancellationToken);
        foreach (var now in found.Preferred)
        {
            if (progress.Unserved.TryGetValue(now.GroupResource, out var list) && (list.Code == 404 || list.Version != now.Version))
                progress.Failures.Add($"{now.GroupResource}: version {list.Version} is not served");
        }
        return found.Failed;
    }

    private async Task DeleteAsync(ResourceType resource, string ns, Progress progress, CancellationToken cancellationToken)
    {
        if (progress.TimedOut.Contains(resource.ApiVersion)) return;
        var hasObjects = false;
        try
        {
            var objects = client.Metadata(resource);
            var listed = await ContentSummary.ReadAsync(objects, ns, limits, cancellationToken);
            hasObjects = listed.Count > 0;
            if (listed.NeedsDeletion)
            {
                await DeleteAllAsync(objects, ns, listed, cancellationToken);
                listed = await ContentSummary.ReadAsync(objects, ns, limits, cancellationToken);
            }
            if (listed.Count > 0) progress.Remaining[$"{resource.Plural}.{resource.Group}"] = listed.Count;
            listed.AddFinalizersTo(progress.Finalizers);
        }
        catch (StatusException e) when (e.Code is 404 or 405 && !hasObjects)
        {
            // The kind or its version was removed after discovery, or it cannot be listed.
            // For a deletion these codes prove nothing, because a webhook can refuse it with any code.
            progress.Unserved[resource.GroupResource] = (resource.Version, e.Code);
        }
        catch (Exception e) when (e is StatusException or HttpRequestException or JsonException or TooMuchMetadataException)
        {
            progress.Failures.Add($"{resource.GroupResource}: {LongText.Shorten(e.Message, 500)}");
            // Only the first list shows that the server hangs. A deletion can also wait for an admission webhook.
            if (e.InnerException is TimeoutException && !hasObjects) progress.TimedOut.Add(resource.ApiVersion);
        }
    }

    /// <summary>Deletes all objects in one request if the server supports it. Otherwise, deletes the listed names individually.</summary>
    private static async Task DeleteAllAsync(ResourceClient<PartialObject> objects, string ns, ContentSummary listed,
        CancellationToken cancellationToken)
    {
        var options = new DeleteOptions { PropagationPolicy = "Background" };
        if (objects.Type.Can("deletecollection"))
        {
            await objects.DeleteCollectionAsync(ns, null, options, cancellationToken);
            return;
        }

        foreach (var (name, uid) in listed.Names)
        {
            try
            {
                await objects.DeleteAsync(ns, name, options with { Preconditions = new Preconditions { Uid = uid } }, cancellationToken);
            }
            catch (StatusException e) when (e.IsNotFound)
            {
                // Already gone.
            }
        }
    }

    private sealed class Progress
    {
        public List<string> Failures { get; } = [];

        /// <summary>Group versions that are skipped for the rest of the pass, because each resource could take another timeout.</summary>
        public HashSet<string> TimedOut { get; } = new(StringComparer.Ordinal);

        /// <summary>The resources whose list request failed with 404 or 405, and the version that was requested.</summary>
        public Dictionary<GroupResource, (string Version, int Code)> Unserved { get; } = [];

        public Dictionary<string, int> Remaining { get; } = new(StringComparer.Ordinal);

        public Dictionary<string, int> Finalizers { get; } = new(StringComparer.Ordinal);
    }
}
