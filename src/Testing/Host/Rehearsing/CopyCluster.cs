using System.Collections.Concurrent;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.ApiServer.Http.Pipeline;
using MiniKube.ControlPlane.ControllerManager;
using MiniKube.ControlPlane.ControllerManager.Composition;
using MiniKube.ControlPlane.Scheduler;
using MiniKube.ControlPlane.Scheduler.Queue;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Hosting.Release;
using MiniKube.Node.Simulator;
using MiniKube.Node.Simulator.Behaviors;
using MiniKube.Node.Simulator.Running;
using MiniKube.Testing.Host.Clusters;
using MiniKube.Testing.Host.Credentials;
using MiniKube.Testing.Host.Observation;
using MiniKube.Testing.Host.Simulation;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Host.Rehearsing;

/// <summary>The hosted cluster that has the copy. Its scheduler and controllers start anew for each fault, so they remember no other.
/// </summary>
internal sealed class CopyCluster : IAsyncDisposable
{
    /// <summary>How many quiet periods in a row count as rest: if pods are missing, if a retry may still bring them back, and if a
    /// component seems to have work left.</summary>
    public const int Patient = 10, AwaitingRetry = 50, VeryPatient = 250;

    private const string Json = "application/json";

    private static readonly RestRequest QuietPeriod = new() { QuietSeconds = 0.03, TimeoutSeconds = 600 };
    private static readonly TimeSpan Never = TimeSpan.FromDays(1);

    /// <summary>Evictions by taints are left out, because they wait for minutes. So is the garbage collector, because owners are missing.
    /// </summary>
    private static readonly string[] Controllers =
    [
        "replicaset-controller", "replicationcontroller-controller", "statefulset-controller", "daemonset-controller", "job-controller",
        "disruption-controller", "node-lifecycle-controller", "persistentvolume-binder-controller", "ephemeral-volume-controller",
        "resourceclaim-controller",
    ];

    private readonly HostedCluster _cluster;
    private readonly ILoggerFactory _logs;
    private readonly RunningComponents _nodes;
    private readonly ConcurrentDictionary<string, Rejection> _rejections = new(StringComparer.Ordinal);

    /// <summary>The pods whose stand-ins were refused. Their operators would try again.</summary>
    private readonly List<Pod> _refusedStandIns = [];
    private RunningComponents? _workers;

    /// <summary>Work that was never done, and is no longer waited for.</summary>
    private readonly HashSet<string> _stuck = new(StringComparer.Ordinal);
    private HashSet<string> _stuckInCopy = [];
    private bool _isSaved;

    private CopyCluster(HostedCluster cluster, ILoggerFactory logs)
    {
        (_cluster, _logs, _nodes) = (cluster, logs, new RunningComponents(logs));
        var patience = TimeSpan.FromSeconds(QuietPeriod.TimeoutSeconds);
        Client = ClusterCredentials.HostClient(cluster.Paths, new KubeClientOptions().Patiently(patience));
    }

    /// <summary>The release whose decisions the scheduler and the controllers make.</summary>
    public required string Release { get; init; }

    public required CopyStore Store { get; init; }

    public required CopyAdmission Admission { get; init; }

    public SimulatorControl Simulator { get; } = new();

    /// <summary>Repeats a request that times out, so that a timeout is not taken for a refusal.</summary>
    public KubeClient Client { get; }

    /// <summary>Returns when the nodes have been taken over. The scheduler and the controllers do not run yet.</summary>
    public static async Task<CopyCluster> StartAsync(IEnumerable<string> objects, string folder, ILoggerFactory logs,
        CancellationToken cancellationToken, string release = KubernetesVersion.Release)
    {
        CopyStore? store = null;
        CopyAdmission? admission = null;
        var settings = new ClusterSettings
        {
            Nodes = 0,
            Controllers = [],
            Scheduler = false,
            IsTemporary = true,
            ApiServerFlags =
            [
                "--disable-admission-plugins=ServiceAccount,MutatingAdmissionWebhook,ValidatingAdmissionWebhook",
                "--history-retention=0s", "--etcd-compaction-interval=15s", $"--emulated-version={release}",
            ],
            Admission = server => admission = new CopyAdmission(server),
            Filter = new Stage("rehearsal",
                (exchange, next) => IsEvent(exchange) ? DropAsync(exchange) : admission!.NoteInvalidPodAsync(exchange, next)),
            Seed = (storage, stop) => (store = new CopyStore(storage))
                .PutAsync(new CopyLoader(storage, TimeProvider.System.GetUtcNow()).Load(objects), stop),
        };
        var hosted = await HostedCluster.StartAsync(settings, new ClusterPaths(folder), ClusterPorts.Free(), logs, cancellationToken);
        var cluster = new CopyCluster(hosted, logs) { Store = store!, Admission = admission!, Release = release };
        cluster.Simulator.Rules.Add(new PodRuleSpec(ObjectAdapter.With(null, ObjectAdapter.KeepRunning, "true")));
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
        List<string> names = [.. Controllers];
        if ((await Store.ListAsync<ResourceQuota>(cancellationToken)).Count > 0) names.Add("resourcequota-controller");

        // No rollout begins after the copy is saved. From then on, this controller would only write statuses that no verdict reads.
        if (!_isSaved) names.Add("deployment-controller");
        var controllers = new ControllerManagerOptions
        {
            Process = new()
            {
                Kubeconfig = _cluster.Paths.AdminKubeconfig,
                Controllers = names,
                KubeApiQps = 1e6,
                SecurePort = 0,
                LeaderElection = new() { LeaderElect = false },
            },
            EmulatedVersion = Release,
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
            EmulatedVersion = Release,
            Queue = new QueueOptions { InitialBackoff = TimeSpan.FromMilliseconds(10), MaxBackoff = TimeSpan.FromMilliseconds(50) },
            Diagnosed = (pod, diagnosis) => _rejections[pod.Uid] = new Rejection(diagnosis.DescribeFilters(), diagnosis.Causes()),
        };
        _rejections.Clear();
        _refusedStandIns.Clear();
        Admission.Refusals.Clear();
        _workers = new RunningComponents(_logs);
        await _workers.StartAsync(services => services.AddControllerManager(controllers).AddScheduler(scheduler));
    }

    /// <summary>Stops the scheduler and the controllers, and makes the present state the one that each fault starts from.</summary>
    public async Task SaveAsync(CancellationToken cancellationToken)
    {
        await StopWorkersAsync();
        await Store.SaveAsync(cancellationToken);
        _stuckInCopy = [.. _stuck];
        _isSaved = true;
    }

    /// <summary>Stops the scheduler and the controllers, and undoes a fault.</summary>
    public async Task RestoreAsync(IEnumerable<string> revived, CancellationToken cancellationToken)
    {
        await StopWorkersAsync();
        await Store.RestoreAsync(cancellationToken);
        _stuck.IntersectWith(_stuckInCopy);
        foreach (var node in revived) await Simulator.WaitForNodeAsync(node, isAlive: true, cancellationToken);
    }

    public async Task<CopySnapshot> ReadAsync(CancellationToken cancellationToken) =>
        Admission.Volumes = await Store.ReadAsync(_rejections, Admission.Refusals, cancellationToken);

    /// <summary>Waits for rest. It skips two waits on the way: for disks that are free, and for retries after a webhook is back.</summary>
    /// <param name="serving">The number of pods that serve if all is well. With fewer, the wait is more patient.</param>
    /// <exception cref="ClusterException">The cluster does not come to rest.</exception>
    public async Task<CopySnapshot> SettleAsync(int serving, CancellationToken cancellationToken, int patience = Patient)
    {
        var retried = new HashSet<string>(StringComparer.Ordinal);
        while (true)
        {
            var snapshot = await WaitUntilIdleAsync(serving, patience, cancellationToken);
            var attached = DiskAttachment.Attach(snapshot);
            foreach (var pod in attached) await Store.PutAsync(pod, cancellationToken);

            var retries = snapshot.Refusals.Values.Where(refusal => IsOver(refusal, snapshot) && retried.Add(refusal.Owner.Uid)).ToList();
            foreach (var refusal in retries) await RetryAsync(refusal, cancellationToken);
            if (attached.Count + retries.Count == 0) return snapshot;
        }
    }

    /// <summary>Creates a pod like this one. For a pod whose controller the copy lacks, that takes room and shows whether there is any.
    /// </summary>
    public async Task CreateLikeAsync(Pod pod, bool isDryRun, CancellationToken cancellationToken)
    {
        var like = ApiJson.Serialize(ObjectAdapter.Like(pod));
        var path = BuiltInResources.Of<Pod>().Path(pod.Namespace) + (isDryRun ? "?dryRun=All" : "");

        // Admission records a refusal.
        var response = await Client.Raw.SendAsync(HttpMethod.Post, path, like, Json, Json, cancellationToken);
        if (!response.IsSuccess && !isDryRun) _refusedStandIns.Add(pod);
    }

    public async ValueTask DisposeAsync()
    {
        if (_workers is not null) await _workers.DisposeAsync();
        await _nodes.DisposeAsync();
        await Client.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    /// <summary>Events would be half of all writes, and no verdict uses them. Their writers do not read the response.</summary>
    private static bool IsEvent(Exchange exchange) => exchange is { Info.ResourceName: "events", Http.Request.Method: not "GET" };

    private static Task DropAsync(Exchange exchange) => exchange.Http.Request.Body.CopyToAsync(Stream.Null, exchange.Http.RequestAborted);

    /// <summary>The state shows most work that is left. For the rest, the quiet periods are stretched under load.</summary>
    private async Task<CopySnapshot> WaitUntilIdleAsync(int serving, int patience, CancellationToken cancellationToken)
    {
        CopySnapshot? snapshot = null;
        HashSet<string> pending = [];
        var sequence = -1L;
        var periodsLeft = 1;
        for (; periodsLeft > 0; periodsLeft--)
        {
            var rest = await new RestWait(_cluster.Parts.Journal, QuietPeriod).RunAsync(cancellationToken);
            if (!rest.AtRest) throw new ClusterException($"the copy does not come to rest, because {rest.Message}");
            if (_workers is { Ended.IsCompleted: true }) await _workers.StopAsync();
            var isUnchanged = rest.Sequence == sequence && pending.Count == 0;
            if (isUnchanged) continue;

            // Something has happened, or is due. A refusal is no change in the journal, so the state is read again.
            var hasChanged = rest.Sequence != sequence;
            sequence = rest.Sequence;
            snapshot = await ReadAsync(cancellationToken);
            pending = new PendingWork(snapshot).Uids();
            pending.ExceptWith(_stuck);
            var lacksPods = snapshot.Serving < serving || (serving > 0 && snapshot.Pods.Exists(CopySnapshot.IsUnplaced));
            if (pending.Count == 0) periodsLeft = lacksPods ? patience : 1;
            else if (hasChanged) periodsLeft = VeryPatient;
        }

        _stuck.UnionWith(pending);
        return snapshot!;
    }

    /// <summary>Whether the webhook that has refused a pod is back.</summary>
    private bool IsOver(Refusal refusal, CopySnapshot snapshot)
    {
        if (refusal.Webhook is not { } webhook) return false;
        var backends = snapshot.PodsIn(webhook.Service.Namespace).Where(webhook.IsServedBy);
        return backends.Any(pod => snapshot.Serves(pod) && Admission.Webhooks.HasStarted(pod));
    }

    /// <summary>Creates an operator's pods again. For any other owner, a change ends its controller's backoff.</summary>
    private async Task RetryAsync(Refusal refusal, CancellationToken cancellationToken)
    {
        Admission.Refusals.TryRemove(refusal.Owner.Uid, out _);
        var standIns = _refusedStandIns.FindAll(pod => CopySnapshot.OwnerReferenceOf(pod)?.Uid == refusal.Owner.Uid);
        _refusedStandIns.RemoveAll(standIns.Contains);
        foreach (var pod in standIns) await CreateLikeAsync(pod, isDryRun: false, cancellationToken);

        var annotations = new JsonObject { [ObjectAdapter.Prefix + "retry"] = Guid.NewGuid().ToString() };
        var patch = new JsonObject { ["metadata"] = new JsonObject { ["annotations"] = annotations } };
        var type = BuiltInResources.ForKind(refusal.Owner.ApiVersion, refusal.Owner.Kind);
        if (type is null) return;
        await Client.Raw.SendAsync(HttpMethod.Patch, type.Path(refusal.Namespace, refusal.Owner.Name),
            Encoding.UTF8.GetBytes(patch.ToJsonString()), "application/merge-patch+json", Json, cancellationToken);
    }

    private async Task StopWorkersAsync()
    {
        if (_workers is not null) await _workers.StopAsync();
        _workers = null;
    }
}
