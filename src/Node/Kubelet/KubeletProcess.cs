using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Hosting.Health;
using MiniKube.Machinery.Hosting.Loops;
using MiniKube.Machinery.Hosting.Streams;
using MiniKube.Node.Kubelet.Certificates;
using MiniKube.Node.Kubelet.Cleanup;
using MiniKube.Node.Kubelet.Composition;
using MiniKube.Node.Kubelet.Containers;
using MiniKube.Node.Kubelet.Eviction;
using MiniKube.Node.Kubelet.Images;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Pods;
using MiniKube.Node.Kubelet.Probes;
using MiniKube.Node.Kubelet.Protections.Commands;
using MiniKube.Node.Kubelet.Protections.ImageChecks;
using MiniKube.Node.Kubelet.Protections.NamespaceBudgets;
using MiniKube.Node.Kubelet.Protections.PodDisks;
using MiniKube.Node.Kubelet.Protections.Turns;
using MiniKube.Node.Kubelet.Registration;
using MiniKube.Node.Kubelet.Runtime;
using MiniKube.Node.Kubelet.Server;
using MiniKube.Node.Kubelet.Shutdown;
using MiniKube.Node.Kubelet.StaticPods;
using MiniKube.Node.Kubelet.Stats;
using MiniKube.Node.Kubelet.Status;
using MiniKube.Node.Kubelet.Volumes;
using MiniKube.Node.Kubelet.Volumes.Claims;
using MiniKube.Node.Kubelet.Volumes.State;
using MiniKube.Node.Kubelet.Volumes.Types.Csi;
using MiniKube.Node.Kubelet.Volumes.Types.Projected;

namespace MiniKube.Node.Kubelet;

/// <summary>Joins the loops of a kubelet and runs them until cancelled. The pods it started go on without it.</summary>
public sealed class KubeletProcess : IAsyncDisposable
{
    private readonly KubeletParts _parts;
    private readonly ReferencedObjects _objects;
    private readonly TokenSource _tokens;
    private readonly HttpProber _http = new();
    private readonly ImagePuller _images;
    private readonly ConfigBudget _configs;
    private readonly CsiDrivers _drivers = new();
    private readonly SubPathMonitor _subPaths;
    private readonly VolumeManager _volumes;
    private readonly StatusManager _status;
    private readonly PodCheckpoint _checkpoint;
    private readonly CniConfigFile _cni;
    private readonly PodServices _services;
    private readonly PodManager _pods;
    private readonly NodeAgent _agent;
    private readonly ApiPodSource _source;
    private readonly StaticPodSource? _manifests;
    private readonly ImageCollector _unusedImages;

    public KubeletProcess(KubeletParts parts)
    {
        _parts = parts;
        _objects = new ReferencedObjects(parts.Client, ServerSeen, parts.Time, parts.Log, uids => _pods!.RefreshVolumes(uids));
        _tokens = new TokenSource(parts.Client, ServerSeen, parts.Time);
        _checkpoint = new PodCheckpoint(parts.Paths, parts.Log);
        _status = new StatusManager(parts.Client, parts.Time, parts.Log, (pod, status) => _pods!.SaveStatus(pod, status));
        _unusedImages = new ImageCollector(parts.Runtime, parts.Runtime, CriRuntime.PauseImage, parts.Time, parts.Log);
        var access = new ImageAccess(parts.Paths.ImageAccess);
        _images = new ImagePuller(parts.Runtime, _objects, Doubling(), parts.Events, parts.Time,
            new PullSlots(), access, parts.ImagePulls(access, _unusedImages));
        _configs = new ConfigBudget(parts.Node.MemoryBytes);
        _volumes = Volumes();
        _subPaths = new SubPathMonitor(_parts.Paths, _parts.Time, _parts.Log);
        _cni = new CniConfigFile(parts.Settings.CniConfFile);
        _services = Services();
        _agent = new NodeAgent(parts.Client, parts.Settings, parts.Facts, parts.Room, parts.Runtime, parts.Runtime, _volumes.InUse,
            parts.Events, parts.Time, parts.Log);
        _pods = new PodManager(_services, _checkpoint, () => _agent.Node);
        _source = new ApiPodSource(parts.Informers, parts.Settings.NodeName, _pods, _checkpoint, parts.Time, parts.Log);
        if (parts.Settings.StaticPodPath is { Length: > 0 } folder)
            _manifests = new StaticPodSource(folder, parts.Settings.NodeName, _pods, parts.Runtime, parts.Time, parts.Log);
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        _parts.LimitPods();
        _subPaths.DetachLeftovers();
        _volumes.Prepare();
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        _pods.Start(stop.Token);
        var cidr = new PodCidrLoop(_parts.Runtime, _cni, _agent.Wake, _pods.WakeAll, _parts.Time, _parts.Log);
        WatchNode(cidr);
        _source.Register();
        AddHealth();
        await using var health = _parts.Settings.HealthzPort > 0 ? await HealthServer.StartAsync(
            new HealthServerOptions { Address = _parts.Settings.HealthzAddress, Port = _parts.Settings.HealthzPort, Tls = false },
            _parts.Health, metrics: null, _parts.Logs, cancellationToken) : null;
        var events = RuntimeEvents();
        var certificates = new NodeCertificates(_parts);
        await new LoopGroup(_parts.Time)
            .Add("informers", _parts.Informers.RunAsync)
            .Add("events", _parts.Recorder.RunAsync)
            .Add("pod status", _status.RunAsync)
            .Add("checkpoint", _checkpoint.RunAsync)
            .Add("node status", _agent.RunAsync)
            .Add("pod CIDR", cidr.RunAsync)
            .AddTask("first list of pods", _source.RunAsync)
            .AddTask("disk of images", token => _parts.Room.FindImagesAsync(_parts.Runtime, _parts.Time, token))
            .Add("plugins", Plugins().RunAsync)
            .Add("subPaths", _subPaths.RunAsync)
            .Add("node lease", Lease().RunAsync)
            .Add("runtime events", events.ListenAsync).Add("relisting", events.RelistAsync).Add("cleanup", Cleanup().RunAsync)
            .Add("stopped tasks", new StoppedTasks(_parts.Channel, _parts.Time, _parts.Log).RunAsync)
            .Add("eviction", Eviction().RunAsync).AddTask("certificates", certificates.RunAsync)
            .Add("log limits", new OverfullLogs(_pods, _parts.Paths, _parts.Time).RunAsync)
            .Add("process limits", new NamespacePids(_pods.List, _parts.Cgroups, _parts.Settings.CgroupRoot, _parts.Pids, _parts.Events,
                _parts.Time).RunAsync)
            .Add("server", Server(certificates).RunAsync).AddTask("static pods", RunStaticPodsAsync)
            .AddTask("shutdown", token => ShutDownAsync(stop, token))
            .RunAsync(stop.Token);
        await _pods.DrainAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _objects.DisposeAsync();
        _http.Dispose();
    }

    private bool ServerSeen() => _source?.Synced.IsCompletedSuccessfully == true;

    private BackOff Doubling() => new(TimeSpan.FromSeconds(10), TimeSpan.FromMinutes(5), _parts.Time);

    private VolumeManager Volumes()
    {
        var storage = new StorageObjects(_parts.Client);
        var types = VolumeTypes.All(new VolumeServices
        {
            Paths = _parts.Paths,
            Objects = _objects,
            Tokens = _tokens,
            Storage = storage,
            Drivers = _drivers,
            Images = _images,
            ImageContents = _parts.Snapshots,
            NodeName = _parts.Settings.NodeName,
            IsReportedInUse = volume => _agent.HasReported(volume),
            Time = _parts.Time,
        });
        var records = new VolumeRecords(_parts.Paths, _parts.Log, () => _agent?.Wake());
        return new VolumeManager(types, new ClaimResolver(storage, () => _agent?.Node), records, _parts.Paths, _parts.Time);
    }

    private PluginRegistrations Plugins() => new(_parts.Paths, _drivers,
        new CsiNodeObject(_parts.Client, _parts.Settings.NodeName, () => _agent.ExistingNode).WriteAsync, _parts.Time, _parts.Log);

    private PodServices Services()
    {
        var (runtime, events, time) = (_parts.Runtime, _parts.Events, _parts.Time);
        var (probes, ids) = (new ProbeResults(), new RuntimeIdIndex());
        var starts = new StartQueue(Math.Max(2, Environment.ProcessorCount), _parts.Time);
        var commands = new ContainerdCommands(_parts.Channel, runtime, starts, _parts.Paths.PodInMemory, time);
        var probers = new Probers(_http, new TcpProber(), new ExecProber(commands), new GrpcProber(time));
        var hooks = new HookRunner(probers, time);
        var disks = new PodDiskGuard(_parts.Paths, events, _parts.Snapshots.WritableLayerAsync) { RemovedPods = () => _pods.ListRemoved() };
        var killer = new ContainerKiller(runtime, hooks, events, time);
        var starter = new ContainerStarter(runtime, _images, new ImageCheck(_parts.Snapshots, _parts.Paths),
            new EnvironmentBuilder(_objects), new InformedServices(_parts.Informers.For<Service>()), _configs,
            new EnvironmentCheckpoint(_parts.Paths), starts, hooks, probes, events, _parts.Paths, _parts.Node, ids, _subPaths, disks,
            killer);
        return new PodServices
        {
            Runtime = runtime,
            State = new RuntimeStateReader(runtime, _cni.IsStale),
            Volumes = _volumes,
            Disks = disks,
            Starter = starter,
            Starts = starts,
            Configs = _configs,
            Finished = new FinishedPods(_configs.PerNamespace),
            Handlers = new RuntimeHandlers(new StorageObjects(_parts.Client)),
            UserNamespaces = new UserNamespaces(runtime, _parts.Paths, _parts.Settings.UserNamespaceIds, Random.Shared),
            Killer = killer,
            Cgroups = _parts.Cgroups,
            Prober = probers,
            Probes = probes,
            CrashBackOff = Doubling(),
            Status = _status,
            Events = events,
            Node = _parts.Node,
            Paths = _parts.Paths,
            Time = time,
            Log = _parts.Log,
            Ids = ids,
            Exits = new ExitReports(time),
            Release = _objects.ForgetPod,
            Forget = ForgetPod,
        };
    }

    private void ForgetPod(string uid)
    {
        _images.ForgetPod(uid);
        _tokens.ForgetPod(uid);
    }

    private void WatchNode(PodCidrLoop cidr)
    {
        void Observe(KubeNode node)
        {
            _agent.Observe(node);
            cidr.Observe(node);
        }
        _parts.Informers.For<KubeNode>(fieldSelector: $"metadata.name={_parts.Settings.NodeName}").AddHandler(Observe,
            (_, node) => Observe(node), _ => _agent.ObserveDeletion());
    }

    private void AddHealth()
    {
        _parts.Health.Add("ping", HealthEndpoints.All, () => null);
        _parts.Metrics.Observe("kubelet_running_pods", "Pods this kubelet is concerned with.", () => _pods.List().Count);
    }

    private NodeLease Lease() => new(_parts.Client, _parts.Settings.NodeName, () => _agent.ExistingNode, _parts.Time, _parts.Log);

    private RuntimeEventLoop RuntimeEvents() =>
        new(new ContainerdEvents(_parts.Channel, _parts.Time), _parts.Runtime, _pods, _parts.Time, _parts.Log);

    private Task RunStaticPodsAsync(CancellationToken cancellationToken)
    {
        var mirrors = new MirrorPods(_manifests, _source, _pods, _parts.Client, () => _agent.ExistingNode, _parts.Time, _parts.Log);
        if (_manifests is not { } source) return mirrors.RunAsync(cancellationToken);
        return new LoopGroup(_parts.Time).Add("manifests", source.RunAsync).Add("mirror pods", mirrors.RunAsync)
            .RunAsync(cancellationToken);
    }

    private async Task ShutDownAsync(CancellationTokenSource kubelet, CancellationToken cancellationToken)
    {
        var shutdown = new NodeShutdown(_pods, _parts.Settings.ShutdownGrace, _parts.Settings.ShutdownCriticalGrace, _parts.Time);
        await shutdown.RunAsync(_agent, _status, _parts.Log, cancellationToken);
        await kubelet.CancelAsync();
    }

    private CleanupLoop Cleanup() => new(
        new OrphanCollector(_pods, _parts.Runtime, _volumes, _parts.Cgroups, _parts.Paths, _parts.Settings.CgroupRoot,
            _manifests?.Applied ?? Task.CompletedTask, _parts.Log),
        new LogRotation(_parts.Runtime, _parts.Settings.LogMaxBytes, _parts.Settings.LogMaxFiles, _parts.Time),
        _unusedImages, _images, Task.WhenAll(_source.Synced, _manifests?.Tried ?? Task.CompletedTask), () => Pressures().HasFullDisk,
        _parts.Time, _parts.Log);

    private EvictionLoop Eviction() => new(
        _pods, new PodUsageReader(_parts.Runtime, _parts.Cgroups, _parts.Settings.CgroupRoot, _parts.Paths, _parts.Log,
            _parts.Snapshots.WritableLayerAsync, _parts.Time), Pressures,
        cancellationToken => _unusedImages.RunOnceAsync(() => Pressures().HasFullDisk, cancellationToken), _parts.Time, _parts.Log,
        new OverfullVolumes(_pods, _volumes, new StorageObjects(_parts.Client), _parts.Time, _parts.Log));

    private NodePressures Pressures() => NodePressures.Judge(_parts.Room.Read(), _parts.Settings.Thresholds);

    private KubeletServer Server(NodeCertificates certificates)
    {
        var lookup = new ContainerLookup(_pods, _parts.Runtime);
        var endpoints = new KubeletEndpoints(
            _pods, _parts.Health, _parts.Metrics,
            new ContainerLogs(lookup, _parts.Runtime, new LogReader(new KeyedLocks(), _parts.Time), _parts.Time),
            new Sessions(lookup, _parts.Runtime, _parts.Time, _parts.Log), new PortForwarding(lookup),
            new InputTurns(),
            new StatsSummary(new SummaryReader(_parts, _pods.List, _volumes.Records), _parts.Runtime,
                () => NodeUsage.Read(_parts.Cgroups, _parts.Settings.CgroupRoot, _parts.Node.MemoryBytes), _parts.Time),
            _services.ProbeMetrics, _parts.Settings);
        var reviews = new AccessReviews(_parts.Client, _parts.Settings.NodeName, _parts.Time);
        return new KubeletServer(_parts.Settings, endpoints, certificates.Serving, reviews, _parts.Logs, _parts.Time);
    }
}
