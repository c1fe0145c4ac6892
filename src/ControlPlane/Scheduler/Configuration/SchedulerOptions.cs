using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.ControlPlane.Scheduler.Queue;
using MiniKube.Machinery.Hosting.Features;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Machinery.Hosting.Release;
using MiniKube.Machinery.Hosting.Tracing;

namespace MiniKube.ControlPlane.Scheduler.Configuration;

/// <summary>The scheduler's flags.</summary>
public sealed record SchedulerOptions
{
    [Flag("config", "Path to a KubeSchedulerConfiguration file with profiles, plugins and their arguments.")]
    public string? Config { get; init; }

    [Flag("kubeconfig", "Path to the kubeconfig file. A process in a pod uses its service account if this is not set.")]
    public string? Kubeconfig { get; init; }

    [Flag("kube-api-qps", "Requests per second to the API server. 0 does not limit them.")]
    public double Qps { get; init; }

    [Flag("kube-api-burst", "Requests that can be sent to the API server at once.")]
    public int Burst { get; init; } = 100;

    [Flag("secure-port", "The port on which to serve health and metrics. If 0, they are not served.")]
    public int SecurePort { get; init; } = 10259;

    [Flag("leader-elect-resource-name", "The name of the Lease for leader election.")]
    public string LeaseName { get; init; } = "kube-scheduler";

    [Flag("multi-tenant", "Let namespaces take turns, so that the pods of one tenant cannot hold up those of the others.")]
    public bool MultiTenant { get; init; }

    [FlagGroup]
    public LeaderElectionFlags LeaderElection { get; init; } = new();

    [FlagGroup]
    public SecureServingFlags Serving { get; init; } = new();

    [FlagGroup]
    public LoggingFlags Logging { get; init; } = new();

    [Flag("emulated-version", FeatureSet.EmulationHelp)]
    public string EmulatedVersion { get; init; } = KubernetesVersion.Release;

    [FlagGroup]
    public GateFlags Gates { get; init; } = new();

    [FlagGroup]
    public TracingFlags Tracing { get; init; } = new();

    /// <summary>Replaces the back-off of the configuration, which cannot be less than a second. Only a host sets this.</summary>
    internal QueueOptions? Queue { get; init; }

    /// <summary>Tells a host why no node can run a pod, before the pod's status says so.</summary>
    internal Action<PodInfo, FilterDiagnosis>? Diagnosed { get; init; }
}
