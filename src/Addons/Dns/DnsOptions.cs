using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.Addons.Dns;

/// <summary>The flags of <c>mk-dns</c>.</summary>
public sealed record DnsOptions
{
    [Flag("kubeconfig", "Path to the kubeconfig file of the API server's client. If it is not set, the service account of the pod is used.")]
    public string Kubeconfig { get; init; } = "";

    [Flag("cluster-domain", "The domain of the cluster. Names in it are answered, all others are forwarded.")]
    public string ClusterDomain { get; init; } = "cluster.local";

    [Flag("bind-address", "The address on which to listen.")]
    public string BindAddress { get; init; } = "0.0.0.0";

    [Flag("port", "The port for DNS over UDP and TCP.")]
    public int Port { get; init; } = 53;

    [Flag("health-port", "The port for health checks: /livez and /readyz.")]
    public int HealthPort { get; init; } = 8080;

    [Flag("metrics-port", "The port for metrics.")]
    public int MetricsPort { get; init; } = 9153;

    [Flag("resolv-conf", "Resolver configuration file with the name servers to which queries are forwarded.")]
    public string ResolvConf { get; init; } = "/etc/resolv.conf";

    [Flag("multi-tenant", "Give each client only a share of the server's time and of its forwarded queries.")]
    public bool MultiTenant { get; init; }

    [FlagGroup]
    public LoggingFlags Logging { get; init; } = new();
}
