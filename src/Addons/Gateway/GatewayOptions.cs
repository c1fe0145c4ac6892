using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.Addons.Gateway;

/// <summary>The flags of <c>mk-gateway</c>.</summary>
public sealed record GatewayOptions
{
    [Flag("kubeconfig", "Path to a kubeconfig file. If it is not set, the service account of the pod is used.")]
    public string Kubeconfig { get; init; } = "";

    [Flag("bind-address", "The address on which to listen. 0.0.0.0 includes the IPv6 addresses.")]
    public string BindAddress { get; init; } = "0.0.0.0";

    [Flag("health-port", "The port for health checks and metrics: /livez, /readyz and /metrics.")]
    public int HealthPort { get; init; } = 10254;

    [FlagGroup]
    public LoggingFlags Logging { get; init; } = new();
}
