using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.ControlPlane.Scheduler.Configuration;

/// <summary>What a KubeSchedulerConfiguration says about the process itself. What it does not set comes from the flags.</summary>
public sealed record ProcessSettings
{
    public string? Kubeconfig { get; init; }

    public double? Qps { get; init; }

    public int? Burst { get; init; }

    public bool? LeaderElect { get; init; }

    public string? LeaseName { get; init; }

    public string? LeaseNamespace { get; init; }

    public TimeSpan? LeaseDuration { get; init; }

    public TimeSpan? RenewDeadline { get; init; }

    public TimeSpan? RetryPeriod { get; init; }

    /// <exception cref="ConfigurationException">A value cannot be used.</exception>
    public static ProcessSettings Read(YamlObject? connection, YamlObject? election)
    {
        // The client speaks JSON, whatever else the server could do.
        connection?.Accept("contentType", "acceptContentTypes");
        if (connection?.Number("burst") < 0) throw new ConfigurationException("clientConnection.burst: must be non-negative");
        if (election?.Truth("leaderElect") == false) election.Accept("resourceLock");
        else election?.Expect("resourceLock", "leases");
        var settings = new ProcessSettings
        {
            Kubeconfig = connection?.Text("kubeconfig"),
            Qps = connection?.Fraction("qps"),
            Burst = connection?.Number("burst"),
            LeaderElect = election?.Truth("leaderElect"),
            LeaseName = election?.Text("resourceName"),
            LeaseNamespace = election?.Text("resourceNamespace"),
            LeaseDuration = Period("leaseDuration"),
            RenewDeadline = Period("renewDeadline"),
            RetryPeriod = Period("retryPeriod"),
        };
        connection?.RefuseOthers();
        election?.RefuseOthers();
        return settings;

        // Zero stands for the default.
        TimeSpan? Period(string key) => election?.Duration(key) is { Ticks: not 0 } period ? period : null;
    }

    /// <summary>The flags with these settings. A scheduler takes part in leader election only if both want it.</summary>
    public SchedulerOptions ApplyTo(SchedulerOptions flags) => flags with
    {
        Kubeconfig = flags.Kubeconfig ?? Kubeconfig,
        Qps = Qps ?? flags.Qps,
        Burst = Burst ?? flags.Burst,
        LeaseName = LeaseName ?? flags.LeaseName,
        LeaderElection = flags.LeaderElection with
        {
            LeaderElect = flags.LeaderElection.LeaderElect && LeaderElect != false,
            ResourceNamespace = LeaseNamespace ?? flags.LeaderElection.ResourceNamespace,
            LeaseDuration = LeaseDuration ?? flags.LeaderElection.LeaseDuration,
            RenewDeadline = RenewDeadline ?? flags.LeaderElection.RenewDeadline,
            RetryPeriod = RetryPeriod ?? flags.LeaderElection.RetryPeriod,
        },
    };
}
