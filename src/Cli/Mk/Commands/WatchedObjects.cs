using System.Threading.Channels;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Discovery;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster.Observation;
using MiniKube.Machinery.Cluster.Simulated;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Cli.Mk.Commands;

/// <summary>The nodes, pods, Services and evictions that <c>mk watch</c> shows. Without an API server the last known state stays.</summary>
internal sealed class WatchedObjects
{
    private const int MaxNames = 6;
    private static readonly IEqualityComparer<Node> Same = ReferenceEqualityComparer.Instance;
    private readonly InformerFactory _informers;
    private readonly ILister<Node> _nodes;
    private readonly ILister<Pod> _pods;
    private readonly ILister<EndpointSlice> _slices;
    private readonly Channel<Change> _evictions =
        Channel.CreateBounded<Change>(new BoundedChannelOptions(MaxNames) { FullMode = BoundedChannelFullMode.DropOldest });

    public WatchedObjects(KubeClient client, TimeProvider time)
    {
        _informers = new InformerFactory(client, NullLoggerFactory.Instance, time);
        var pods = _informers.For<Pod>();
        (_nodes, _pods, _slices) = (_informers.For<Node>().Lister, pods.Lister, _informers.For<EndpointSlice>().Lister);
        pods.AddHandler(updated: (before, now) =>
        {
            if (EvictionOf(before) is null && EvictionOf(now) is { } why)
                _evictions.Writer.TryWrite(new Change(time.GetUtcNow(), ChangeKind.End, "", $"pod {now.Key} is evicted: {why}"));
        });
    }

    /// <summary>Whether many simulated nodes are counted instead of listed.</summary>
    public bool Summarizes { get; init; }

    public Task RunAsync(CancellationToken cancellationToken) => _informers.RunAsync(cancellationToken);

    /// <summary>Those since the last call.</summary>
    public IEnumerable<Change> Evictions()
    {
        while (_evictions.Reader.TryRead(out var eviction)) yield return eviction;
    }

    public string Text()
    {
        var services = _slices.List().GroupBy(s => $"{s.Namespace}/{s.Labels.GetValueOrDefault(WellKnownLabels.ServiceName)}")
            .Select(g => $"{g.Key} {g.SelectMany(s => s.Endpoints ?? []).Count(e => e.Conditions?.Ready != false)}");
        return NodeTable(_nodes.List(), _pods.List(), Summarizes)
            + $"\nReady endpoints of Services: {Some(services.Order(StringComparer.Ordinal))}\n";
    }

    /// <summary>In a summary, simulated nodes of the same status share a row, except for the first that are not ready.</summary>
    internal static string NodeTable(IReadOnlyCollection<Node> nodes, IEnumerable<Pod> all, bool summarizes)
    {
        var pods = all.Where(p => !p.IsTerminal).ToLookup(p => p.Spec?.NodeName ?? "", StringComparer.Ordinal);
        var simulated = nodes.Where(SimulatedNodes.IsSimulated).ToList();
        var named = simulated.Where(n => !n.IsReady).OrderBy(n => n.Name, StringComparer.Ordinal).Take(MaxNames);
        List<Node> counted = summarizes && simulated.Count > NodeSummary.MaxListed ? [.. simulated.Except(named, Same)] : [];
        var rows = nodes.Except(counted, Same).OrderBy(n => n.Name, StringComparer.Ordinal).Select(n => Row(n.Name, StatusOf(n)))
            .Concat(counted.GroupBy(StatusOf).OrderBy(g => g.Key, StringComparer.Ordinal).Select(g =>
                new[] { $"({g.Count()} more)", g.Key, Ready([.. g.SelectMany(n => pods[n.Name])]), "" }));
        return TextTable.Format(["NODE", "STATUS", "READY", "PODS"], pods.Contains("") ? rows.Append(Row("", "unscheduled")) : rows);

        string[] Row(string node, string status) =>
        [
            node, status, Ready([.. pods[node]]),
            Some(pods[node].Where(p => p.Namespace != "kube-system").Select(p => p.Name).Order(StringComparer.Ordinal)),
        ];

        static string StatusOf(Node node) => node.IsReady ? "Ready" : "NotReady";

        static string Ready(List<Pod> some) => $"{some.Count(p => p.IsReady)}/{some.Count}";
    }

    private static string? EvictionOf(Pod pod) => pod.Condition("DisruptionTarget") is { Status: "True" } target ? target.Message : null;

    private static string Some(IEnumerable<string> names) => names.ToList() is var all && all.Count > MaxNames
        ? $"{string.Join(", ", all.Take(MaxNames))} and {all.Count - MaxNames} more"
        : string.Join(", ", all);
}
