using System.Net;
using System.Net.NetworkInformation;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Hosting;
using MiniKube.Machinery.Hosting.Features;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Machinery.Hosting.Tracing;

namespace MiniKube.Node.Proxy;

/// <summary>How the proxy of one node runs. Flags carry kube-proxy's names.</summary>
public sealed record ProxyOptions
{
    internal const int DefaultNamespaceLimit = 50_000;
    internal const int DefaultDnsRate = 5000;

    [Flag("kubeconfig", "Path to the kubeconfig file of the API server's client.")]
    public string Kubeconfig { get; init; } = "";

    [Flag("hostname-override", "Name of the node; empty takes the machine's host name.")]
    public string HostnameOverride { get; init; } = "";

    [Flag("cluster-cidr",
        "The network of all pods. Traffic from elsewhere to a Service is masqueraded, and so is traffic of pods to elsewhere. "
        + "For dual stack, an IPv6 network follows after a comma.")]
    public string ClusterCidr { get; init; } = "10.244.0.0/16";

    [Flag("proxy-mode",
        "Which packet filter carries the traffic of Services: iptables or nftables. none leaves them to another proxy.")]
    public string ProxyMode { get; init; } = "iptables";

    [Flag("pod-network",
        "How the pods of other nodes are reached. direct: by a route through their node, which must be on this node's link. "
        + "auto: directly within a subnet, and through VXLAN (UDP 8472) otherwise. vxlan: always through VXLAN. "
        + "The Node's annotation mk.dev/pod-network switches between these two. "
        + "none: another CNI plugin provides routes, masquerading and network policies.")]
    public string PodNetwork { get; init; } = "direct";

    [Flag("load-balancer-cidrs",
        "Networks of load balancer addresses for which this node answers on its own network, because no other device does. "
        + "They must not contain an address of the node.")]
    public IReadOnlyList<string> LoadBalancerCidrs { get; init; } = [];

    [Flag("nodeport-addresses",
        "The addresses of the node that have node ports: networks, or primary for its InternalIPs, localhost or all. The default is all.")]
    public IReadOnlyList<string> NodePortAddresses { get; init; } = [];

    [Flag("conntrack-max-per-core", "The connections that the kernel can track, for each processor. 0 leaves the kernel's limit as it is.")]
    public int ConntrackMaxPerCore { get; init; } = 32_768;

    [Flag("conntrack-min", "The least number of connections that the kernel can track, whatever the number of processors is.")]
    public int ConntrackMin { get; init; } = 131_072;

    [Flag("conntrack-tcp-timeout-established", "How long the kernel tracks an idle TCP connection. 0 leaves it as it is.")]
    public TimeSpan ConntrackTcpTimeoutEstablished { get; init; } = TimeSpan.FromHours(24);

    [Flag("api-address-file",
        "A file with an IPv4 address for the API. One of the nodes whose own API server is ready on port 6443 answers for it.")]
    public string ApiAddressFile { get; init; } = "";

    [Flag("healthz-bind-address", "IP:port on which health is served; empty switches it off.")]
    public string HealthzBindAddress { get; init; } = "0.0.0.0:10256";

    [Flag("metrics-bind-address", "IP:port on which metrics are served; empty switches it off.")]
    public string MetricsBindAddress { get; init; } = "127.0.0.1:10249";

    [Flag("metrics-clients", "The only IP addresses that may read metrics; empty allows all. Pods can reach every address of a node.")]
    public IReadOnlyList<string> MetricsClients { get; init; } = [];

    [Flag("api-servers", "The IP:port of each API server behind the load balancer. --multi-tenant limits the connections of pods to them.")]
    public IReadOnlyList<string> ApiServers { get; init; } = [];

    /// <summary>
    /// A write costs its changed chains only, some 20 ms; a pod that ends is given traffic for up to this long after it left its Service.
    /// </summary>
    [Flag("iptables-min-sync-period", "The least time between two writes of rules, so that many changes cost one write.")]
    public TimeSpan IptablesMinSyncPeriod { get; init; } = TimeSpan.FromMilliseconds(200);

    [Flag("iptables-sync-period", "How often the proxy looks whether somebody else removed its rules or routes.")]
    public TimeSpan IptablesSyncPeriod { get; init; } = TimeSpan.FromSeconds(30);

    [Flag("multi-tenant",
        "Apply the limits that keep tenants apart: on the size of their Services and policies, and on their connections and packets.")]
    public bool MultiTenant { get; init; }

    [Flag("namespace-size-limit",
        "The size of the Services of one namespace, beyond which its largest ones get no rules. Each port counts 5 for each of its "
        + "addresses, and 1 for each endpoint (4 with session affinity). The default is 50000 with --multi-tenant, and otherwise no limit.")]
    public int? NamespaceSizeLimit { get => field ?? (MultiTenant ? DefaultNamespaceLimit : null); init; }

    [Flag("namespace-dns-rate",
        "The DNS packets per second that the pods of one namespace can send from this node. The limits for bytes and TCP connections "
        + "grow with it. The default is 5000 with --multi-tenant, and otherwise no limit.")]
    public int? NamespaceDnsRate { get => field ?? (MultiTenant ? DefaultDnsRate : null); init; }

    [Flag("cleanup", "Remove all rules and routes of the proxy, and end.")]
    public bool Cleanup { get; init; }

    [FlagGroup]
    public LoggingFlags Logging { get; init; } = new();

    [FlagGroup]
    public GateFlags Gates { get; init; } = new();

    [FlagGroup]
    public TracingFlags Tracing { get; init; } = new();

    public string NodeName => HostnameOverride.Length > 0 ? HostnameOverride : Environment.MachineName.ToLowerInvariant();

    public bool UsesNftables => ProxyMode == "nftables";

    public bool ServesServices => ProxyMode != "none";

    public bool HasPodNetwork => PodNetwork != "none";

    public bool UsesTunnel => PodNetwork is "auto" or "vxlan";

    /// <summary>Whether the network namespace is that of a machine with other programs and links, and not one made for the node.</summary>
    public bool SharesMachine => PodNetwork != "direct";

    public IReadOnlyList<IpFamily> Families => [.. IpFamily.ParseNetworks(ClusterCidr).Select(IpFamily.Of)];

    /// <summary>What is wrong with the options, or null.</summary>
    public string? Validate()
    {
        if (Cleanup) return null;
        if (Kubeconfig.Length == 0) return "--kubeconfig is required";
        if (IpFamily.ValidateCidrs(ClusterCidr) is { } invalid) return $"--cluster-cidr: {invalid}";
        if (ProxyMode is not ("iptables" or "nftables" or "none"))
            return $"--proxy-mode: \"{ProxyMode}\" is not supported; use iptables or nftables";
        if (PodNetwork is not ("direct" or "auto" or "vxlan" or "none"))
            return $"--pod-network: \"{PodNetwork}\" is not supported; use direct, auto, vxlan or none";
        var networks = NodePortAddresses.Except(["primary", "localhost", "all"]);
        if (networks.FirstOrDefault(item => !IPNetwork.TryParse(item, out _)) is { } unknown)
            return $"--nodeport-addresses: \"{unknown}\" is not a CIDR, primary, localhost or all";
        if (ConntrackMaxPerCore < 0 || ConntrackMin < 0 || ConntrackTcpTimeoutEstablished < TimeSpan.Zero)
            return "the values of the --conntrack flags must not be negative";
        if (LoadBalancerCidrs.FirstOrDefault(c => !IPNetwork.TryParse(c, out var n) || IpFamily.Of(n) != IpFamily.V4) is { } wrong)
            return $"--load-balancer-cidrs: \"{wrong}\" is not a valid IPv4 CIDR";
        if (OwnAddresses().FirstOrDefault(own => LoadBalancerCidrs.Any(c => IPNetwork.Parse(c).Contains(own))) is { } contained)
            return $"--load-balancer-cidrs must not contain {contained}, which is an address of this node";
        if (MetricsClients.FirstOrDefault(c => !IPAddress.TryParse(c, out _)) is { } client)
            return $"--metrics-clients: \"{client}\" is not a valid IP address";
        if (ApiServers.FirstOrDefault(s => !IPEndPoint.TryParse(s, out var at) || at.Port == 0 || IpFamily.Of(at.Address) != IpFamily.V4)
            is { } server)
        {
            return $"--api-servers: \"{server}\" is not a valid IPv4 address with a port";
        }
        foreach (var address in (string[])[HealthzBindAddress, MetricsBindAddress])
        {
            if (address.Length > 0 && !IPEndPoint.TryParse(address, out _)) return $"\"{address}\" is not a valid IP:port";
        }
        if (NamespaceSizeLimit < 1) return "--namespace-size-limit must be positive";
        if (NamespaceDnsRate is < 100 or > 1_000_000) return "--namespace-dns-rate must be between 100 and 1000000";
        return IptablesSyncPeriod < TimeSpan.FromSeconds(1) ? "--iptables-sync-period must be at least 1s" : null;
    }

    /// <summary>The addresses of this node, except those on the loopback interface, which include the load balancer addresses.</summary>
    private static IEnumerable<IPAddress> OwnAddresses() => NetworkLinks.All()
        .Where(link => link.NetworkInterfaceType != NetworkInterfaceType.Loopback)
        .SelectMany(link => link.GetIPProperties().UnicastAddresses.Select(unicast => unicast.Address));
}
