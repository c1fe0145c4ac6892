using System.Net;
using System.Net.NetworkInformation;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Client.WorkQueues;
using MiniKube.Machinery.Cluster.Joining;
using ApiNode = MiniKube.Machinery.Api.Types.Core.Node;

namespace MiniKube.Node.Agent.LoadBalancers;

/// <summary>Keeps <see cref="NodeLoadBalancers.ListenersKey"/> on this machine's Node while load balancers get the nodes' addresses, so
/// that none of them takes the port of a program such as SSH.</summary>
internal sealed class ListenerReport
{
    private const int FirstEphemeralPort = 32768;

    /// <summary>The kernel does not report new listeners.</summary>
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(10);

    private readonly KubeClient _client;
    private readonly ILogger _log;
    private readonly WorkQueue<string> _queue;
    private readonly ILister<ApiNode> _nodes;
    private readonly ILister<ConfigMap> _maps;
    private IPEndPoint[]? _earlierUdp;

    public ListenerReport(string node, KubeClient client, InformerFactory informers, TimeProvider time, ILogger log)
    {
        (_client, _log, _queue) = (client, log, new WorkQueue<string>(time));
        var nodes = informers.For<ApiNode>(fieldSelector: $"metadata.name={node}");
        var maps = informers.For<ConfigMap>(ClusterRecord.Namespace, $"metadata.name={ClusterRecord.Name}");
        (_nodes, _maps) = (nodes.Lister, maps.Lister);
        nodes.AddHandler(_ => _queue.Add(node));
        maps.AddHandler(_ => _queue.Add(node), (_, _) => _queue.Add(node));
    }

    public Task RunAsync(CancellationToken cancellationToken) => ReconcileLoop.RunAsync(_queue, 1, ReportAsync, _log, cancellationToken);

    /// <summary>The ports that are reached at the addresses. The socket of a UDP client looks like a listener, so an ephemeral port
    /// counts only if it was open earlier too.</summary>
    internal static string Describe(IReadOnlyList<string> addresses, IPEndPoint[] tcp, IPEndPoint[] udp, IPEndPoint[] earlierUdp)
    {
        var lasting = udp.Where(socket => socket.Port < FirstEphemeralPort || earlierUdp.Contains(socket));
        return string.Join(',', Names(tcp, "TCP").Concat(Names(lasting, "UDP")));

        IEnumerable<string> Names(IEnumerable<IPEndPoint> sockets, string protocol) => sockets
            .Where(s => IsReached(s.Address.IsIPv4MappedToIPv6 ? s.Address.MapToIPv4() : s.Address))
            .Select(s => s.Port).Distinct().Order().Select(port => NodeLoadBalancers.PortName(port, protocol));

        bool IsReached(IPAddress bound) => IpFamily.Number(bound) == 0 || addresses.Contains(IpFamily.Text(bound));
    }

    private async Task ReportAsync(string name, CancellationToken cancellationToken)
    {
        if (_nodes.Get(name) is not { } node || _maps.Get(ClusterRecord.Namespace, ClusterRecord.Name) is not { } map) return;
        _queue.AddAfter(name, Period);
        var ports = UnservedServices.UsesNodeAddresses(ClusterRecord.Of(map).Settings) ? ReadPorts(node) : null;
        if (ports == node.Annotations.GetValueOrDefault(NodeLoadBalancers.ListenersKey)) return;
        var metadata = new JsonObject { ["annotations"] = new JsonObject { [NodeLoadBalancers.ListenersKey] = ports } };
        await _client.Resource<ApiNode>()
            .PatchAsync(null, name, PatchKind.Merge, new JsonObject { ["metadata"] = metadata }, null, cancellationToken);
    }

    private string ReadPorts(ApiNode node)
    {
        var machine = IPGlobalProperties.GetIPGlobalProperties();
        var udp = machine.GetActiveUdpListeners();
        var ports = Describe([.. node.InternalIPs, .. node.ExternalIPs], machine.GetActiveTcpListeners(), udp, _earlierUdp ?? udp);
        _earlierUdp = udp;
        return ports;
    }
}
