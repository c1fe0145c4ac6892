using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.ApiServer.Http.Pipeline;
using MiniKube.ControlPlane.ControllerManager;
using MiniKube.ControlPlane.ControllerManager.Composition;
using MiniKube.ControlPlane.Scheduler;
using MiniKube.ControlPlane.Scheduler.Queue;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster;
using MiniKube.Node.Simulator;
using MiniKube.Node.Simulator.Behaviors;
using MiniKube.Node.Simulator.Running;
using MiniKube.Testing.Host.Clusters;
using MiniKube.Testing.Host.Journal;
using MiniKube.Testing.Host.Observation;
using MiniKube.Testing.Host.Simulation;

namespace MiniKube.Testing.Host.Rehearsing;

/// <summary>The hosted cluster that has the copy. Its scheduler and controllers start anew for each fault, so they remember no other.
/// </summary>
internal sealed class CopyCluster : IAsyncDisposable
{
    /// <summary>How many quiet periods in a row count as rest: if pods are missing, if a retry may still bring them back, and if a
    /// component seems to have work left.</summary>
    public const int Patient = 10, AwaitingRetry = 50, VeryPatient = 250;

    private static readonly RestRequest QuietPeriod = new() { QuietSeconds = 0.03, TimeoutSeconds = 600 };
    private static readonly TimeSpan Never = TimeSpan.FromDays(1);

    /// <summary>Evictions by taints are left out, because they wait for minutes. So is the garbage collector, because owners are missing.
    /// </summary>
    private static readonly string[] Controllers =
    [
        "deployment-controller", "replicaset-controller", "replicationcontroller-controller", "statefulset-controller",
        "daemonset-controller", "job-controller", "disruption-controller", "node-lifecycle-controller",
        "persistentvolume-binder-controller", "ephemeral-volume-controller", "resourceclaim-controller",
    ];

    private readonly HostedCluster _cluster;
    private readonly ILoggerFactory _logs;
    private readonly RunningComponents _nodes;
    private readonly ConcurrentDictionary<string, Rejection> _rejections = new(StringComparer.Ordinal);
    private RunningComponents? _workers;

    /// <summary>Work that was never done, and is no longer waited for.</summary>
    private readonly HashSet<string> _stuck = new(StringComparer.Ordinal);
    private HashSet<string> _stuckInCopy = [];

    private CopyCluster(HostedCluster cluster, CopyStore store, ILoggerFactory logs) =>
        (_cluster, Store, _logs, _nodes) = (cluster, store, logs, new RunningComponents(logs));

    public CopyStore Store { get; }

    public SimulatorControl Simulator { get; } = new();

    public KubeClient Client => _cluster.Admin;

    public RequestJournal Journal => _cluster.Parts.Journal;

    /// <summary>Returns when the nodes have been taken over. The scheduler and the controllers do not run yet.</summary>
    public static async Task<CopyCluster> StartAsync(IEnumerable<string> objects, string folder, ILoggerFactory logs,
        CancellationToken cancellationToken)
    {
        CopyStore? store = null;
        var settings = new ClusterSettings
        {
            Nodes = 0,
            Controllers = [],
            Scheduler = false,
            IsTemporary = true,
            ApiServerFlags = ["--disable-admission-plugins=ServiceAccount", "--history-retention=0s", "--etcd-compaction-interval=15s"],
            Filter = new Stage("no events", DropEventsAsync),
            Seed = (storage, stop) => (store = new CopyStore(storage))
                .PutAsync(new CopyLoader(storage, TimeProvider.System.GetUtcNow()).Load(objects), stop),
        };
        var hosted = await HostedCluster.StartAsync(settings, new ClusterPaths(folder), ClusterPorts.Free(), logs, cancellationToken);
        var cluster = new CopyCluster(hosted, store!, logs);
        cluster.Simulator.Rules.Add(new PodRuleSpec(Takeover.With(null, Takeover.KeepRunning, "true")));
        var options = ClusterSimulation.Options(0, hosted.Paths, controllers: null) with
        {
            NodeGroup = "system:masters",
            LeaseInterval = TimeSpan.FromHours(1),
        };
        await cluster._nodes.StartAsync(services => services.AddSimulator(options, cluster.Simulator));
        await cluster._nodes.UntilAsync(cluster.Simulator.Ready.WaitAsync, cancellationToken);
        return cluster;
    }

    /// <summary>The delays that only protect a real control plane are shortened.</summary>
    public async Task StartWorkersAsync(CancellationToken cancellationToken)
    {
        var hasQuotas = (await Store.ListAsync<ResourceQuota>(cancellationToken)).Count > 0;
        var controllers = new ControllerManagerOptions
        {
            Process = new()
            {
                Kubeconfig = _cluster.Paths.AdminKubeconfig,
                Controllers = hasQuotas ? [.. Controllers, "resourcequota-controller"] : Controllers,
                KubeApiQps = 1e6,
                SecurePort = 0,
                LeaderElection = new() { LeaderElect = false },
            },
            NodeMonitorGracePeriod = Never,
            NodeStartupGracePeriod = Never,
            NodeEvictionRate = 1e6,
            SecondaryNodeEvictionRate = 1e6,
            SkipJobBackoff = true,
        };
        var scheduler = new ControlPlane.Scheduler.Configuration.SchedulerOptions
        {
            Kubeconfig = _cluster.Paths.AdminKubeconfig,
            SecurePort = 0,
            LeaderElection = new() { LeaderElect = false },
            Queue = new QueueOptions { InitialBackoff = TimeSpan.FromMilliseconds(10), MaxBackoff = TimeSpan.FromMilliseconds(50) },
            Diagnosed = (pod, diagnosis) => _rejections[pod.Uid] = new Rejection(diagnosis.DescribeFilters(), diagnosis.Causes()),
        };
        _rejections.Clear();
        _workers = new RunningComponents(_logs);
        await _workers.StartAsync(services => services.AddControllerManager(controllers).AddScheduler(scheduler));
    }

    /// <summary>Stops the scheduler and the controllers, and makes the present state the one that each fault starts from.</summary>
    public async Task SaveAsync(CancellationToken cancellationToken)
    {
        await StopWorkersAsync();
        await Store.SaveAsync(cancellationToken);
        _stuckInCopy = [.. _stuck];
    }

    /// <summary>Stops the scheduler and the controllers, and undoes a fault.</summary>
    public async Task RestoreAsync(IEnumerable<string> revived, CancellationToken cancellationToken)
    {
        await StopWorkersAsync();
        await Store.RestoreAsync(cancellationToken);
        _stuck.IntersectWith(_stuckInCopy);
        foreach (var node in revived) await Simulator.WaitForNodeAsync(node, isAlive: true, cancellationToken);
    }

    public Task<Moment> ReadAsync(CancellationToken cancellationToken) => Moment.ReadAsync(Store, _rejections, cancellationToken);

    /// <summary>Waits for rest. The state shows most work that is left. For the rest, the quiet periods are stretched under load.</summary>
    /// <param name="serving">The number of pods that serve if all is well. With fewer, the wait is more patient.</param>
    /// <exception cref="ClusterException">The cluster does not come to rest.</exception>
    public async Task<Moment> RestAsync(int serving, CancellationToken cancellationToken, int patience = Patient)
    {
        var (sequence, quiet, needed) = (-1L, 0, 0);
        Moment? moment = null;
        while (moment is null || quiet < needed)
        {
            var rest = await new RestWait(Journal, QuietPeriod).RunAsync(cancellationToken);
            if (!rest.AtRest) throw new ClusterException($"the copy does not come to rest, because {rest.Message}");
            if (_workers is { Ended.IsCompleted: true }) await _workers.StopAsync();
            if (rest.Sequence != sequence || moment is null)
            {
                (moment, sequence, quiet) = (await ReadAsync(cancellationToken), rest.Sequence, 0);
                needed = !_stuck.IsSupersetOf(moment.Outstanding()) ? VeryPatient
                    : moment.Serving < serving || (serving > 0 && moment.Pods.Exists(Moment.IsUnplaced)) ? patience : 1;
            }

            quiet++;
        }

        _stuck.UnionWith(moment.Outstanding());
        return moment;
    }

    public async ValueTask DisposeAsync()
    {
        if (_workers is not null) await _workers.DisposeAsync();
        await _nodes.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    /// <summary>Events would be half of all writes, and no verdict uses them. Their writers do not read the response.</summary>
    private static Task DropEventsAsync(Exchange exchange, Handler next) =>
        exchange is { Info.ResourceName: "events", Http.Request.Method: not "GET" }
            ? exchange.Http.Request.Body.CopyToAsync(Stream.Null, exchange.Http.RequestAborted)
            : next(exchange);

    private async Task StopWorkersAsync()
    {
        if (_workers is not null) await _workers.StopAsync();
        _workers = null;
    }
}
