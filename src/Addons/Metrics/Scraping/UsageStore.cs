using System.Collections.Concurrent;
using MiniKube.Machinery.Api.Records;

namespace MiniKube.Addons.Metrics.Scraping;

/// <summary>The metrics of a node or pod, encoded once per scrape and shared by all responses.</summary>
internal sealed record EncodedMetrics(string Namespace, string Name, byte[] Json);

/// <summary>The last sample of each node, and the usage since the previous one. Thread-safe, with one writer per node.</summary>
internal sealed class UsageStore(TimeProvider time) : IDisposable
{
    private static readonly TimeSpan UseLasts = TimeSpan.FromMinutes(5);

    private readonly ConcurrentDictionary<string, Entry> _nodes = new(StringComparer.Ordinal);
    private readonly SemaphoreSlim _wanted = new(0, 1);
    private long _lastUse = long.MinValue;

    /// <summary>Whether somebody has asked for metrics in the last minutes.</summary>
    public bool IsInUse => Interlocked.Read(ref _lastUse) is var last && last != long.MinValue && time.GetElapsedTime(last) < UseLasts;

    /// <summary>Whether there is anything to answer with.</summary>
    public bool HasUsage => _nodes.Values.Any(n => n.Pods is not null);

    public void Add(string node, NodeSample sample)
    {
        var usage = _nodes.TryGetValue(node, out var last) ? new Usage(last.Sample, sample) : null;
        _nodes[node] = new Entry(sample,
            usage?.OfNode(node) is { } metrics ? new EncodedMetrics("", node, ApiJson.Serialize(metrics)) : null,
            usage?.OfPods().Select(p => new EncodedMetrics(p.Metadata!.Namespace!, p.Metadata.Name!, ApiJson.Serialize(p))).ToArray());
    }

    /// <summary>The node has not answered: nothing is known about its use now.</summary>
    public void Miss(string node)
    {
        if (_nodes.TryGetValue(node, out var last)) _nodes[node] = new Entry(last.Sample, null, null);
    }

    public void KeepOnly(IReadOnlySet<string> nodes)
    {
        foreach (var gone in _nodes.Keys.Where(n => !nodes.Contains(n))) _nodes.TryRemove(gone, out _);
    }

    /// <summary>Unordered, and not read until it is enumerated.</summary>
    public IEnumerable<EncodedMetrics> Nodes()
    {
        NoteUse();
        return _nodes.Select(n => n.Value.Node).OfType<EncodedMetrics>();
    }

    /// <inheritdoc cref="Nodes"/>
    /// <param name="ns">Null for all namespaces.</param>
    public IEnumerable<EncodedMetrics> Pods(string? ns)
    {
        NoteUse();
        return _nodes.SelectMany(n => n.Value.Pods ?? []).Where(p => ns is null || p.Namespace == ns);
    }

    /// <summary>Waits until metrics are used after a time in which nobody did, or until the time has passed.</summary>
    public Task WaitForUseAsync(TimeSpan longest, CancellationToken cancellationToken) => _wanted.WaitAsync(longest, cancellationToken);

    public void Dispose() => _wanted.Dispose();

    private void NoteUse()
    {
        var wasInUse = IsInUse;
        Interlocked.Exchange(ref _lastUse, time.GetTimestamp());
        if (wasInUse) return;
        try
        {
            _wanted.Release();
        }
        catch (SemaphoreFullException)
        {
            // The loop has not noticed the last use yet.
        }
    }

    private sealed record Entry(NodeSample Sample, EncodedMetrics? Node, EncodedMetrics[]? Pods);
}
