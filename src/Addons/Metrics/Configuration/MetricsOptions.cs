using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.Addons.Metrics.Configuration;

/// <summary>The flags of <c>mk-metrics</c>.</summary>
public sealed record MetricsOptions
{
    [Flag("kubeconfig", "Path to the kubeconfig file of the API server's client. If it is not set, the service account of the pod is used.")]
    public string Kubeconfig { get; init; } = "";

    [Flag("kubelet-token-file",
        "File with the token for kubelets. If it is not set, they receive the credentials that are used for the API server.")]
    public string KubeletTokenFile { get; init; } = "";

    [Flag("bind-address", "The address on which to listen.")]
    public string BindAddress { get; init; } = "0.0.0.0";

    [Flag("secure-port", "The port on which to serve the API over HTTPS.")]
    public int SecurePort { get; init; } = 10250;

    [Flag("health-port", "The port for health checks: /livez and /readyz.")]
    public int HealthPort { get; init; } = 8080;

    [Flag("service", "The Service of this server, as NAMESPACE/NAME. Its certificate is issued for that name.")]
    public string Service { get; init; } = "kube-system/metrics-server";

    [Flag("metric-resolution", "How often metrics are read from the kubelets while somebody uses them.")]
    public TimeSpan Resolution { get; init; } = TimeSpan.FromSeconds(15);

    [Flag("idle-resolution", "How often metrics are read from the kubelets while nobody uses them.")]
    public TimeSpan IdleResolution { get; init; } = TimeSpan.FromSeconds(60);

    [FlagGroup]
    public LoggingFlags Logging { get; init; } = new();
}
