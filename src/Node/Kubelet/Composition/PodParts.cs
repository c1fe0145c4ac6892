using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Client.WorkQueues;
using MiniKube.Node.Kubelet.Cleanup;
using MiniKube.Node.Kubelet.Containers;
using MiniKube.Node.Kubelet.Devices;
using MiniKube.Node.Kubelet.Images;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Pods;
using MiniKube.Node.Kubelet.Probes;
using MiniKube.Node.Kubelet.Protections.Commands;
using MiniKube.Node.Kubelet.Protections.ImageChecks;
using MiniKube.Node.Kubelet.Protections.NamespaceBudgets;
using MiniKube.Node.Kubelet.Protections.Turns;
using MiniKube.Node.Kubelet.Recovery;
using MiniKube.Node.Kubelet.Registration;
using MiniKube.Node.Kubelet.Resources;
using MiniKube.Node.Kubelet.Runtime;
using MiniKube.Node.Kubelet.StaticPods;
using MiniKube.Node.Kubelet.Stats;
using MiniKube.Node.Kubelet.Status;
using MiniKube.Node.Kubelet.Volumes;
using MiniKube.Node.Kubelet.Volumes.Claims;
using MiniKube.Node.Kubelet.Volumes.Expansion;
using MiniKube.Node.Kubelet.Volumes.Protections;
using MiniKube.Node.Kubelet.Volumes.State;
using MiniKube.Node.Kubelet.Volumes.Types.Csi;
using MiniKube.Node.Kubelet.Volumes.Types.Projected;

namespace MiniKube.Node.Kubelet.Composition;

/// <summary>Everything that runs pods and reports on them, joined with its protections.</summary>
internal sealed class PodParts : IAsyncDisposable
{
    private readonly KubeletParts _parts;
    private readonly ReferencedObjects _objects;
    private readonly TokenSource _tokens;
    private readonly CertificateSource _certificates;
    private readonly HttpProber _http = new();
    private readonly CniRecords _cniRecords;
    private readonly ImageRepair? _repair;
    private readonly ProcessAlias? _alias;

    public PodParts(KubeletParts parts)
    {
        _parts = parts;
        _objects = new ReferencedObjects(parts.Client, ServerSeen, parts.Time, parts.Log, uids => Manager!.RefreshVolumes(uids),
            parts.Events, MultiTenant);
        _tokens = new TokenSource(parts.Client, ServerSeen, parts.Time);
        _certificates = new CertificateSource(parts.Client, parts.Informers, parts.Settings.NodeName, uids => Manager!.RefreshVolumes(uids),
            parts.Time);
        Checkpoint = new PodCheckpoint(parts.Paths, parts.Log);
        var order = MultiTenant ? StatusTurns.Order(parts.Time) : new ArrivalOrder<(string Namespace, string Uid)>();
        Status = new StatusManager(parts.Client, order, parts.Time, parts.Log, (pod, status) => Manager!.SaveStatus(pod, status));
        UnusedImages = new ImageCollector(parts.Runtime, parts.Runtime, CriRuntime.PauseImage, parts.Time, parts.Log)
        {
            MinimumAge = parts.Settings.Images.MinimumAge,
            MountedImages = () => Manager!.List().Where(pod => !pod.IsTerminal).SelectMany(pod => pod.Spec?.Volumes ?? [])
                .Select(volume => volume.Image?.Reference).OfType<string>(),
        };
        _cniRecords = new CniRecords(parts.Settings.CniConfFile, parts.Log);
        _repair = parts.Settings.RepairsImages ? new ImageRepair(parts.Channel, parts.Time, parts.Log) : null;
        Recovery = new NodeRecovery(parts.Channel, _cniRecords, _repair, parts.Paths, parts.Time, parts.Log);
        Images = ImagePullers.New(parts, _objects, _tokens, UnusedImages, _repair);
        KernelLimits = new KernelLimitEvents(parts.CgroupFiles, CgroupOf, parts.Paths, parts.Events, parts.Time);
        var guards = NewGuards();
        (Volumes, Expansion) = NewVolumeManager(guards);
        SubPaths = new SubPathMonitor(parts.Paths, parts.Time, parts.Log) { MultiTenant = MultiTenant };
        Cni = new CniConfigFile(parts.Settings.CniConfFile);
        Dra = new DraParts(parts, uid => Manager!.Wake(uid));
        DevicePlugins = NewDevicePlugins();
        Services = NewServices(guards);
        Agent = new NodeAgent(parts.Client, parts.Settings, parts.Facts, parts.Room, parts.Runtime, parts.Runtime, Volumes.InUse,
            parts.Events, parts.Time, parts.Log)
        {
            CountDevices = DevicePlugins.Count,
        };
        Manager = new PodManager(Services, Checkpoint, () => Agent.Node);
        Source = new ApiPodSource(parts.Informers, parts.Settings.NodeName, Manager, Checkpoint, parts.Time, parts.Log);
        if (parts.Settings.StaticPodPath is { Length: > 0 } folder)
            Manifests = new StaticPodSource(folder, parts.Settings.NodeName, Manager, parts.Runtime, parts.Time, parts.Log);
        if (parts.Settings.HasStandardPaths) _alias = ProcessAlias.TryStart(parts.Log);
    }

    public ApiPodSource Source { get; }

    public StaticPodSource? Manifests { get; }

    public PodCheckpoint Checkpoint { get; }

    public PodManager Manager { get; }

    public PodServices Services { get; }

    public StatusManager Status { get; }

    public NodeAgent Agent { get; }

    public ImagePuller Images { get; }

    public ImageCollector UnusedImages { get; }

    public VolumeManager Volumes { get; }

    public ExpandingLifecycle Expansion { get; }

    public KernelLimitEvents KernelLimits { get; }

    public SubPathMonitor SubPaths { get; }

    public CniConfigFile Cni { get; }

    public NodeRecovery Recovery { get; }

    public DraParts Dra { get; }

    public DevicePluginParts DevicePlugins { get; }

    public CsiDrivers Drivers { get; } = new();

    private bool MultiTenant => _parts.Settings.MultiTenant;

    public async ValueTask DisposeAsync()
    {
        await _objects.DisposeAsync();
        _http.Dispose();
        _alias?.Dispose();
        DevicePlugins.Dispose();
    }

    private bool ServerSeen() => Source?.Synced.IsCompletedSuccessfully == true;

    private string CgroupOf(Pod pod) => _parts.Settings.CgroupDriver.PathOf(CgroupPath.ForPod(_parts.Settings.CgroupRoot, pod));

    private WaitEvents Waits() => new(_parts.Events, _parts.Time);

    private DevicePluginParts NewDevicePlugins() => new(_parts.Paths, _parts.Metrics, _parts.Logs, _parts.Time)
    {
        ListPods = () => Manager.List(),
        ClaimsOf = Dra.Claims.ClaimsOf,
        WakePod = uid => Manager.Wake(uid),
        WakeNode = () => Agent.Wake(),
    };

    private IReadOnlyList<IPodGuard> NewGuards()
    {
        var configs = new ConfigBudget(_parts.Node.MemoryBytes);
        return PodGuards.All(new GuardServices
        {
            Paths = _parts.Paths,
            ImageContents = _parts.Snapshots,
            Disks = new(_parts.Paths, _parts.Events, _parts.Snapshots.WritableLayerAsync)
            {
                RemovedPods = () => Manager.ListRemoved(),
                MultiTenant = MultiTenant,
            },
            Configs = configs,
            KernelLimits = KernelLimits,
            Events = _parts.Events,
            Finished = new FinishedPods(configs.PerNamespace),
            Cgroups = _parts.Cgroups,
            CgroupRoot = _parts.Settings.CgroupRoot,
            MultiTenant = MultiTenant,
            Time = _parts.Time,
            Log = _parts.Log,
        });
    }

    private (VolumeManager, ExpandingLifecycle) NewVolumeManager(IReadOnlyList<IPodGuard> guards)
    {
        var storage = new StorageObjects(_parts.Client);
        var types = VolumeTypes.All(new VolumeServices
        {
            Paths = _parts.Paths,
            Objects = _objects,
            Tokens = _tokens,
            Certificates = _certificates,
            Storage = storage,
            Drivers = Drivers,
            Images = Images,
            ImageContents = _parts.Snapshots,
            NodeName = _parts.Settings.NodeName,
            Thresholds = _parts.Settings.Thresholds,
            IsReportedInUse = volume => Agent.HasReported(volume),
            MultiTenant = MultiTenant,
            Time = _parts.Time,
        });
        var records = new VolumeRecords(_parts.Paths, _parts.Log, () => Agent?.Wake());
        var metrics = new VolumeMetrics(_parts.Metrics, records, _parts.Time);
        IVolumeLifecycle steps = new VolumeLifecycle(types, records, metrics);
        if (MultiTenant) steps = new VolumeTurns(steps, _parts.Time) { Waits = Waits() };
        var expander = new NodeExpander(storage, _parts.Events, metrics, _parts.Settings.NodeName, _parts.Time);
        var lifecycle = new ExpandingLifecycle(steps, records, expander, _parts.Time, _parts.Log);
        var claims = new ClaimResolver(storage, () => Agent?.Node);
        return (new VolumeManager(lifecycle, claims, records, guards, _parts.Paths, _parts.Time), lifecycle);
    }

    private PodServices NewServices(IReadOnlyList<IPodGuard> guards)
    {
        var (runtime, events, time) = (_parts.Runtime, _parts.Events, _parts.Time);
        var (probes, ids, links) = (new ProbeResults(), new RuntimeIdIndex(), new ContainerLogLinks(runtime, _parts.Paths, _parts.Log));
        var starts = MultiTenant ? new StartQueue(Math.Max(2, Environment.ProcessorCount), time) { Waits = Waits() } : null;
        ISubPathMounter subPaths = starts is null ? SubPaths : new QueuedSubPaths(SubPaths, starts);
        var cniFolder = Path.GetDirectoryName(_parts.Settings.CniConfFile) ?? StandardPaths.CniConfiguration;
        var labeled = new UnappliedLabels(new PodRuntime(runtime), runtime.ConfigurationAsync, events);
        var shaped = new BandwidthLimits(labeled, cniFolder, events);
        IPodRuntime podRuntime = new FixedImageNames(shaped, _parts.Channel, time);
        if (starts is not null) podRuntime = new QueuedRuntime(podRuntime, starts);
        if (_repair is not null) podRuntime = new CheckedSandboxes(podRuntime, runtime, _repair);
        var probers = NewProbers(starts);
        var hooks = new HookRunner(probers, time);
        var killer = new ContainerKiller(runtime, hooks, events, time);
        return new PodServices
        {
            Runtime = runtime,
            PodRuntime = podRuntime,
            Guards = guards,
            State = new RuntimeStateReader(runtime, Cni.IsStale)
            {
                ReadUser = runtime.ContainerUserAsync,
                CountOomKills = (pod, id) => new KernelCounters().OomCountsOf(CgroupOf(pod), id),
            },
            Volumes = Volumes,
            Devices = new PodDevices([Dra.Claims, DevicePlugins.Source], token => CdiSupport.RequireAsync(runtime, token)),
            Starter = new ContainerStarter(Images, subPaths, NewConfigGenerator(guards), podRuntime,
                new PostStartHooks(hooks, probes, killer, events), guards, ids, links, events),
            LogLinks = links,
            Handlers = new RuntimeHandlers(new StorageObjects(_parts.Client)),
            UserNamespaces = new UserNamespaces(runtime, _parts.Paths, _parts.Settings.UserNamespaceIds, Random.Shared),
            Killer = killer,
            Cgroups = _parts.Cgroups,
            Prober = probers,
            Probes = probes,
            Metrics = new PodMetrics(_parts.Metrics),
            CrashBackOff = new BackOff(_parts.Settings.Pods.FirstRestartPeriod, _parts.Settings.Pods.MaxRestartPeriod, time),
            Status = Status,
            Events = events,
            Node = _parts.Node,
            Paths = _parts.Paths,
            Time = time,
            Log = _parts.Log,
            Ids = ids,
            Exits = new ExitReports(time),
            Release = _objects.ForgetPod,
            Forget = ForgetPod,
            Recovered = Recovery.Finished,
            RepairSandbox = _cniRecords.RemoveDamagedResults,
        };
    }

    private Probers NewProbers(StartQueue? starts)
    {
        var commands = new ContainerdCommands(_parts.Channel, _parts.Runtime, starts, _parts.Paths.PodInMemory, _parts.Time);
        return new Probers(_http, new TcpProber(), new ExecProber(commands), new GrpcProber(_parts.Time));
    }

    private ContainerConfigGenerator NewConfigGenerator(IReadOnlyList<IPodGuard> guards) =>
        new(new EnvironmentBuilder(_objects), new InformedServices(_parts.Informers.For<Service>()), _parts.Paths, _parts.Node, guards)
        {
            ImageVolumes = new(new ImageConfigs(_parts.Channel, _parts.Time).ReadAsync, _parts.Snapshots, _parts.Paths, _parts.Events),
        };

    private void ForgetPod(string uid)
    {
        Images.ForgetPod(uid);
        _tokens.ForgetPod(uid);
        _certificates.ForgetPod(uid);
        Services.State.ForgetPod(uid);
    }
}
