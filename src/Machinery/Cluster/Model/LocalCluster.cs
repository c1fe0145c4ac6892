using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster.Planning;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Model;

/// <summary>One cluster, as seen from this machine: its plan, its state folder and its processes. The higher layers take it as their
/// parameter, to start, observe or break the cluster. Everything that a cluster is made of lies in the state folder, so any program can
/// open one that is running.</summary>
public sealed class LocalCluster
{
    /// <exception cref="ClusterException">The numbers of the spec are out of range.</exception>
    public LocalCluster(ClusterKind kind, ClusterSpec spec, ClusterPaths paths, TimeProvider time)
    {
        (Kind, Paths, Time) = (kind, paths, time);
        Plan = kind.PlanOf(spec);
        Plan.Validate();
        Processes = [.. Plan.Processes(paths).Select(p => new ClusterProcess(p, paths, time))];
    }

    public ClusterKind Kind { get; }

    public ClusterPlan Plan { get; }

    public ClusterSpec Spec => Plan.Spec;

    public ClusterPaths Paths { get; }

    /// <summary>How long a start waits for each of the API, the nodes and the add-ons.</summary>
    public TimeSpan Timeout { get; init; } = DefaultTimeout;

    /// <summary>Who may use the cluster besides root. A start gives them its files.</summary>
    public SudoUser? User { get; init; }

    /// <summary>Whether the user has typed <c>mk join</c>, so that advice names that command.</summary>
    public bool IsJoin { get; init; }

    public static TimeSpan DefaultTimeout { get; } = TimeSpan.FromMinutes(5);

    /// <summary>Every process, running or not, in the order in which they are started.</summary>
    public IReadOnlyList<ClusterProcess> Processes { get; }

    public TimeProvider Time { get; }

    public IClusterMonitor Monitor => Kind.MonitorOf(this);

    internal INodeProvider Nodes => Kind.NodesOf(this);

    /// <summary>Empty unless the cluster was started with <c>docker compose</c>.</summary>
    internal IEnumerable<ClusterContainer> Containers =>
        Processes.Select(p => p.Container).OfType<ClusterContainer>().DistinctBy(c => c.Name);

    /// <summary>The same cluster with other settings.</summary>
    /// <exception cref="ClusterException">They are not valid.</exception>
    public LocalCluster With(ClusterSpec spec) => new(Kind, spec, Paths, Time) { Timeout = Timeout, User = User };

    /// <param name="name">On a machine of <c>mk init</c>, the machine's name can be left out: <c>store</c>.</param>
    /// <exception cref="ClusterException">There is no process of that name.</exception>
    public ClusterProcess Process(string name) =>
        Processes.FirstOrDefault(p => p.Name == name || p.Name == Plan.ProcessName(name))
        ?? throw new ClusterException(
            $"process \"{name}\" not found; the processes are {string.Join(", ", Processes.Select(p => p.Name))}");

    /// <summary>From 1; 0 if the name is not that of a node.</summary>
    public int NodeNumber(string name) => Plan.NodeNumbers.FirstOrDefault(n => Plan.NodeName(n) == name);

    /// <exception cref="ClusterException">There is no node of that name.</exception>
    public int RequireNode(string name) => NodeNumber(name) is > 0 and var node ? node : throw new ClusterException(
        $"node \"{name}\" not found; the nodes are {string.Join(", ", Plan.NodeNumbers.Select(Plan.NodeName))}");

    /// <summary>The processes of a node, its static pods last, or the one process of that name. All processes of a machine of
    /// <c>mk init</c> belong to its node.</summary>
    /// <exception cref="ClusterException">There is no node or process of that name.</exception>
    public IEnumerable<ClusterProcess> ProcessesOf(string name) =>
        NodeNumber(name) is > 0 and var node
            ? Processes.Where(p => Plan.NodeOf(p.Spec) == node).OrderBy(p => p.Spec.StaticPod is not null)
            : [Process(name)];

    /// <summary>A client with the administrator's identity. The caller disposes it.</summary>
    public KubeClient Connect() => KubeClient.FromKubeConfig(Paths.AdminKubeconfig);

    /// <summary>For the requests of a start or a change, which wait for a slow or unavailable API until <see cref="Timeout"/>.</summary>
    public KubeClientOptions PatientOptions => new KubeClientOptions().Patiently(Timeout);

    /// <summary>Like <see cref="Connect"/>, with <see cref="PatientOptions"/>.</summary>
    public KubeClient ConnectPatiently() => KubeClient.FromKubeConfig(Paths.AdminKubeconfig, PatientOptions);

    /// <summary>A client with the identity of this machine's node, which workers have too. The caller disposes it.</summary>
    public KubeClient ConnectAsNode(KubeClientOptions? options = null) =>
        KubeClient.FromKubeConfig(Paths.Kubeconfig($"kubelet-{Plan.NodeName(1)}"), options);
}
