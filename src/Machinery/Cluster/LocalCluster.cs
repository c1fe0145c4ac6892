using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster.Faults;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Lifecycle;
using MiniKube.Machinery.Cluster.Machine;
using MiniKube.Machinery.Cluster.Observation;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Machinery.Cluster;

/// <summary>Removes all pods of a node through its container runtime, whose protocol (CRI) this library does not speak.</summary>
/// <returns>How many pods were removed.</returns>
public delegate Task<int> PodRemover(string runtimeSocket, CancellationToken cancellationToken);

/// <summary>A cluster on this machine, with or without containers. Plan it with a <see cref="ClusterSpec"/>, start it, observe it, break
/// it, stop it. Everything it is made of lies in one state folder, so any program can open a running cluster. Nothing stays resident on its
/// behalf in this process.</summary>
public sealed class LocalCluster
{
    private static readonly TimeSpan LeaderLimit = TimeSpan.FromSeconds(2);

    /// <exception cref="ClusterException">The numbers of the spec are out of range.</exception>
    public LocalCluster(ClusterSpec spec, ClusterPaths paths, TimeProvider time)
    {
        spec.Validate();
        (Spec, Paths, Time) = (spec, paths, time);
        Faults = new ClusterFaults(this, time);
        Processes = [.. ClusterLayout.Plan(spec, paths).Select(p => new ClusterProcess(p, paths, time))];
    }

    public ClusterSpec Spec { get; }

    public IClusterKind Kind => Spec.Kind;

    public ClusterPaths Paths { get; }

    /// <summary>How long <see cref="StartAsync"/> waits for each of the API, the nodes and the add-ons.</summary>
    public TimeSpan Timeout { get; init; } = DefaultTimeout;

    /// <summary>Who may use the cluster besides root. <see cref="StartAsync"/> gives them its files.</summary>
    public SudoUser? User { get; init; }

    /// <summary>Whether the user has typed <c>mk join</c>, so that advice names that command.</summary>
    public bool IsJoin { get; init; }

    public static TimeSpan DefaultTimeout { get; } = TimeSpan.FromMinutes(5);

    /// <summary>Every process, running or not, in the order in which they are started.</summary>
    public IReadOnlyList<ClusterProcess> Processes { get; }

    /// <summary>Cut connections, full disks and slow disks.</summary>
    public ClusterFaults Faults { get; }

    internal TimeProvider Time { get; }

    internal INodeProvider Nodes => Kind.NodesOf(this);

    internal IClusterMonitor Monitor => Kind.MonitorOf(this);

    /// <summary>Empty unless the cluster was started with <c>docker compose</c>.</summary>
    internal IEnumerable<ClusterContainer> Containers =>
        Processes.Select(p => p.Container).OfType<ClusterContainer>().DistinctBy(c => c.Name);

    /// <summary>Opens the cluster that was started from a state folder.</summary>
    /// <exception cref="ClusterException">There is none.</exception>
    public static LocalCluster Open(ClusterPaths paths, TimeProvider time) =>
        new(ClusterSpec.Load(paths) ?? throw new ClusterException(
            $"no cluster found in {paths.Root}; " + (Directory.Exists(paths.Backups) || Directory.Exists(paths.Volumes)
                ? "to use the data that is kept there, run `mk join` or `mk init --restore`"
                : "start one with `mk up`, or without root with `mk up --simulated`")), paths, time);

    /// <param name="name">On a machine of <c>mk init</c>, the machine's name can be left out: <c>store</c>.</param>
    /// <exception cref="ClusterException">There is no process of that name.</exception>
    public ClusterProcess Process(string name) =>
        Processes.FirstOrDefault(p => p.Name == name || p.Name == Spec.Topology.ProcessName(name))
        ?? throw new ClusterException(
            $"process \"{name}\" not found; the processes are {string.Join(", ", Processes.Select(p => p.Name))}");

    /// <summary>From 1; 0 if the name is not that of a node.</summary>
    public int NodeNumber(string name) => Spec.NodeNumbers.FirstOrDefault(n => Spec.NodeName(n) == name);

    /// <exception cref="ClusterException">There is no node of that name.</exception>
    public int RequireNode(string name) => NodeNumber(name) is > 0 and var node ? node : throw new ClusterException(
        $"node \"{name}\" not found; the nodes are {string.Join(", ", Spec.NodeNumbers.Select(Spec.NodeName))}");

    /// <summary>The processes of a node, its static pods last, or the one process of that name. All processes of a machine of
    /// <c>mk init</c> belong to its node.</summary>
    /// <exception cref="ClusterException">There is no node or process of that name.</exception>
    public IEnumerable<ClusterProcess> ProcessesOf(string name) =>
        NodeNumber(name) is > 0 and var node
            ? Processes.Where(p => Spec.Topology.NodeOf(p.Spec) == node).OrderBy(p => p.Spec.StaticPod is not null)
            : [Process(name)];

    /// <summary>Kills all containers of a node with their shims, as a power failure does. Returns the number of pods.</summary>
    public int KillContainers(string node) => Leftovers.KillShims(Paths.ContainerdSocket(NodeNumber(node)),
        ProcessFinder.NamespaceOf(ProcessesOf(node).First().Container is { } own ? $"/proc/{own.RequirePid()}" : "/proc/self"));

    /// <summary>Shuts a node down gracefully: its kubelet terminates the pods, and then its other processes are stopped.</summary>
    /// <exception cref="ClusterException">There is no such node, or its kubelet is not running.</exception>
    public async Task ShutDownAsync(string node, CancellationToken cancellationToken)
    {
        RequireNode(node);
        var kubelet = ProcessesOf(node).First(p => p.Spec.Kind == ProcessKind.Kubelet);
        if (!await kubelet.StopAsync(KubeletProcess.ShutdownGrace * 3, Signal.Power, cancellationToken).ConfigureAwait(false))
            throw new ClusterException($"{kubelet.Name} is not running, so it cannot end the pods");
        foreach (var process in ProcessesOf(node).Reverse()) await process.StopAsync(cancellationToken).ConfigureAwait(false);
        KillContainers(node);
    }

    /// <summary>A client with the administrator's identity. The caller disposes it.</summary>
    public KubeClient Connect() => KubeClient.FromKubeConfig(Paths.AdminKubeconfig);

    /// <summary>For the requests of a start or a change, which wait for a slow or unavailable API until <see cref="Timeout"/>.</summary>
    public KubeClientOptions PatientOptions => new KubeClientOptions().Patiently(Timeout);

    /// <summary>Like <see cref="Connect"/>, with <see cref="PatientOptions"/>.</summary>
    public KubeClient ConnectPatiently() => KubeClient.FromKubeConfig(Paths.AdminKubeconfig, PatientOptions);

    /// <summary>A client with the identity of this machine's node, which workers have too. The caller disposes it.</summary>
    public KubeClient ConnectAsNode(KubeClientOptions? options = null) =>
        KubeClient.FromKubeConfig(Paths.Kubeconfig($"kubelet-{Spec.NodeName(1)}"), options);

    /// <summary>Starts whatever is not running, and returns when every node is Ready or locked out. Needs root, unless the
    /// cluster is simulated.</summary>
    /// <exception cref="ClusterException">A step failed, or the cluster did not become ready.</exception>
    public Task StartAsync(Progress progress, CancellationToken cancellationToken) =>
        Kind.Lifecycle.StartAsync(this, progress, cancellationToken);

    /// <summary>The status of every process, in the order of <see cref="Processes"/>, and then of every simulated node.</summary>
    /// <param name="sample">How long to measure the CPU usage; zero to leave it out.</param>
    public Task<IReadOnlyList<ProcessStatus>> ReadStatusAsync(TimeSpan sample, CancellationToken cancellationToken) =>
        Monitor.ReadStatusAsync(sample, cancellationToken);

    /// <summary>The store member, scheduler or controller manager that leads. Null if there is none, or if nobody says so within two
    /// seconds.</summary>
    public async Task<string?> FindLeaderAsync(ProcessKind kind, CancellationToken cancellationToken)
    {
        using var http = HealthProbe.CreateClient(LeaderLimit);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(LeaderLimit);
        return await new RoleReader(this, http).FindLeaderAsync(kind, limit.Token).ConfigureAwait(false);
    }

    /// <summary>
    /// Stops every process, and removes everything outside the state folder: pods, mounts, cgroups and networks. The data stays.
    /// </summary>
    public Task StopAsync(PodRemover removePods, Progress progress, CancellationToken cancellationToken) =>
        Kind.Lifecycle.StopAsync(this, removePods, progress, cancellationToken);
}
