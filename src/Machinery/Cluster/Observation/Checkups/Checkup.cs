namespace MiniKube.Machinery.Cluster.Observation.Checkups;

/// <summary>What a machine finds when it examines itself. It has facts and no advice, because another machine may have sent it, and must
/// not choose the commands that the administrator runs.</summary>
public sealed record Checkup
{
    /// <summary>Those that the cluster keeps data on. Empty if they could not be tried, which needs root.</summary>
    public IReadOnlyList<DiskReport> Disks { get => Present(field); init; }

    /// <summary>The services and mounts that systemd lists as failed.</summary>
    public IReadOnlyList<string> FailedUnits { get => Present(field); init; }

    public IReadOnlyList<StoppedService> StoppedServices { get => Present(field); init; }

    /// <summary>The mount units that the cluster's units require, and that are not active.</summary>
    public IReadOnlyList<string> MissingMounts { get => Present(field); init; }

    /// <summary>Null if the machine's pods were not inspected, which needs root.</summary>
    public IReadOnlyList<PodFault>? Pods { get; init; }

    /// <summary>Null in the report of an older version.</summary>
    public UplinkReport? Uplink { get; init; }

    /// <summary>The packages whose programs the cluster needs, and lacks.</summary>
    public IReadOnlyList<string> MissingPackages { get => Present(field); init; }

    public IReadOnlyList<ReachedLimit> Limits { get => Present(field); init; }

    /// <summary>The report of another machine may lack a list, or have null in one.</summary>
    private static List<T> Present<T>(IReadOnlyList<T>? items) => [.. (items ?? []).OfType<T>()];
}

/// <summary>What has become of a small write.</summary>
public enum DiskState
{
    Writable,
    Full,
    ReadOnly,
    Failing,
    Hanging,
}

/// <param name="Mount">Where the file system is mounted.</param>
public sealed record DiskReport(string Mount, DiskState State)
{
    /// <summary>The file or folder that takes the most space; null unless the disk is nearly full.</summary>
    public string? Largest { get; init; }

    public long LargestBytes { get; init; }
}

/// <summary>A limit of MiniKube's that has refused, delayed or dropped something.</summary>
/// <param name="Component">The process or the pod that has the limit.</param>
public sealed record ReachedLimit(string Component, string Name, double SecondsAgo)
{
    /// <summary>Reads the limits in the metrics of a component.</summary>
    public static IEnumerable<ReachedLimit> In(string component, string? metrics) =>
        from series in new MetricsText(metrics ?? "").Series("minikube_limit_last_reached_age_seconds")
        let words = series.Labels.Split('"')
        where words is ["limit=", _, ""]
        select new ReachedLimit(component, words[1], series.Value);
}
