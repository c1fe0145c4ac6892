using System.Net;
using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Node.Proxy.Commands;
using MiniKube.Node.Proxy.Services;
using KubeNode = MiniKube.Machinery.Api.Types.Core.Node;

namespace MiniKube.Node.Proxy.PodNetwork;

/// <summary>Keeps a route to the pods of each other node, directly or through the tunnel, as <c>--pod-network</c> and the Nodes'
/// annotations say. Not thread-safe, except for <see cref="Problem"/>.</summary>
public sealed class PodRoutes(ProxyOptions options, string nodeName, ICommandRunner commands, OpenSocket open, ILogger log)
{
    private readonly Dictionary<IpFamily, RouteTable> _tables =
        options.Families.ToDictionary(f => f, f => new RouteTable(commands, f, log));

    private readonly Tunnel _tunnel = new(commands, open, log) { RequestLifetime = options.IptablesSyncPeriod * 10 };
    private TunnelEnd? _self;
    private HashSet<string> _published = [];
    private bool _hasRemovedTunnel;
    private volatile string? _problem = "routes were not written yet";

    /// <summary>Why the pods of a node cannot be reached, or null if the last sync succeeded.</summary>
    public string? Problem => _problem;

    /// <summary>Compares the kernel's state with the nodes, and corrects it. Sets <see cref="Problem"/>.</summary>
    public async Task SyncAsync(IReadOnlyCollection<KubeNode> nodes, CancellationToken cancellationToken)
    {
        var before = _problem;
        try
        {
            _problem = await (options.UsesTunnel ? SyncTunnelAsync(nodes, cancellationToken) : SyncDirectAsync(nodes, cancellationToken));
        }
        catch (CommandException e)
        {
            _problem = "cannot write the routes to pods: " + e.Summary;
            if (_problem != before) log.PodNetworkFailed(e.Message);
        }
    }

    /// <summary>Adds the rules of the tunnel, if there is one.</summary>
    public void AddRules(RuleSet rules, IReadOnlyCollection<KubeNode> nodes, string clusterCidr)
    {
        if (options.UsesTunnel) TunnelRules.AddTo(rules, Self(nodes)?.NodeIP, TunnelEnd.OfOthers(nodes, nodeName), clusterCidr);
    }

    /// <summary>The pods of a node keep their addresses even if somebody deletes the Node object.</summary>
    private TunnelEnd? Self(IEnumerable<KubeNode> nodes) => _self = TunnelEnd.Of(nodes.FirstOrDefault(n => n.Name == nodeName)) ?? _self;

    private async Task<string?> SyncDirectAsync(IReadOnlyCollection<KubeNode> nodes, CancellationToken cancellationToken)
    {
        if (!_hasRemovedTunnel) await Tunnel.RemoveAsync(commands, cancellationToken);
        _hasRemovedTunnel = true;
        var problems = await Task.WhenAll(options.Families.Select(family =>
            ApplyAsync(family, options.HasPodNetwork ? RoutePlan.Wanted(nodes, nodeName, family) : [], cancellationToken)));
        return problems.FirstOrDefault(problem => problem is not null);
    }

    private async Task<string?> SyncTunnelAsync(IReadOnlyCollection<KubeNode> nodes, CancellationToken cancellationToken)
    {
        if (Self(nodes) is not { } self) return $"waiting for the pod CIDR and the InternalIP of the node {nodeName}";
        var links = await NodeLink.ListAsync(commands, cancellationToken);
        var link = links.FirstOrDefault(l => l.Addresses.Any(a => a.Address == self.NodeIP))
            ?? throw new CommandException($"no network interface has the node's address {self.NodeIP}");
        await _tunnel.EnsureAsync(self, links.FirstOrDefault(l => l.Name == Tunnel.Device), link.Mtu, cancellationToken);
        var peers = TunnelEnd.OfOthers(nodes, nodeName);
        var choices = peers.ToDictionary(p => p, p => PathChoice.Between(self, p, AreNeighbors(link, self, p), options.PodNetwork));
        await ForgetOutdatedRequestsAsync(choices, cancellationToken);
        var (requesting, problem) = await _tunnel.ConnectAsync(peers, cancellationToken);
        _tunnel.Request(self, peers.Where(peer => choices[peer].Requests));
        Route[] routes = [.. peers.Select(peer => choices[peer].UsesTunnel || requesting.Contains(peer)
            ? new Route($"{peer.PodCidr}", peer.Address, UsesTunnel: true)
            : new Route($"{peer.PodCidr}", peer.NodeIP))];
        Route[] routesV6 = [.. peers.Where(p => p.AddressV6 is not null).Select(p => new Route($"{p.PodCidrV6}", p.AddressV6!, true))];
        var refusal = await ApplyAsync(IpFamily.V4, routes, cancellationToken);
        var refusalV6 = _tables.ContainsKey(IpFamily.V6) ? await ApplyAsync(IpFamily.V6, routesV6, cancellationToken) : null;
        return refusal ?? refusalV6 ?? (problem is null ? null : "cannot write the tunnel: " + problem);
    }

    /// <summary>When the annotations stop asking for the tunnel, both ends must leave it at once. A request from before the peer had its
    /// annotations would keep this end there for minutes.</summary>
    private async Task ForgetOutdatedRequestsAsync(Dictionary<TunnelEnd, PathChoice> choices, CancellationToken cancellationToken)
    {
        foreach (var (peer, choice) in choices)
        {
            if (!choice.IsPublished && peer.PodNetwork is not null && _published.Contains(peer.Address))
                await _tunnel.ForgetRequestAsync(peer, cancellationToken);
        }
        _published = [.. choices.Where(pair => pair.Value.IsPublished).Select(pair => pair.Key.Address)];
    }

    /// <summary>Only the subnet of the node's own address counts, not its other links or routes, so that the peer gets the same result.
    /// If their prefix lengths differ, the one that chooses the tunnel asks the other to follow.</summary>
    private static bool AreNeighbors(NodeLink link, TunnelEnd self, TunnelEnd peer) =>
        link.HasNeighbors && link.Addresses.Any(own => own.Address == self.NodeIP && own.Network.Contains(IPAddress.Parse(peer.NodeIP)));

    private async Task<string?> ApplyAsync(IpFamily family, IReadOnlyList<Route> wanted, CancellationToken cancellationToken)
    {
        var table = _tables[family];
        await table.ApplyAsync(RoutePlan.Between(wanted, await table.ListAsync(cancellationToken)), cancellationToken);
        return table.Refusal;
    }
}
