using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.ControllerManager.Controllers.Monitoring;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.GarbageCollection;

/// <summary>Lists an owner's dependents before they are orphaned, because the graph may be out of date. Waiting for the watches to catch
/// up would be too slow: an idle watch reports its progress once a minute. Safe for concurrent use.</summary>
internal sealed class StoredDependents(KubeClient client, ResourceMonitors monitors, OwnershipGraph graph, TimeProvider time, ILogger log)
{
    /// <summary>How long after its deletion an owner waits for a resource that cannot be listed.</summary>
    private static readonly TimeSpan LongestWait = TimeSpan.FromMinutes(1);
    private static readonly ListOptions FirstPage = new() { Limit = 500, SkipConversion = true };

    /// <summary>Results by owner UID. A search takes one request per resource, so the waiting owners of a namespace share it.</summary>
    private readonly ConcurrentDictionary<string, List<PartialObject>> _found = new(StringComparer.Ordinal);

    /// <summary>The dependents in the store at some time after the owner's deletion. Aggregated API servers are not asked.</summary>
    public async Task<IReadOnlyList<PartialObject>> OfAsync(PartialObject owner, CancellationToken cancellationToken)
    {
        if (_found.TryRemove(owner.Uid, out var earlier)) return earlier;
        var waiting = graph.WaitingForOrphaning();
        foreach (var uid in _found.Keys.Except(waiting.Select(o => o.Uid))) _found.TryRemove(uid, out _);
        var isOverdue = IsOverdue(owner);
        var dependents = waiting.Where(o => o.Namespace == owner.Namespace && IsOverdue(o) == isOverdue).Append(owner)
            .DistinctBy(o => o.Uid).ToDictionary(o => o.Uid, _ => new List<PartialObject>());
        foreach (var resource in monitors.Stored.Where(r => r.Namespaced || owner.Namespace.Length == 0))
        {
            try
            {
                await SearchAsync(resource, owner.Namespace, dependents, cancellationToken);
            }
            catch (Exception e) when (e is StatusException { Code: 403 or 404 or 405 }
                || (isOverdue && e is StatusException or HttpRequestException))
            {
                log.DependentsNotListed(resource.GroupResource.ToString(), e.Message);
            }
        }
        foreach (var (uid, found) in dependents.Where(d => d.Key != owner.Uid)) _found[uid] = found;
        return dependents[owner.Uid];
    }

    private bool IsOverdue(PartialObject owner) => time.GetUtcNow() - owner.Metadata.DeletionTimestamp?.Value > LongestWait;

    private async Task SearchAsync(ResourceType resource, string ns, Dictionary<string, List<PartialObject>> dependents,
        CancellationToken cancellationToken)
    {
        string? next = null;
        do
        {
            var page = await client.Metadata(resource).ListAsync(ns, FirstPage with { Continue = next }, cancellationToken);
            foreach (var item in page.Items)
            {
                foreach (var reference in item.Owners) dependents.GetValueOrDefault(reference.Uid)?.Add(item);
            }
            next = page.Continue;
        }
        while (next is not null);
    }
}
