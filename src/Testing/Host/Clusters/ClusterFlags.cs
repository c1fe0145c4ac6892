using System.Diagnostics.CodeAnalysis;
using MiniKube.ControlPlane.ApiServer.Composition;
using MiniKube.ControlPlane.CloudControllerManager;
using MiniKube.ControlPlane.ControllerManager;
using MiniKube.ControlPlane.Scheduler.Configuration;
using MiniKube.ControlPlane.Store;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Kinds.Local;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Planning;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Testing.Host.Simulation;
using MiniKube.Testing.Host.Tuning;

namespace MiniKube.Testing.Host.Clusters;

/// <summary>The options of the components of a cluster: the flags of <c>mk up</c>, changed for one process on loopback, and then by the
/// user. Each method throws a <see cref="FlagException"/> for a flag that the component refuses.</summary>
internal sealed class ClusterFlags(ClusterSettings settings, ClusterPaths paths, ClusterPorts ports)
{
    /// <summary>There is no other member to try, so a call waits even if a busy machine delays the store.</summary>
    private static readonly TimeSpan StorePatience = TimeSpan.FromMinutes(1);

    private static readonly ClusterPlan Plan =
        LocalKind.Definition.PlanOf(new ClusterSpec { Stores = 1, ApiServers = 1, Schedulers = 1, ControllerManagers = 1 });

    /// <summary>The host needs these as they are.</summary>
    private static readonly string[] Reserved =
    [
        "--bind-address", "--secure-port", "--etcd-servers", "--etcd-cafile", "--etcd-certfile", "--etcd-keyfile", "--client-ca-file",
        "--tls-cert-file", "--tls-private-key-file", "--kubeconfig", "--help", "--version",
    ];

    private string StoreUrl => $"https://127.0.0.1:{ports.Store}";

    private string Tenancy => settings.MultiTenant ? "--multi-tenant=true" : "--multi-tenant=false";

    /// <summary>The scheduler and the controllers emulate the same release as the API server.</summary>
    private IEnumerable<string> Emulation => settings.ApiServerFlags.Where(flag => NameOf(flag) == "--emulated-version");

    public StoreOptions Store()
    {
        var member = new StoreMember("store-1", paths.Store(1), StoreUrl, $"https://127.0.0.1:{ports.StorePeer}");
        var options = Bind<StoreOptions>(StoreProcess.Of(1, Plan, paths), member.Flags(StoreMember.InitialCluster([member])), []);
        return options with
        {
            ListenMetricsUrls = [],
            BackupDir = "",
            DiskReserveBytes = 0,
            UnsafeNoFsync = settings.IsTemporary,
            MaxTxnOps = StandardObjectsCopy.MaxObjects,
        };
    }

    public ApiServerOptions ApiServer() => ForTests(Bind<ApiServerOptions>(ApiServerProcess.Of(1, Plan, paths),
        [
            "--bind-address=127.0.0.1", $"--secure-port={ports.Api}", $"--etcd-servers={StoreUrl}", Tenancy,
            .. SimulationFlags.OfApiServer(settings.Nodes, settings.QuickEviction),
        ],
        settings.ApiServerFlags));

    public SchedulerOptions Scheduler() => Bind<SchedulerOptions>(SchedulerProcess.Of(1, Plan, paths),
        ["--leader-elect=false", "--secure-port=0", Tenancy, .. Emulation], settings.SchedulerFlags);

    public ControllerManagerOptions ControllerManager() => Bind<ControllerManagerOptions>(ControllerManagerProcess.Of(1, Plan, paths),
        [
            "--leader-elect=false", "--secure-port=0", Tenancy, .. Emulation,
            .. SimulationFlags.OfControllerManager(settings.Nodes, settings.QuickEviction),
            // The add-on that this controller starts needs real nodes, and Kubernetes does not have it.
            $"--controllers={string.Join(',', settings.Controllers.Append("-gateway-addon-controller"))}",
        ],
        settings.ControllerManagerFlags);

    public CloudControllerManagerOptions CloudControllerManager(string config) => Bind<CloudControllerManagerOptions>(
        CloudControllerManagerProcess.Of(1, paths), ["--leader-elect=false", "--secure-port=0", Tenancy, $"--cloud-config={config}"], []);

    /// <summary>Waits for a slow store. Without tenants, it leaves out the guards too, so that a test can act as any node.</summary>
    public static ApiServerOptions ForTests(ApiServerOptions options) => options with
    {
        Protections = options.HasTenants,
        TrustsLoopback = true,
        Store = options.Store with { AttemptTimeout = StorePatience, WriteBudget = StorePatience, ReadBudget = StorePatience },
    };

    private static T Bind<[DynamicallyAccessedMembers(FlagBinder.Needed)] T>(ProcessSpec planned, IReadOnlyList<string> own,
        IReadOnlyList<string> users)
        where T : class
    {
        var program = Path.GetFileName(planned.FileName);
        if (users.Select(NameOf).Intersect(Reserved, StringComparer.Ordinal).FirstOrDefault() is { } reserved)
            throw new FlagException($"{program}: {reserved} cannot be set in a test cluster");
        var bound = FlagBinder.Bind<T>(program, Replace(Replace(planned.Arguments, own), users), "MK", environment: _ => null);
        return bound.Options
            ?? throw new FlagException($"{program}: {bound.Text.Split('\n')[0].Replace("Error: ", "", StringComparison.Ordinal)}");
    }

    private static string[] Replace(IEnumerable<string> flags, IReadOnlyList<string> replacements) =>
        [.. flags.Where(flag => !replacements.Any(r => NameOf(r) == NameOf(flag))), .. replacements];

    private static string NameOf(string flag) => flag.Split('=')[0];
}
