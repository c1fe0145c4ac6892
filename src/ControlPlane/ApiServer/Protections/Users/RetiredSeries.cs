using System.Collections.Concurrent;
using MiniKube.ControlPlane.ApiServer.Aggregation;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Storage;
using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.ControlPlane.ApiServer.Protections.Users;

/// <summary>Removes the metric series of resources that are no longer served.</summary>
internal sealed class RetiredSeries
{
    /// <summary>The last requests of a resource end after it has been removed, and their counts should still be collected.</summary>
    public static readonly TimeSpan Delay = TimeSpan.FromMinutes(5);

    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    private readonly ConcurrentQueue<Retired> _retired = new();
    private readonly ServedResources _served;
    private readonly AggregatedApis _aggregated;
    private readonly MetricRegistry _metrics;
    private readonly TimeProvider _time;

    public RetiredSeries(ServedResources served, AggregatedApis aggregated, MetricRegistry metrics, TimeProvider time)
    {
        (_served, _aggregated, _metrics, _time) = (served, aggregated, metrics, time);
        aggregated.OnRemoved = (api, name, subresource) =>
            _retired.Enqueue(new(api.Group, api.Version, name, null, time.GetTimestamp(), subresource));
        served.OnRemoved = r => _retired.Enqueue(new(r.Group, r.Type.Version, r.Resource, r.QualifiedResource, time.GetTimestamp()));
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(Interval, _time);
        while (await timer.WaitForNextTickAsync(cancellationToken))
            RemoveDue();
    }

    internal void RemoveDue()
    {
        HashSet<Labels> due = [];
        while (_retired.TryPeek(out Retired? next) && _time.GetElapsedTime(next.Timestamp) >= Delay && _retired.TryDequeue(out _))
            due.UnionWith(LabelsOf(next));
        if (due.Count == 0) return;
        _metrics.RemoveSeries(series =>
        {
            if (!series.TryGetValue("resource", out string? name)) return false;
            var resource = new Labels(name, series.GetValueOrDefault("group"), series.GetValueOrDefault("version"));
            return due.Contains(new Labels(name)) || due.Contains(resource)
                || due.Contains(resource with { Subresource = series.GetValueOrDefault("subresource") });
        });
    }

    private IEnumerable<Labels> LabelsOf(Retired retired)
    {
        var (group, version, name, qualified, _, subresource) = retired;
        ResourceMap current = _served.Current;
        if (current.Find(group, version, name) is not null || _aggregated.Find(group, version)?.Offers(name, subresource) == true)
            yield break;
        if (subresource.Length > 0)
        {
            yield return new(name, group, version, subresource);
            yield break;
        }
        yield return new(name, group, version);
        // Some series have no group or version. Encryptions are counted by the qualified name.
        if (!current.All.Any(r => r.Resource == name) && !_aggregated.Current.Any(api => api.Offers(name, "")))
            yield return new(name);
        if (qualified is not null && !current.All.Any(r => r.QualifiedResource == qualified))
            yield return new(qualified);
    }

    /// <summary>The label values of series to remove. Null matches any value.</summary>
    private readonly record struct Labels(string Resource, string? Group = null, string? Version = null, string? Subresource = null);

    /// <summary>Only the names are kept, because a descriptor holds its whole schema.</summary>
    /// <param name="QualifiedName">Null if the resource was not in the store.</param>
    private sealed record Retired(string Group, string Version, string Name, string? QualifiedName, long Timestamp,
        string Subresource = "");
}
