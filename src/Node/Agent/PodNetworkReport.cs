using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Client.WorkQueues;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Joining;
using MiniKube.Machinery.Hosting.Files;
using ApiNode = MiniKube.Machinery.Api.Types.Core.Node;

namespace MiniKube.Node.Agent;

/// <summary>Keeps the annotations of <see cref="NodePodNetwork"/> on this machine's Node, so that the proxies follow a change of the pod
/// network without a restart. A file remembers that direct routes are dropped, in case the Node is deleted and registers again.</summary>
internal sealed class PodNetworkReport
{
    private readonly KubeClient _client;
    private readonly string _file;
    private readonly ILogger _log;
    private readonly WorkQueue<string> _queue;
    private readonly ILister<ApiNode> _nodes;
    private readonly ILister<ConfigMap> _maps;

    public PodNetworkReport(string node, ClusterPaths paths, KubeClient client, InformerFactory informers, TimeProvider time, ILogger log)
    {
        (_client, _file, _log, _queue) = (client, Path.Combine(paths.Conf, "direct-routes-dropped"), log, new WorkQueue<string>(time));
        var nodes = informers.For<ApiNode>(fieldSelector: $"metadata.name={node}");
        var maps = informers.For<ConfigMap>(ClusterRecord.Namespace, $"metadata.name={ClusterRecord.Name}");
        (_nodes, _maps) = (nodes.Lister, maps.Lister);
        nodes.AddHandler(_ => _queue.Add(node), (_, _) => _queue.Add(node));
        maps.AddHandler(_ => _queue.Add(node), (_, _) => _queue.Add(node));
    }

    public Task RunAsync(CancellationToken cancellationToken) => ReconcileLoop.RunAsync(_queue, 1, ReportAsync, _log, cancellationToken);

    /// <param name="droppedBefore">Counts only for a new Node. From any other, somebody has removed the annotation on purpose.</param>
    /// <returns>The annotations to write, and whether direct routes are dropped.</returns>
    internal static (JsonObject Changes, bool Drops) Plan(ApiNode node, string podNetwork, bool droppedBefore)
    {
        var (changes, mode) = (new JsonObject(), NodePodNetwork.ModeOf(node));
        var restores = mode is null && droppedBefore;
        if (mode != podNetwork) changes[NodePodNetwork.ModeKey] = podNetwork;
        if (restores) changes[NodePodNetwork.DirectRoutesKey] = NodePodNetwork.Dropped;
        return (changes, restores || NodePodNetwork.DropsDirectRoutes(node));
    }

    private async Task ReportAsync(string name, CancellationToken cancellationToken)
    {
        if (_nodes.Get(name) is not { } node || _maps.Get(ClusterRecord.Namespace, ClusterRecord.Name) is not { } map) return;
        var droppedBefore = File.Exists(_file);
        var (changes, drops) = Plan(node, ClusterRecord.Of(map).Settings.PodNetwork, droppedBefore);
        if (changes.Count > 0) await NodePodNetwork.AnnotateAsync(_client, name, changes, cancellationToken);
        if (drops && !droppedBefore) RegularFiles.Replace(_file, "");
        if (!drops && droppedBefore) File.Delete(_file);
    }
}
