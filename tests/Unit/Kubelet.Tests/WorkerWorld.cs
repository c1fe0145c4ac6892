using System.Collections.Concurrent;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Machinery.Client.Events;
using MiniKube.Machinery.Hosting.Metrics;
using MiniKube.Node.Kubelet.Devices;
using MiniKube.Node.Kubelet.Images;
using MiniKube.Node.Kubelet.Probes;
using MiniKube.Node.Kubelet.Volumes.Protections;

namespace MiniKube.Kubelet.Tests;

/// <summary>One pod worker over a runtime in memory, with a clock that the test moves.</summary>
internal sealed partial class WorkerWorld : IAsyncDisposable, IStatusSink, IEventRecorder, IReferencedObjects, IServiceSource, IProber
{
    private static readonly TimeSpan Guard = TimeSpan.FromSeconds(20);
    private readonly string _folder = Directory.CreateTempSubdirectory("mk-kubelet-test-").FullName;
    private readonly CancellationTokenSource _stop = new();
    private readonly Lock _gate = new();
    private readonly Dictionary<string, PodStatus> _latest = [];
    private readonly List<(Func<PodStatus, bool, bool> Wanted, TaskCompletionSource<PodStatus> Seen)> _waiting = [];
    private (PodStatus Status, bool Deletable)? _last;
    private Task _run = Task.CompletedTask;

    public TestTime Time { get; } = new();

    public FakeRuntime Runtime { get; }

    public ConfigBudget Configs { get; } = new(nodeMemoryBytes: 0);

    public FinishedPods Finished { get; } = new(new ConfigBudget(nodeMemoryBytes: 0).PerNamespace, logLimit: 100_000);

    public ImagePuller Images => field ??= NewPuller();

    /// <summary>What is found under any name.</summary>
    public Secret? Secret { get; set; }

    public Func<CancellationToken, Task<Secret?>>? ReadingSecret { get; set; }

    public PodDevices Devices { get; init; } = PodDevices.None;

    public ITokenSource Tokens { get; set; } = null!;

    public FakeImageContents ImageFiles { get; } = new();

    public List<string> Events { get; } = [];

    /// <summary>Of the latest event with each reason.</summary>
    public ConcurrentDictionary<string, string> FieldPaths { get; } = [];

    /// <summary>The node's resolv.conf, which does not exist until a test writes it.</summary>
    public string ResolvConf => Path.Combine(_folder, "resolv.conf");

    public bool ObjectsAway { get; set; }

    public ProbeVerdict Verdict { get; set; } = ProbeVerdict.Success;

    /// <summary>Is cancelled when the loop that has probed last is stopped.</summary>
    public CancellationToken LastProbe { get; private set; }

    /// <summary>Called by the worker during a round, whenever it reports a status.</summary>
    public Action? Reporting { get; set; }

    /// <summary>The version of the pod for which a status was reported last.</summary>
    public Pod? ReportedFor { get; private set; }

    public PodWorker Worker { get; private set; } = null!;

    public ProbeMetrics ProbeMetrics { get; private set; } = null!;

    public MetricRegistry Metrics { get; } = new(includeProcess: false);

    private readonly ExitReports _exits;

    public WorkerWorld()
    {
        Runtime = new FakeRuntime(Time);
        _exits = new ExitReports(Time);
    }

    /// <summary>Starts a worker; a second one takes the first's place, as after a restart of the kubelet.</summary>
    public void Start(Pod pod, PodFailure? failure = null)
    {
        var services = Services();
        ProbeMetrics = services.ProbeMetrics;
        Worker = new PodWorker(services, new PodTarget(pod, Failure: failure));
        _run = Task.Run(() => Worker.RunAsync(_stop.Token));
    }

    public Task Ended => _run.WaitAsync(Guard);

    /// <summary>Completes with the first status, past or to come, that is as wanted.</summary>
    public Task<PodStatus> SeeAsync(Func<PodStatus, bool> wanted) => SeeAsync((status, _) => wanted(status));

    public Task<PodStatus> SeeAsync(Func<PodStatus, bool, bool> wanted)
    {
        lock (_gate)
        {
            if (_last is var (status, deletable) && wanted(status, deletable)) return Task.FromResult(status);
            var seen = new TaskCompletionSource<PodStatus>(TaskCreationOptions.RunContinuationsAsynchronously);
            _waiting.Add((wanted, seen));
            return seen.Task.WaitAsync(Guard);
        }
    }

    public void Publish(Pod pod, PodStatus status, bool deletable, bool isRemoved = false)
    {
        Reporting?.Invoke();
        lock (_gate)
        {
            _last = (status, deletable);
            ReportedFor = pod;
            _latest[pod.Uid] = status;
            foreach (var waiter in _waiting.Where(w => w.Wanted(status, deletable)).ToArray())
            {
                _waiting.Remove(waiter);
                waiter.Seen.TrySetResult(status);
            }
        }
    }

    public PodStatus? Latest(string podUid)
    {
        lock (_gate) return _latest.GetValueOrDefault(podUid);
    }

    public void Forget(string podUid)
    {
        lock (_gate)
        {
            _last = null;
            _latest.Remove(podUid);
        }
    }

    public void Event(IKubeObject about, string type, string reason, string message)
    {
        lock (_gate) Events.Add($"{type} {reason}: {message}");
        if (about is ObjectPart part) FieldPaths[reason] = part.FieldPath;
    }

    public bool HasEvent(string text)
    {
        lock (_gate) return Events.Contains(text);
    }

    /// <summary>Completes when the event has been recorded.</summary>
    public async Task HearAsync(string text)
    {
        for (var wait = 0; wait < 2000 && !HasEvent(text); wait++) await Task.Delay(10);
        Assert.True(HasEvent(text), $"no event \"{text}\"");
    }

    public Task<ConfigMap?> ConfigMapAsync(Pod pod, string name, CancellationToken cancellationToken) =>
        ObjectsAway
            ? throw new ObjectUnavailableException("away")
            : Task.FromResult(name == "cfg" ? new ConfigMap { Data = new Dictionary<string, string> { ["k"] = "v" } } : null);

    public Task<Secret?> SecretAsync(Pod pod, string name, CancellationToken cancellationToken) =>
        ReadingSecret?.Invoke(cancellationToken) ?? Task.FromResult(Secret);

    public ImagePuller NewPuller(ImageVerification? verification = null)
    {
        var access = new ImageAccess(Path.Combine(_folder, "image-access")) { Verification = verification ?? ImageVerification.Default };
        return new(Runtime, this, Doubling(), this, Time, new PullSlots(), access, new RuntimePulls(Runtime, access));
    }

    public IReadOnlyCollection<Service> List() => [];

    public Task<ProbeOutcome> ProbeAsync(ProbeTarget target, Probe probe, TimeSpan timeout, CancellationToken cancellationToken)
    {
        LastProbe = cancellationToken;
        return Task.FromResult(new ProbeOutcome(Verdict, "said the test"));
    }

    /// <summary>The runtime says that a container has ended.</summary>
    public void HearExit(string id)
    {
        _exits.Add(id);
        Worker.Wake();
    }

    /// <summary>Lets seconds pass until the worker looks at the runtime again by itself. A second that passes before the worker waits
    /// for it has no effect.</summary>
    public async Task NextLookAsync()
    {
        var look = Runtime.Listed;
        for (var seconds = 0; seconds < 200 && !look.IsCompleted; seconds++)
        {
            Time.Advance(1);
            await Task.WhenAny(look, Task.Delay(100));
        }

        Assert.True(look.IsCompleted, "the worker does not look at the runtime");
    }

    /// <summary>Lets seconds pass until a status is as wanted. To wait for one look is not enough: it may have begun before what it is
    /// to find.</summary>
    public async Task<PodStatus> SeeLaterAsync(Func<PodStatus, bool, bool> wanted)
    {
        var seen = SeeAsync(wanted);
        while (!seen.IsCompleted)
        {
            Time.Advance(1);
            await Task.WhenAny(seen, Task.Delay(100));
        }

        return await seen;
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _run.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (Worker is not null) await Worker.DisposeAsync();
        _stop.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    /// <summary>For tests that start their workers themselves.</summary>
    public PodServices Services()
    {
        var paths = new KubeletPaths(_folder, Path.Combine(_folder, "logs"));
        var node = new NodeEnvironment
        {
            NodeName = "node-1",
            Addresses = ["10.89.0.11"],
            Allocatable = new Dictionary<string, Quantity>(),
            MemoryBytes = 1L << 30,
            Sandbox = new SandboxDefaults(paths.Logs, "/test", [], "cluster.local", ResolverConfig.Empty),
            ResolvConf = ResolvConf,
        };
        var probes = new ProbeResults();
        var probers = new Probers(new HttpProber(), new TcpProber(), new ExecProber(Runtime), new GrpcProber(Time));
        var hooks = new HookRunner(probers, Time);
        var (ids, links) = (new RuntimeIdIndex(), new ContainerLogLinks(Runtime, paths, NullLogger.Instance));
        var plugin = TestVolumes.Projected(paths, new ProjectedSources(this, Tokens), Time);
        var starts = new StartQueue(2, Time);
        var podRuntime = new QueuedRuntime(new PodRuntime(Runtime), starts);
        var guards = Guards(paths, node);
        var killer = new ContainerKiller(Runtime, hooks, this, Time);
        var subPaths = new QueuedSubPaths(new SubPathMonitor(paths, TimeProvider.System, NullLogger.Instance), starts);
        return new PodServices
        {
            Runtime = Runtime,
            PodRuntime = podRuntime,
            Guards = guards,
            State = new RuntimeStateReader(Runtime, _ => false),
            Volumes = TestVolumes.Manager(paths, new StoredObjects(), Time, plugin, new EmptyDirType(paths)),
            Starter = new ContainerStarter(Images, subPaths, new(new EnvironmentBuilder(this), this, paths, node, guards), podRuntime,
                new PostStartHooks(hooks, probes, killer, this), guards, ids, links, this),
            Devices = Devices,
            LogLinks = links,
            Handlers = new RuntimeHandlers(new StoredObjects()),
            UserNamespaces = new UserNamespaces(Runtime, paths, HostIdRange.Default, new Random(1)),
            Killer = killer,
            Cgroups = this,
            Prober = this,
            Probes = probes,
            Metrics = new PodMetrics(Metrics),
            CrashBackOff = Doubling(),
            Status = this,
            Events = this,
            Node = node,
            Paths = paths,
            Time = Time,
            Log = NullLogger.Instance,
            Ids = ids,
            Exits = _exits,
            Release = _ => { },
            Forget = _ => { },
        };
    }

    private IReadOnlyList<IPodGuard> Guards(KubeletPaths paths, NodeEnvironment node) => PodGuards.All(new GuardServices
    {
        Paths = paths,
        ImageContents = ImageFiles,
        Disks = new PodDiskGuard(paths, this, (_, _) => Task.FromResult<string?>(null)),
        Configs = Configs,
        KernelLimits = new KernelLimitEvents(new PodCgroups(paths.Root), pod => $"/{pod.Uid}", paths, this, Time),
        Events = this,
        Finished = Finished,
        Cgroups = this,
        CgroupRoot = node.Sandbox.CgroupRoot,
        Time = Time,
        Log = NullLogger.Instance,
    });

    private BackOff Doubling() => new(TimeSpan.FromSeconds(10), TimeSpan.FromMinutes(5), Time);
}
