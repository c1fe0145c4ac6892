namespace MiniKube.Machinery.Cluster.Processes;

public enum ProcessKind
{
    Store,
    ApiServer,
    LoadBalancer,
    Scheduler,
    ControllerManager,
    CloudControllerManager,
    Containerd,
    Kubelet,
    Proxy,
    Console,
    Resolver,
    Agent,

    /// <summary>Contains the control plane of a simulated cluster.</summary>
    Host,

    /// <summary>Not a process, but shown like one: the host simulates it.</summary>
    SimulatedNode,
}

/// <summary>A process of the cluster: how it is started, and where it listens.</summary>
public sealed record ProcessSpec
{
    /// <summary>Unique in the cluster: <c>store-1</c>, <c>kubelet-node-2</c>, <c>haproxy</c>.</summary>
    public required string Name { get; init; }

    public required ProcessKind Kind { get; init; }

    public required string FileName { get; init; }

    public required IReadOnlyList<string> Arguments { get; init; }

    public IReadOnlyDictionary<string, string> Environment { get; init; } = new Dictionary<string, string>();

    /// <summary>The name of the network and mount namespaces it runs in, or null for the machine's own.</summary>
    public string? NetworkNamespace { get; init; }

    /// <summary>The container that it runs in, which also provides its network namespace; null without containers.</summary>
    public string? Container { get; init; }

    /// <summary>Where it listens: a URL.</summary>
    public required string Address { get; init; }

    /// <summary>The URL that responds with 200 while the process is healthy, or null if it has none.</summary>
    public string? HealthUrl { get; init; }

    public required string LogFile { get; init; }

    /// <summary>The number of its node, from 1; 0 for the control plane.</summary>
    public int Node { get; init; }

    /// <summary>Null unless it is a process of the control plane that a kubelet runs.</summary>
    public StaticPod? StaticPod { get; init; }

    /// <summary>The systemd unit that keeps it running, such as <c>mk-store.service</c>; null if systemd does not.</summary>
    public string? Unit { get; init; }

    /// <summary>Whether it stays out of the cgroups and groups of the machine's real cluster, even if root starts it.</summary>
    public bool IsUnprivileged { get; init; }

    /// <summary>The components that a <see cref="ProcessKind.Host"/> contains; empty for other processes.</summary>
    public IReadOnlyList<string> Components { get; init; } = [];

    /// <summary>The node that it fails with; 0 for none.</summary>
    public int RunsOn => StaticPod?.Node ?? Node;
}
