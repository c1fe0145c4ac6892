using System.Collections.Concurrent;
using System.Text.Json;
using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.ControllerManager.Controllers.GarbageCollection;
using MiniKube.ControlPlane.ControllerManager.Controllers.Monitoring;
using MiniKube.ControlPlane.ControllerManager.Protections.Monitoring;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Client.WorkQueues;
using MiniKube.Machinery.Client.WorkQueues.Orders;
using MiniKube.Machinery.Limits;

namespace MiniKube.ControlPlane.ControllerManager.Protections.GarbageCollection;

/// <summary>What the lists showed for one owner at some time after its deletion.</summary>
/// <param name="Stored">The dependents in the store.</param>
/// <param name="Unreported">Aggregated groups with dependents that are not in the graph yet. Only monitors keep such objects, because
/// their memory is limited.</param>
/// <param name="Unlisted">The groups that could not be searched.</param>
/// <param name="Started">When the search started.</param>
internal sealed record SearchResult(List<PartialObject> Stored, HashSet<string> Unreported, HashSet<string> Unlisted,
    DateTimeOffset Started)
{
    /// <summary>Whether an unlisted group has been failing for less than <see cref="DependentSearch.LongestWaitForGroup"/>.</summary>
    public bool HasNewOutage { get; init; }

    /// <summary>Dependents are orphaned in the order of their uids. The next turn starts with this one.</summary>
    public string NextUid { get; set; } = "";
}

/// <summary>Lists an owner's dependents before they are orphaned, because the graph may be out of date. Waiting for the watches to catch
/// up would be too slow: an idle watch reports its progress once a minute. A search takes one request per resource, so the waiting owners
/// of a namespace share it. Safe for concurrent use.</summary>
/// <param name="finished">There is a result for the owner with this uid.</param>
internal sealed class DependentSearch(KubeClient client, ResourceMonitors monitors, AggregatedGroups aggregated, OwnershipGraph graph,
    Action<string> finished, TimeProvider time, ILogger log)
{
    public static readonly Limit WaitForGroup = new("orphaning-wait-for-group", 60, "seconds")
    {
        IsForTenants = true,
        Rule = "How long an API group that cannot be listed delays orphaning deletions, counted from its first failure or the start of the "
            + "leader. They wait without a limit if the owner belongs to that aggregated group or is known to have dependents there.",
        InKubernetes = "Orphaning does not wait. Dependents that the garbage collector has not seen yet are deleted.",
    };

    /// <summary>How long an owner waits for a group that cannot be listed and is not known to have dependents of it.</summary>
    public static readonly TimeSpan LongestWaitForGroup = TimeSpan.FromSeconds(WaitForGroup.Max);

    private static readonly Limit ListTime = new("orphaning-list-time", 15, "seconds")
    {
        IsForTenants = true,
        Amount = "15 seconds for a resource, and a minute for a group",
        Rule = "The time that an aggregated API server has to list its objects before an orphaning deletion. After it, the group counts as "
            + "one that cannot be listed.",
        InKubernetes = "Nothing is listed before an orphaning deletion.",
    };

    private static readonly TimeSpan TimeoutOfAggregatedResource = TimeSpan.FromSeconds(ListTime.Max);

    /// <summary>The maximum time for listing all resources of a group. Orphaning deletions wait for these lists.</summary>
    private static readonly TimeSpan TimeoutOfAggregatedGroup = TimeSpan.FromMinutes(1);
    private static readonly ListOptions FirstPage = new() { Limit = 500, SkipConversion = true };
    private readonly ConcurrentDictionary<string, SearchResult> _results = new(StringComparer.Ordinal);

    /// <summary>The owners in an aggregated group share one worker, because its server can report any number of namespaces.</summary>
    private readonly WorkQueue<SearchScope> _queue =
        new(new KeysInTurns<SearchScope>(s => s.Group is null ? s.Namespace : $"/{s.Group}", time), time);

    public Task RunAsync(CancellationToken cancellationToken) =>
        ReconcileLoop.RunAsync(_queue, ReconcileLoop.OnePerGroup, SearchAsync, log, cancellationToken);

    public SearchResult? ResultFor(string uid) => _results.GetValueOrDefault(uid);

    public void Forget(string uid) => _results.TryRemove(uid, out _);

    /// <param name="owner">Must be waiting for orphaning.</param>
    public void Request(GraphNode owner, TimeSpan delay) => _queue.AddAfter(owner.OrphaningScope!, delay);

    private async Task SearchAsync(SearchScope scope, CancellationToken cancellationToken)
    {
        HashSet<string> unlisted = [];
        var results = graph.WaitingForOrphaning(scope).Where(uid => !_results.ContainsKey(uid))
            .ToDictionary(uid => uid, _ => new SearchResult([], [], unlisted, time.GetUtcNow()));
        if (results.Count == 0) return;
        await monitors.Discovered.WaitAsync(cancellationToken);
        var outages = monitors.Undescribed.ToList();
        foreach (var group in monitors.Monitored.Where(r => r.Namespaced || scope.Namespace.Length == 0).GroupBy(r => r.Group))
        {
            foreach (var outage in await SearchGroupAsync(group, scope.Namespace, results, cancellationToken))
                outages.Add((group.Key, outage));
        }
        unlisted.UnionWith(outages.Select(o => o.Group));
        foreach (var (uid, result) in results)
        {
            _results[uid] = result with { HasNewOutage = outages.Any(o => o.Outage < LongestWaitForGroup) };
            // Check after storing the result, because the owner can stop waiting at any time.
            if (graph.Find(uid)?.OrphaningScope == scope) finished(uid);
            else Forget(uid);
        }
    }

    /// <summary>Returns how long the resources that could not be listed have been failing.</summary>
    private async Task<List<TimeSpan>> SearchGroupAsync(IGrouping<string, ResourceType> group, string ns,
        Dictionary<string, SearchResult> results, CancellationToken cancellationToken)
    {
        var isAggregated = aggregated.LimitsOf(group.Key) is not null;
        using var late = new CancellationTokenSource(isAggregated ? TimeoutOfAggregatedGroup : Timeout.InfiniteTimeSpan, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken);
        List<TimeSpan> failed = [], refused = [];
        var isAnyListed = false;
        foreach (var resource in group)
        {
            var outage = isAggregated ? monitors.OutageOf(resource) : TimeSpan.Zero;
            // Each failure can take until the timeout. But owners do not wait for an old outage, so healthy resources are still listed.
            if (isAggregated && failed.Count > 0 && (outage >= LongestWaitForGroup || failed.Min() < LongestWaitForGroup)) continue;
            try
            {
                await ListAsync(resource, isAggregated, ns, results, either.Token);
                isAnyListed = true;
            }
            catch (Exception e) when (e is StatusException or HttpRequestException or JsonException
                || (e is OperationCanceledException && !cancellationToken.IsCancellationRequested))
            {
                var reason = e is OperationCanceledException ? ListTime.Refuse(e.Message) : e.Message;
                log.DependentsNotListed(resource.GroupResource.ToString(), reason);
                // After a 404, a stored resource may be served in another version. If it is gone, the next search does not ask for it.
                if (e is not StatusException { Code: (403 or 404 or 405) and var code } || (code == 404 && !isAggregated))
                    failed.Add(outage);
                else if (isAggregated && code != 405) refused.Add(outage);
            }
        }
        // An aggregated server that is starting may refuse everything.
        return isAnyListed ? failed : [.. failed, .. refused];
    }

    /// <summary>Examines each object when it arrives, so that the size of a list cannot make the search fail.</summary>
    private async Task ListAsync(ResourceType resource, bool isAggregated, string ns, Dictionary<string, SearchResult> results,
        CancellationToken cancellationToken)
    {
        using var late = new CancellationTokenSource(isAggregated ? TimeoutOfAggregatedResource : Timeout.InfiniteTimeSpan, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken);
        var objects = client.Metadata(resource).Discarding().Observing((item, _) =>
        {
            foreach (var owner in item?.Owners ?? [])
            {
                if (!results.TryGetValue(owner.Uid, out var result)) continue;
                if (!isAggregated) result.Stored.Add(item!);
                else if (!graph.IsDependent(item!, owner.Uid)) result.Unreported.Add(resource.Group);
            }
        });
        string? next = null;
        do next = (await objects.ListAsync(ns, FirstPage with { Continue = next }, either.Token)).Continue;
        while (next is not null);
    }
}
