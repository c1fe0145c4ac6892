namespace MiniKube.Machinery.Cluster.Planning;

/// <summary>Where the processes of the control plane listen. On one machine they differ by port. In the layout of kubeadm, process
/// <c>n</c> of each kind is on control-plane node <c>n</c>, and has the usual port. So do those of a machine of <c>mk init</c>.
/// </summary>
public sealed class ControlPlaneAddresses(ClusterPlan plan)
{
    public const int StoreClientPort = 2379;
    public const int StorePeerPort = 2380;
    public const int StoreMetricsPort = 2381;
    public const int ControllerManagerPort = 10257;
    public const int CloudControllerManagerPort = 10258;
    public const int SchedulerPort = 10259;

    public static IReadOnlyList<int> StorePorts { get; } = [StoreClientPort, StorePeerPort, StoreMetricsPort];

    /// <summary>These serve metrics without asking for credentials.</summary>
    public static IReadOnlyList<int> OpenPorts { get; } = [StoreMetricsPort, ControllerManagerPort, SchedulerPort];

    /// <summary>The port of the n-th process of a kind, if all are on one machine.</summary>
    public static int SharedPort(int usual, int n) => usual + (10 * (n - 1));

    public string Host(int n) => plan.Host(n);

    /// <param name="usual">The port of the first process of the kind.</param>
    public int Port(int usual, int n) => plan.Port(usual, n);

    public string Store(int n) => $"https://{plan.Store(n).Host}:{plan.Store(n).ClientPort}";

    public string StorePeer(int n) => $"https://{plan.Store(n).Host}:{plan.Store(n).PeerPort}";

    public string StoreMetrics(int n) => $"http://{Host(n)}:{Port(StoreMetricsPort, n)}";

    /// <summary>All members, separated by commas.</summary>
    public string Stores => string.Join(',', Enumerable.Range(1, plan.Spec.Stores).Select(Store));

    public (string Host, int Port) ApiServer(int n) => plan.ApiServer(n);
}
