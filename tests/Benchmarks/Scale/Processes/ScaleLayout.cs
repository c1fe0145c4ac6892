using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Kinds.Local;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Pki;
using MiniKube.Machinery.Cluster.Planning;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Simulated;

namespace MiniKube.Benchmarks.Scale.Processes;

/// <summary>A process to start.</summary>
/// <param name="Component">Under which name its memory and CPU time are reported.</param>
internal sealed record Launch(string Name, string Component, string Program, IReadOnlyList<string> Arguments,
    IReadOnlyDictionary<string, string> Environment);

/// <summary>The processes of <c>mk up</c>, with their certificates, flags and runtime settings, on free ports of 127.0.0.1. Both sides get
/// the same flags.</summary>
/// <param name="ports">Those of a saved cluster; null for new ones.</param>
internal sealed class ScaleLayout(Side side, ClusterPaths paths, int clusterNodes, int[]? ports)
{
    public const int Stores = 3, PortCount = 3 + (3 * Stores);

    /// <summary>From this many nodes on, a simulator gets more memory.</summary>
    private const int ManyNodes = 1000;

    /// <summary>Each simulator has its own range of node addresses, below that of the Services.</summary>
    public const int MaxSimulators = 90;

    /// <summary>The originals lack the first five. The others have Kubernetes' defaults here.</summary>
    private static readonly string[] LeftOut =
    [
        "--backup-dir", "--nospace-auto-disarm", "--control-plane-endpoint", "--history-retention", "--leader-elect-identity",
        "--leader-elect-lease-duration", "--leader-elect-renew-deadline", "--leader-elect-retry-period",
    ];

    private static readonly string[] ClientRate = ["--kube-api-qps=5000", "--kube-api-burst=5000"];

    private readonly ClusterPlan _plan = LocalKind.Definition.PlanOf(new ClusterSpec { Stores = Stores, PodCidr = "10.128.0.0/9" });
    private readonly int[] _ports = ports ?? LoopbackPorts.Free(PortCount);

    public int[] Ports => [.. _ports];

    public int ApiPort => _ports[0];

    public string AdminKubeconfig => paths.AdminKubeconfig;

    public void WriteCredentials()
    {
        paths.CreateFolders();
        new ClusterPki(paths, TimeProvider.System)
            .Ensure(new PkiPlan { ServerUrl = $"https://127.0.0.1:{ApiPort}", ApiServerNames = [], StoreNames = [], Nodes = [] });
    }

    /// <param name="n">From 1.</param>
    public string StoreMetrics(int n) => $"http://127.0.0.1:{_ports[(3 * n) + 2]}";

    public Launch Store(int n) => From(StoreProcess.Of(n, _plan, paths), $"store {n}", side.Store,
    [
        .. Member(n).Flags(StoreMember.InitialCluster(Members())), $"--listen-metrics-urls={StoreMetrics(n)}",
        "--quota-backend-bytes=8589934592",
    ]);

    /// <summary>kube-apiserver refuses to advertise a loopback address, so it gets one that is reserved for examples.</summary>
    public Launch ApiServer() => From(ApiServerProcess.Of(1, _plan, paths), ProcessUsage.ApiServer, side.ApiServer,
    [
        "--bind-address=127.0.0.1", "--advertise-address=192.0.2.1", $"--secure-port={ApiPort}",
        $"--etcd-servers={string.Join(',', Members().Select(member => member.ClientUrl))}", "--enable-admission-plugins=NodeRestriction",
    ]);

    public Launch Scheduler() =>
        From(SchedulerProcess.Of(1, _plan, paths), ProcessUsage.Scheduler, side.Scheduler, [$"--secure-port={_ports[1]}", .. ClientRate]);

    public Launch ControllerManager() => From(ControllerManagerProcess.Of(1, _plan, paths), ProcessUsage.ControllerManager,
        side.ControllerManager, [$"--secure-port={_ports[2]}", "--use-service-account-credentials=true", .. ClientRate]);

    /// <summary>The simulator stands for other machines, so it saves CPU time rather than memory, and does not stop for long.</summary>
    /// <param name="n">From 1.</param>
    public Launch Simulator(int n, int nodes) => new($"simulator-{n}", "simulator", paths.Binary("mk-simulator"),
    [
        $"--kubeconfig={AdminKubeconfig}", $"--nodes={nodes}", $"--pool=pool{n}", $"--node-cidr=10.{n}.0.0/16", "--share-connection=false",
        $"--node-ca-cert-file={paths.PkiFile("ca.crt")}", $"--node-ca-key-file={paths.PkiFile("ca.key")}",
    ], new Dictionary<string, string>(RuntimeSettings.Server)
    {
        ["DOTNET_GCgen0size"] = clusterNodes < ManyNodes ? "4000000" : "20000000",
        ["DOTNET_GCConserveMemory"] = "0",
        ["DOTNET_gcConcurrent"] = "1",

        // Otherwise .NET sends a ping after each renewal of a Lease to measure the round trip, which a kubelet in Go does not.
        ["DOTNET_SYSTEM_NET_HTTP_SOCKETSHTTPHANDLER_HTTP2FLOWCONTROL_DISABLEDYNAMICWINDOWSIZING"] = "1",

        // Otherwise each handshake searches all authorities of the machine.
        ["SSL_CERT_FILE"] = paths.PkiFile("ca.crt"),
        ["SSL_CERT_DIR"] = paths.Run,
    });

    /// <summary>Every process that a run may start.</summary>
    public IEnumerable<Launch> All() =>
    [
        .. Enumerable.Range(1, Stores).Select(Store), ApiServer(), Scheduler(), ControllerManager(),
        .. Enumerable.Range(1, MaxSimulators).Select(n => Simulator(n, 1)),
    ];

    /// <param name="flags">They replace those of the same names.</param>
    private static Launch From(ProcessSpec usual, string component, string program, string[] flags) => new(usual.Name, component, program,
        [.. usual.Arguments.ExceptBy(LeftOut.Concat(flags.Select(NameOf)), NameOf), .. flags], usual.Environment);

    private static string NameOf(string flag) => flag.Split('=')[0];

    private IEnumerable<StoreMember> Members() => Enumerable.Range(1, Stores).Select(Member);

    private StoreMember Member(int n) =>
        new($"store-{n}", paths.Store(n), $"https://127.0.0.1:{_ports[3 * n]}", $"https://127.0.0.1:{_ports[(3 * n) + 1]}");
}
