using MiniKube.Machinery.Controllers;
using MiniKube.Machinery.Hosting.Features;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Machinery.Hosting.Release;

namespace MiniKube.ControlPlane.ControllerManager;

/// <summary>The flags of the controller manager. They carry kube-controller-manager's names.</summary>
public sealed record ControllerManagerOptions
{
    [FlagGroup]
    public ControllerFlags Process { get; init; } = new();

    [FlagGroup]
    public SigningOptions Signing { get; init; } = new();

    [FlagGroup]
    public AutoscalerFlags Autoscaler { get; init; } = new();

    [Flag("emulated-version", FeatureSet.EmulationHelp)]
    public string EmulatedVersion { get; init; } = KubernetesVersion.Release;

    [Flag("cluster-cidr", "CIDR range for pods in the cluster. For dual stack, an IPv6 range follows after a comma.")]
    public string ClusterCidr { get; init; } = "10.244.0.0/16";

    [Flag("service-cluster-ip-range", "CIDR range for Services in the cluster. No node gets a CIDR that overlaps it.")]
    public string ServiceClusterIpRange { get; init; } = "";

    [Flag("allocate-node-cidrs", "Allocate a CIDR for the pods of each node.")]
    public bool AllocateNodeCidrs { get; init; }

    [Flag("node-cidr-mask-size", "Mask size of a node's IPv4 CIDR.")]
    public int NodeCidrMaskSize { get; init; } = 24;

    [Flag("node-cidr-mask-size-ipv4", "The same as --node-cidr-mask-size.")]
    public int? NodeCidrMaskSizeIPv4 { get; init; }

    [Flag("node-cidr-mask-size-ipv6", "Mask size of a node's IPv6 CIDR.")]
    public int NodeCidrMaskSizeIPv6 { get; init; } = 64;

    [Flag("node-monitor-grace-period", "Time that a running node may be unresponsive before it is marked unhealthy.")]
    public TimeSpan NodeMonitorGracePeriod { get; init; } = TimeSpan.FromSeconds(50);

    [Flag("node-startup-grace-period", "Time that a starting node may be unresponsive before it is marked unhealthy.")]
    public TimeSpan NodeStartupGracePeriod { get; init; } = TimeSpan.FromSeconds(60);

    [Flag("node-eviction-rate", "Nodes per second whose pods are evicted when their zone is healthy.")]
    public double NodeEvictionRate { get; init; } = 0.1;

    [Flag("secondary-node-eviction-rate",
        "Nodes per second whose pods are evicted when their zone is unhealthy. It is 0 unless the zone is large.")]
    public double SecondaryNodeEvictionRate { get; init; } = 0.01;

    [Flag("large-cluster-size-threshold", "Number of nodes above which a zone is treated as large.")]
    public int LargeClusterSizeThreshold { get; init; } = 50;

    [Flag("unhealthy-zone-threshold", "Fraction of nodes that must not be ready (at least 3) for a zone to be treated as unhealthy.")]
    public double UnhealthyZoneThreshold { get; init; } = 0.55;

    [Flag("terminated-pod-gc-threshold",
        "Number of terminated pods that can exist before some are deleted, evicted ones first. If it is 0 or less, none are deleted.")]
    public int TerminatedPodGcThreshold { get; init; } = 12500;

    [Flag("max-endpoints-per-slice", "The maximum number of endpoints in an EndpointSlice.")]
    public int MaxEndpointsPerSlice { get; init; } = 100;

    [Flag("enable-garbage-collector", "Delete objects whose owners are deleted.")]
    public bool EnableGarbageCollector { get; init; } = true;

    [Flag("root-ca-file",
        "The CA certificate that is published to every namespace as ConfigMap kube-root-ca.crt. If empty, that of the kubeconfig.")]
    public string RootCaFile { get; init; } = "";

    [Flag("service-account-private-key-file", "Accepted for compatibility; the API server issues the tokens.")]
    public string ServiceAccountPrivateKeyFile { get; init; } = "";

    [Flag("use-service-account-credentials",
        "Accepted for compatibility; all controllers use the identity of the controller manager, each with a user agent of its own.")]
    public bool UseServiceAccountCredentials { get; init; }

    /// <summary>Replaces the failed pods of Jobs without a back-off. Only a host sets this.</summary>
    public bool SkipJobBackoff { get; init; }
}
