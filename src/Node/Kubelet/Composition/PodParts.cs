using MiniKube.Machinery.Api.Rules;
using MiniKube.Node.Kubelet.Cleanup;
using MiniKube.Node.Kubelet.Containers;
using MiniKube.Node.Kubelet.Devices;
using MiniKube.Node.Kubelet.Eviction;
using MiniKube.Node.Kubelet.Images;
using MiniKube.Node.Kubelet.Images.Credentials;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Pods;
using MiniKube.Node.Kubelet.Probes;
using MiniKube.Node.Kubelet.Protections.Commands;
using MiniKube.Node.Kubelet.Protections.ImageChecks;
using MiniKube.Node.Kubelet.Protections.NamespaceBudgets;
using MiniKube.Node.Kubelet.Protections.Turns;
using MiniKube.Node.Kubelet.Protections.VerifiedPulls;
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
    private readonly HttpProber _http = new();
    private readonly CniRecords _cniRecords;
    private readonly ImageRepair? _repair;
    private readonly ProcessAlias? _alias;

    public PodParts(KubeletParts parts)
    {
        _parts = parts;
        _objects = new ReferencedObjects(parts.Client, ServerSeen, parts.Time, parts.Log, uids => Manager!.RefreshVolumes(uids),
            parts.Events);
        _tokens = new TokenSource(parts.Client, ServerSeen, parts.Time);
        Checkpoint = new PodCheckpoint(parts.Paths, parts.Log);
        Status = new StatusManager(parts.Client, StatusTurns.Order(parts.Time), parts.Time, parts.Log,
            (pod, status) => Manager!.SaveStatus(pod, status));
        UnusedImages = new ImageCollector(parts.Runtime, parts.Runtime, CriRuntime.PauseImage, parts.Time, parts.Log)
        {
            MinimumAge = parts.Settings.Images.MinimumAge,
            MountedImages = () => Manager!.List().Where(pod => !pod.IsTerminal).SelectMany(pod => pod.Spec?.Volumes ?? [])
                .Select(volume => volume.Image?.Reference).OfType<string>(),
        };
        _cniRecords = new CniRecords(parts.Settings.CniConfFile, parts.Log);
        _repair = parts.Settings.RegistryConfigDir is null ? null : new ImageRepair(parts.Channel, parts.Time, parts.Log);
        Recovery = new NodeRecovery(parts.Channel, _cniRecords, _repair, parts.Paths, parts.Time, parts.Log);
        Images = NewImagePuller();
        KernelLimits = new KernelLimitEvents(parts.CgroupFiles, CgroupOf, parts.Paths, parts.Events, parts.Time);
        var guards = NewGuards();
        (Volumes, Expansion) = NewVolumeManager(guards);
        SubPaths = new SubPathMonitor(parts.Paths, parts.Time, parts.Log);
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

    private BackOff Doubling() => new(TimeSpan.FromSeconds(10), TimeSpan.FromMinutes(5), _parts.Time);

    private DevicePluginParts NewDevicePlugins() => new(_parts.Paths, _parts.Metrics, _parts.Logs, _parts.Time)
    {
        ListPods = () => Manager.List(),
        ClaimsOf = Dra.Claims.ClaimsOf,
        WakePod = uid => Manager.Wake(uid),
        WakeNode = () => Agent.Wake(),
    };

    private ImagePuller NewImagePuller()
    {
        var access = new ImageAccess(_parts.Paths.ImageAccess);
        IImagePulls pulls = _parts.Settings.RegistryConfigDir is { } folder
            ? new RegistryPulls(_parts.Channel, access, folder, new ImageShares(_parts.Channel, UnusedImages, HasRoom), _parts.Time)
            {
                Repair = _repair!,
            }
            : new RuntimePulls(_parts.Runtime, access);
        if (pulls is RegistryPulls) pulls = new MeasuredPulls(pulls, _parts.RuntimeMetrics);
        var slots = new PullSlots { Waits = Waits() };
        return new ImagePuller(_parts.Runtime, _objects, Doubling(), _parts.Events, _parts.Time, slots, access, pulls)
        {
            Keyrings = [new DockerConfigFiles(DockerConfigFiles.StandardFiles(_parts.Paths.Root), _parts.Log), NewCredentialProviders()],
        };

        bool HasRoom(DiskUsage reserve) => NodePressures.HasRoomForImages(_parts.Room.Read(), _parts.Settings.Thresholds, reserve);
    }

    private CredentialProviders NewCredentialProviders()
    {
        var accounts = new PodAccounts(_parts.Client.Resource<ServiceAccount>().GetAsync, _tokens);
        var program = new ProviderProgram(_parts.Metrics, _parts.Time);
        var providers = _parts.Settings.CredentialProviders.Select(c => new CredentialProvider(c, program, accounts, _parts.Time));
        return new CredentialProviders([.. providers], _parts.Events, _parts.Log);
    }

    private IReadOnlyList<IPodGuard> NewGuards()
    {
        var configs = new ConfigBudget(_parts.Node.MemoryBytes);
        return PodGuards.All(new GuardServices
        {
            Paths = _parts.Paths,
            ImageContents = _parts.Snapshots,
            Disks = new(_parts.Paths, _parts.Events, _parts.Snapshots.WritableLayerAsync) { RemovedPods = () => Manager.ListRemoved() },
            Configs = configs,
            KernelLimits = KernelLimits,
            Events = _parts.Events,
            Finished = new FinishedPods(configs.PerNamespace),
            Cgroups = _parts.Cgroups,
            CgroupRoot = _parts.Settings.CgroupRoot,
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
            Storage = storage,
            Drivers = Drivers,
            Images = Images,
            ImageContents = _parts.Snapshots,
            NodeName = _parts.Settings.NodeName,
            Thresholds = _parts.Settings.Thresholds,
            IsReportedInUse = volume => Agent.HasReported(volume),
            Time = _parts.Time,
        });
        var records = new VolumeRecords(_parts.Paths, _parts.Log, () => Agent?.Wake());
        var metrics = new VolumeMetrics(_parts.Metrics, records, _parts.Time);
        var turns = new VolumeTurns(new VolumeLifecycle(types, records, metrics), _parts.Time) { Waits = Waits() };
        var expander = new NodeExpander(storage, _parts.Events, metrics, _parts.Settings.NodeName, _parts.Time);
        var lifecycle = new ExpandingLifecycle(turns, records, expander, _parts.Time, _parts.Log);
        var claims = new ClaimResolver(storage, () => Agent?.Node);
        return (new VolumeManager(lifecycle, claims, records, guards, _parts.Paths, _parts.Time), lifecycle);
    }

    private PodServices NewServices(IReadOnlyList<IPodGuard> guards)
    {
        var (runtime, events, time) = (_parts.Runtime, _parts.Events, _parts.Time);
        var (probes, ids, links) = (new ProbeResults(), new RuntimeIdIndex(), new ContainerLogLinks(runtime, _parts.Paths, _parts.Log));
        var starts = new StartQueue(Math.Max(2, Environment.ProcessorCount), time) { Waits = Waits() };
        var cniFolder = Path.GetDirectoryName(_parts.Settings.CniConfFile) ?? StandardPaths.CniConfiguration;
        var labeled = new UnappliedLabels(new PodRuntime(runtime), runtime.ConfigurationAsync, events);
        var shaped = new BandwidthLimits(labeled, cniFolder, events);
        IPodRuntime podRuntime = new QueuedRuntime(new FixedImageNames(shaped, _parts.Channel, time), starts);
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
            Starter = new ContainerStarter(Images, new QueuedSubPaths(SubPaths, starts), NewConfigGenerator(guards), podRuntime,
                new PostStartHooks(hooks, probes, killer, events), guards, ids, links, events),
            LogLinks = links,
            Handlers = new RuntimeHandlers(new StorageObjects(_parts.Client)),
            UserNamespaces = new UserNamespaces(runtime, _parts.Paths, _parts.Settings.UserNamespaceIds, Random.Shared),
            Killer = killer,
            Cgroups = _parts.Cgroups,
            Prober = probers,
            Probes = probes,
            Metrics = new PodMetrics(_parts.Metrics),
            CrashBackOff = Doubling(),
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

    private Probers NewProbers(StartQueue starts)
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
        Services.State.ForgetPod(uid);
    }
}
