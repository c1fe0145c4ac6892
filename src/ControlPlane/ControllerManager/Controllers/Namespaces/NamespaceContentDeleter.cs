using System.Text.Json;
using MiniKube.ControlPlane.ControllerManager.Controllers.Monitoring;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Client.Discovery;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.Namespaces;

/// <summary>
/// Deletes the objects of all kinds in a namespace. Pods are deleted first, so that what they use exists until they have ended.
/// </summary>
internal sealed class NamespaceContentDeleter(KubeClient client)
{
    private const int MostFinalizers = 100;
    private const int LongestFinalizer = 317;

    /// <summary>Without a limit, the server refuses a list that conversion makes too large.</summary>
    private const int PageSize = 100_000;
    private readonly ApiDiscovery _discovery = new(client);

    public async Task<NamespaceContent> DeleteAsync(string ns, CancellationToken cancellationToken)
    {
        var found = await _discovery.ReadAsync(cancellationToken);
        var deletable = found.Preferred.Where(r => r.Namespaced && r.Can("list", "delete")).ToList();
        var progress = new Progress();
        var pods = deletable.Where(r => r is { Group: "", Plural: "pods" });
        foreach (var resource in pods) await DeleteAsync(resource, ns, progress, cancellationToken);
        if (progress.Remaining.Count == 0 && progress.Failures.Count == 0)
        {
            foreach (var resource in deletable.Where(r => r is not { Group: "", Plural: "pods" }))
                await DeleteAsync(resource, ns, progress, cancellationToken);
        }
        if (progress.Unserved.Count > 0) await CheckUnservedAsync(progress, cancellationToken);
        return new NamespaceContent
        {
            Undiscovered = found.Failed,
            Failures = progress.Failures,
            Remaining = progress.Remaining,
            Finalizers = progress.Finalizers,
        };
    }

    /// <summary>The objects of a resource that is now served in another version still exist. The next pass deletes them.</summary>
    private async Task CheckUnservedAsync(Progress progress, CancellationToken cancellationToken)
    {
        foreach (var now in (await _discovery.ReadAsync(cancellationToken)).Preferred)
        {
            if (progress.Unserved.TryGetValue(now.GroupResource, out var version) && version != now.Version)
                progress.Failures.Add($"{now.GroupResource}: version {version} is no longer served");
        }
    }

    private async Task DeleteAsync(ResourceType resource, string ns, Progress progress, CancellationToken cancellationToken)
    {
        if (progress.TimedOut.Contains(resource.ApiVersion)) return;
        IReadOnlyList<PartialObject> items = [];
        try
        {
            var objects = client.Metadata(resource);
            items = await ListAsync(objects, ns, cancellationToken);
            if (items.Count == 0) return;
            if (items.Any(i => !i.IsBeingDeleted)) await DeleteAllAsync(objects, ns, items, cancellationToken);
            items = await ListAsync(objects, ns, cancellationToken);
            if (items.Count == 0) return;
            progress.Remaining[$"{resource.Plural}.{resource.Group}"] = items.Count;
            foreach (var finalizer in items.SelectMany(i => i.Finalizers).Where(f => f.Length <= LongestFinalizer))
            {
                if (progress.Finalizers.TryGetValue(finalizer, out var count) || progress.Finalizers.Count < MostFinalizers)
                    progress.Finalizers[finalizer] = count + 1;
            }
        }
        catch (StatusException e) when (e.Code is 404 or 405 && items.Count == 0)
        {
            // The kind or its version was removed after discovery, or it cannot be listed.
            // For a deletion these codes prove nothing, because a webhook can refuse it with any code.
            progress.Unserved[resource.GroupResource] = resource.Version;
        }
        catch (Exception e) when (e is StatusException or HttpRequestException or JsonException or TooMuchMetadataException)
        {
            progress.Failures.Add($"{resource.GroupResource}: {LongText.Shorten(e.Message, 500)}");
            // Only the first list shows that the server hangs. A deletion can also wait for an admission webhook.
            if (e.InnerException is TimeoutException && items.Count == 0) progress.TimedOut.Add(resource.ApiVersion);
        }
    }

    /// <summary>Only the beginning of a very long list is read. The rest is deleted with it, or in a later round. An object that cannot be
    /// decoded still exists, so it is returned without metadata.</summary>
    private static async Task<IReadOnlyList<PartialObject>> ListAsync(ResourceClient<PartialObject> objects, string ns,
        CancellationToken cancellationToken)
    {
        var (budget, items) = (new MetadataBudget(), new List<PartialObject>());
        var measured = MetadataBudget.Measured(objects, (item, bytes) =>
        {
            budget.Take(bytes);
            items.Add(item ?? new PartialObject(objects.Type, new ObjectMeta()));
        });
        try
        {
            var page = await measured.ListAsync(ns, new ListOptions { Limit = PageSize }, cancellationToken);
            // An aggregated server may return an empty page even though it has objects.
            if (items.Count == 0 && page.Continue is not null) await measured.ListAsync(ns, null, cancellationToken);
            return items;
        }
        catch (TooMuchMetadataException) when (items.Count > 0)
        {
            return items;
        }
    }

    /// <summary>Deletes all objects in one request if the server can do that, or else one by one.</summary>
    private static async Task DeleteAllAsync(ResourceClient<PartialObject> objects, string ns, IReadOnlyList<PartialObject> items,
        CancellationToken cancellationToken)
    {
        if (objects.Type.Can("deletecollection"))
        {
            try
            {
                await objects.DeleteCollectionAsync(ns, null, new DeleteOptions { PropagationPolicy = "Background" }, cancellationToken);
            }
            catch (HttpRequestException e) when (e.HttpRequestError == HttpRequestError.ConfigurationLimitExceeded)
            {
                // The response is the list of all deleted objects, which is not needed.
            }

            return;
        }

        foreach (var item in items.Where(i => !i.IsBeingDeleted && i.Name.Length > 0))
        {
            try
            {
                await objects.DeleteAsync(ns, item.Name,
                    new DeleteOptions { PropagationPolicy = "Background", Preconditions = new Preconditions { Uid = item.Uid } },
                    cancellationToken);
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

        /// <summary>The resources whose list was not found, with the version that was requested.</summary>
        public Dictionary<GroupResource, string> Unserved { get; } = [];

        public Dictionary<string, int> Remaining { get; } = new(StringComparer.Ordinal);

        public Dictionary<string, int> Finalizers { get; } = new(StringComparer.Ordinal);
    }
}
