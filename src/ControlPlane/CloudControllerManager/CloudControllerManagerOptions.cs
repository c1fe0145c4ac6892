using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Controllers;
using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.ControlPlane.CloudControllerManager;

/// <summary>The flags of the cloud controller manager. They carry the names of Kubernetes' cloud-controller-manager.</summary>
public sealed record CloudControllerManagerOptions
{
    [FlagGroup]
    public ControllerFlags Process { get; init; } = new() { SecurePort = 10258 };

    [Flag("cloud-provider", "The provider for cloud services: local, or externalgrpc for one that is a process of its own.")]
    public string CloudProvider { get; init; } = "";

    [Flag("cloud-config", "The path to the cloud provider configuration file.")]
    public string CloudConfig { get; init; } = "";

    [Flag("cluster-name", "The instance prefix for the cluster. An external provider tells clusters apart by it.")]
    public string ClusterName { get; init; } = "kubernetes";

    [Flag("cluster-cidr", "CIDR range for pods in the cluster. Routes for it are configured if the provider has routes.")]
    public string ClusterCidr { get; init; } = "";

    [Flag("configure-cloud-routes", "Configure a route on the cloud provider for the pod CIDR of each node.")]
    public bool ConfigureCloudRoutes { get; init; } = true;

    [Flag("route-reconciliation-period", "The period for reconciling routes created for nodes by the cloud provider.")]
    public TimeSpan RouteReconciliationPeriod { get; init; } = TimeSpan.FromSeconds(10);

    [Flag("concurrent-service-syncs", "The number of services that are allowed to sync concurrently.")]
    public int ConcurrentServiceSyncs { get; init; } = 1;

    [Flag("node-status-update-frequency", "How often the addresses and labels of a node are compared with those of its instance.")]
    public TimeSpan NodeStatusUpdateFrequency { get; init; } = TimeSpan.FromMinutes(5);

    [Flag("node-monitor-period", "How often the provider is asked for the instance of a node that is not ready.")]
    public TimeSpan NodeMonitorPeriod { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The first error in the options, or null.</summary>
    public string? Validate()
    {
        if (CloudProviders.WhyInvalid(this) is { } error) return error;
        if (ClusterCidr.Length > 0 && IpFamily.ValidateCidrs(ClusterCidr) is { } invalid) return $"--cluster-cidr: {invalid}";
        if (ConcurrentServiceSyncs is < 1 or > 100) return "--concurrent-service-syncs must be between 1 and 100";
        foreach (var (flag, period) in Periods)
            if (period < TimeSpan.FromSeconds(1)) return $"--{flag} must be at least 1s";
        return Process.Validate(ControllerTable.Names);
    }

    private IEnumerable<(string Flag, TimeSpan Period)> Periods =>
    [
        ("route-reconciliation-period", RouteReconciliationPeriod),
        ("node-status-update-frequency", NodeStatusUpdateFrequency),
        ("node-monitor-period", NodeMonitorPeriod),
    ];
}
