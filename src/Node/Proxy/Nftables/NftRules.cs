using System.Net;
using System.Runtime.CompilerServices;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Node.Proxy.Services;

namespace MiniKube.Node.Proxy.Nftables;

/// <summary>The rules of the Service ports for nftables. They do what <see cref="ServiceRules"/> do, but the port of a new connection is
/// found with one lookup in a map, however many Services there are. Not for concurrent use.</summary>
/// <param name="clusterCidr">The network of all pods in one family.</param>
public sealed class NftRules(string clusterCidr)
{
    private const string MasqueradeBit = "0x4000";
    private const string Masquerade = $"meta mark set meta mark | {MasqueradeBit}";

    /// <summary>The key of a set cannot contain a plain number. This expression always yields its <c>offset</c>.</summary>
    private const string Constant = "numgen random mod 1";

    private readonly IpFamily _family = IpFamily.Of(clusterCidr)!;

    /// <summary>The rules of a port are made once, so that a change of one Service costs little however many there are.</summary>
    private readonly ConditionalWeakTable<ServicePortState, NftTable> _ofPort = [];

    private readonly AffinityKeys _affinity = new();

    private string Ip => _family == IpFamily.V4 ? "ip" : "ip6";

    private string AddressType => _family == IpFamily.V4 ? "ipv4_addr" : "ipv6_addr";

    public static string TableOf(IpFamily family) => family == IpFamily.V4 ? "ip kube-proxy" : "ip6 kube-proxy";

    /// <param name="healthCheckPort">Where this node answers what is asked on the health check node ports.</param>
    /// <param name="answered">The networks of the load balancer addresses for which this node answers.</param>
    public NftTable Build(IReadOnlyList<ServicePortState> ports, int healthCheckPort, IEnumerable<IPNetwork> answered,
        IReadOnlyList<string>? nodePortNetworks = null)
    {
        _affinity.Update(ports);
        var table = Base(healthCheckPort, answered, nodePortNetworks);
        foreach (var port in ports) table.Add(_ofPort.GetValue(port, RulesOf));
        return table;
    }

    private NftTable Base(int healthCheckPort, IEnumerable<IPNetwork> answered, IReadOnlyList<string>? nodePortNetworks)
    {
        var (table, loopback) = (new NftTable(TableOf(_family)), _family == IpFamily.V4 ? "127.0.0.0/8" : "::1");
        table.Declare("map", "service-ips", $"type {AddressType} . inet_proto . inet_service : verdict");
        table.Declare("map", "service-nodeports", "type inet_proto . inet_service : verdict");
        table.Declare("set", "cluster-ips", $"type {AddressType}");
        table.Declare("set", "hairpins", $"type {AddressType} . {AddressType}");
        table.AddChain("services",
        [
            $"{Ip} daddr . meta l4proto . th dport vmap @service-ips",
            $"{Ip} daddr @cluster-ips reject",
            .. answered.Select(n => $"{Ip} daddr {IpFamily.Text(n)} fib daddr type local meta l4proto {{ tcp, udp, sctp }} reject"),
            .. (nodePortNetworks?.Select(network => $"{Ip} daddr {network} ") ?? [""])
                .Select(only => $"{only}fib daddr type local {Ip} daddr != {loopback} meta l4proto . th dport vmap @service-nodeports"),
        ]);
        table.AddChain("health-check", $"meta l4proto tcp redirect to :{healthCheckPort}");
        // Before the table nat of iptables (-100), where the host ports of pods match every address of the node.
        table.AddHook("nat-prerouting", "type nat hook prerouting priority -101", "jump services");
        table.AddHook("nat-output", "type nat hook output priority -101", "jump services");
        // A pod that reaches itself through its Service must see another sender than itself.
        table.AddHook("nat-postrouting", "type nat hook postrouting priority 100",
            $"ct status dnat {Ip} saddr . {Ip} daddr @hairpins {Masquerade}",
            $"meta mark & {MasqueradeBit} != 0 meta mark set meta mark ^ {MasqueradeBit} masquerade fully-random");
        // Packets that conntrack cannot place would leave untranslated and reset the connection they belong to.
        table.AddHook("filter-forward", "type filter hook forward priority -110", "ct state invalid drop");
        return table;
    }

    private NftTable RulesOf(ServicePortState port)
    {
        var (table, selection) = (new NftTable(TableOf(_family)), EndpointSelection.For(port));
        if (port.UsesClusterEndpoints) Balance(table, port, "service", selection.Cluster, selection.HasAny);
        if (port.UsesLocalEndpoints) Balance(table, port, "local", selection.Local, selection.HasAny);
        table.AddElement("service-ips", Key(port, port.ClusterIP), "goto " + Chain(port.InternalLocal ? "local" : "service", port));
        table.AddElement("cluster-ips", port.ClusterIP);
        // An endpoint that was written by hand can be a pod of this node without saying so.
        foreach (var endpoint in selection.Reachable) table.AddElement("hairpins", $"{endpoint.Ip} . {endpoint.Ip}");
        AddExternal(table, port);
        return table;
    }

    /// <summary>Policy Cluster hides the client so that the answer returns through this node. Policy Local keeps it, except for pods and
    /// the node itself, which may use any endpoint.</summary>
    private void AddExternal(NftTable table, ServicePortState port)
    {
        if (port.HealthCheckNodePort > 0) table.AddElement("service-nodeports", $"tcp . {port.HealthCheckNodePort}", "goto health-check");
        if (!port.IsExternallyAccessible) return;
        var cluster = "goto " + Chain("service", port);
        var external = table.AddChain(Chain("external", port), !port.ExternalLocal
            ? [$"{Masquerade} {cluster}"]
            : [$"{Ip} saddr {clusterCidr} {cluster}", $"fib saddr type local {Masquerade} {cluster}", "goto " + Chain("local", port)]);
        var balancer = port.SourceRanges.Count == 0 ? external
            : table.AddChain(Chain("firewall", port), [.. port.SourceRanges.Select(r => $"{Ip} saddr {r} {external}"), "drop"]);
        foreach (var ip in port.ExternalIPs) table.AddElement("service-ips", Key(port, ip), external);
        foreach (var ip in port.LoadBalancerIPs) table.AddElement("service-ips", Key(port, ip), balancer);
        if (port.NodePort > 0) table.AddElement("service-nodeports", $"{port.Protocol} . {port.NodePort}", external);
    }

    /// <summary>With no endpoint anywhere, the client is told at once. With endpoints elsewhere, it must not learn of this node.</summary>
    private void Balance(NftTable table, ServicePortState port, string kind, IReadOnlyList<EndpointInfo> endpoints, bool hasAny)
    {
        // Traffic from outside the pod network is masqueraded, so that replies return through this node.
        List<string> rules = [$"{Ip} daddr {port.ClusterIP} {Ip} saddr != {clusterCidr} {Masquerade}"];
        if (port.AffinitySeconds is not null)
            rules.AddRange(endpoints.Select(e => $"{Client(port, e)} @{AffinitySet(port)} {AddTarget(table, port, e)}"));
        rules.AddRange(endpoints.Select((e, i) =>
            (i < endpoints.Count - 1 ? $"numgen random mod {endpoints.Count - i} == 0 " : "") + AddTarget(table, port, e)));
        table.AddChain(Chain(kind, port), endpoints.Count > 0 ? rules : [hasAny ? "drop" : "reject"]);
    }

    /// <summary>Returns the statement that leads to an endpoint. One that remembers its clients gets a chain: if its set is full, only
    /// that rule fails, and the next one is reached.</summary>
    private string AddTarget(NftTable table, ServicePortState port, EndpointInfo endpoint)
    {
        var translation = $"meta l4proto {port.Protocol} counter dnat to {endpoint.Address}";
        if (port.AffinitySeconds is not { } seconds) return translation;
        var set = AffinitySet(port);
        // Without a size, a set starts small and grows to 65,535 elements. With one, the kernel allocates 2 MB at once.
        table.Declare("set", set, $"typeof {Ip} saddr . {Constant}; flags dynamic,timeout; timeout {seconds}s");
        return table.AddChain($"endpoint-{_affinity.Of(port, endpoint)}", $"update @{set} {{ {Client(port, endpoint)} }}", translation);
    }

    /// <summary>One for all ports and endpoints of a Service: the kernel's time for a change grows with the square of the sets.</summary>
    private static string AffinitySet(ServicePortState port) => $"affinity-{port.Name.Namespace}/{port.Name.Name}/{port.AffinitySeconds}";

    private string Client(ServicePortState port, EndpointInfo endpoint) => $"{Ip} saddr . {Constant} offset {_affinity.Of(port, endpoint)}";

    private static string Chain(string kind, ServicePortState port) =>
        $"{kind}-{port.Name.Namespace}/{port.Name.Name}/{port.Protocol}/{port.Name.Port}".TrimEnd('/');

    private static string Key(ServicePortState port, string ip) => $"{ip} . {port.Protocol} . {port.Port}";
}
