using MiniKube.Machinery.Client.Events;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Hosting.Health;
using MiniKube.Machinery.Hosting.Metrics;
using MiniKube.Node.Kubelet.Certificates;
using MiniKube.Node.Kubelet.Configuration;
using MiniKube.Node.Kubelet.Containers;
using MiniKube.Node.Kubelet.Eviction;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Registration;
using MiniKube.Node.Kubelet.Resources;
using MiniKube.Node.Kubelet.Runtime;
using MiniKube.Node.Kubelet.Volumes.Types.Image;

namespace MiniKube.Node.Kubelet.Composition;

/// <summary>What a kubelet stands on: the machine, the API server and the runtime. Made first, used by all its loops.</summary>
public sealed class KubeletParts : IAsyncDisposable
{
    /// <summary>Longer than the API server's own limit for a request, so that the server decides when a slow write has failed.</summary>
    private static readonly TimeSpan ApiTimeout = TimeSpan.FromSeconds(70);

    private readonly CgroupLimits _podLimits;

    public KubeletParts(KubeletSettings settings, ILoggerFactory logs, TimeProvider time)
    {
        (Settings, Logs, Time) = (settings, logs, time);
        Log = logs.CreateLogger("kubelet");
        if (!Directory.Exists(settings.RootDir)) KubeletPaths.MakePrivate(settings.RootDir);
        Facts = MachineFacts.Read(settings.RootDir);
        CgroupFiles = new PodCgroups { HugePages = Facts.HugePages };
        Paths = settings.ToPaths();
        Paths.CreateSharedFolders();
        Client = KubeClient.FromConfig(NodeIdentity.Load(settings, time), new KubeClientOptions
        {
            UserAgent = "kubelet/" + NodeBuilder.Version,
            Timeout = ApiTimeout,
            TimeProvider = time,
            LoggerFactory = logs,
        });
        Informers = new InformerFactory(Client, logs, time);
        Recorder = new EventRecorder(Client, "kubelet", settings.NodeName, time, logs.CreateLogger<EventRecorder>());
        var (qps, burst) = (settings.Hardening.EventQps, settings.Hardening.EventBurst);
        Events = new LoggedEvents(qps > 0 ? new PacedEvents(Recorder, qps, burst, time) : Recorder, Log);
        Channel = CriRuntime.Connect(settings.RuntimeEndpoint);
        RuntimeMetrics = new RuntimeMetrics(Metrics, time);
        var watchdog = new PullWatchdog(Channel, new RuntimeProcess(settings.RuntimeEndpoint), time);
        Runtime = new CriRuntime(Channel, time, RuntimeMetrics) { Watchdog = watchdog };
        var pids = ReadPidLimits(settings);
        Pids = pids with { OnePod = settings.PodMaxPids ?? (settings.MultiTenant ? pids.OnePod : pids.OneNamespace) };
        IPodCgroups cgroups = settings.CgroupDriver == CgroupDriver.Systemd
            ? new SystemdPodCgroups(CgroupFiles, new SystemdSlices(), Log)
            : CgroupFiles;
        Cgroups = new MeasuredCgroups(cgroups, name => CgroupFiles.Exists(settings.CgroupDriver.PathOf(name)), Metrics, time);
        Node = Describe(settings, Facts, Pids) with { HasCgroupV2 = CgroupFiles.Unified, CanLimitSwap = SwapController.IsAvailable() };
        _podLimits = NodeBuilder.PodLimits(settings, Facts, pids.AllPods);
        Room = new NodeRoomReader(
            settings.RootDir, Node.MemoryBytes, _podLimits, () => Cgroups.Measure(CgroupPath.Kubepods(settings.CgroupRoot)));
    }

    public KubeletSettings Settings { get; }

    public ILoggerFactory Logs { get; }

    public ILogger Log { get; }

    public TimeProvider Time { get; }

    public MachineFacts Facts { get; }

    public KubeletPaths Paths { get; }

    public KubeClient Client { get; }

    public InformerFactory Informers { get; }

    public EventRecorder Recorder { get; }

    public IEventRecorder Events { get; }

    public Grpc.Net.Client.GrpcChannel Channel { get; }

    public RuntimeMetrics RuntimeMetrics { get; }

    public CriRuntime Runtime { get; }

    public ContainerdSnapshots Snapshots => new(Channel, Time);

    public NodeEnvironment Node { get; }

    public PidLimits Pids { get; }

    /// <summary>Takes the names of <see cref="CgroupPath"/>, with either driver.</summary>
    public IPodCgroups Cgroups { get; }

    /// <summary>Takes the paths of the file system.</summary>
    public PodCgroups CgroupFiles { get; }

    public NodeRoomReader Room { get; }

    public MetricRegistry Metrics { get; } = new();

    public HealthChecks Health { get; } = new();

    /// <summary>Limits all pods together, so that they cannot take what the node's own processes need.</summary>
    /// <returns>False if the kernel has refused the memory limit, because the pods use more.</returns>
    public bool LimitPods() => Cgroups.Ensure(CgroupPath.Kubepods(Settings.CgroupRoot), _podLimits);

    public async ValueTask DisposeAsync()
    {
        Channel.Dispose();
        await Client.DisposeAsync();
    }

    private static PidLimits ReadPidLimits(KubeletSettings settings)
    {
        var (reserved, max) = (settings.Reserved.Of(Reservations.Pids), NodeRoomReader.PidsMax());
        if (reserved > 0 && reserved >= max)
            throw NodeBuilder.TooMuchReserved(Reservations.Pids, Amount.FromUnits(reserved), Amount.FromUnits(max));
        return NodeRoomReader.ReadPidLimits(settings.NodesOnMachine, settings.Reserved.IsEnforced ? reserved : 0);
    }

    private static NodeEnvironment Describe(KubeletSettings settings, MachineFacts facts, PidLimits pids) => new()
    {
        NodeName = settings.NodeName,
        Addresses = settings.NodeAddresses,
        Allocatable = NodeBuilder.Allocatable(settings, facts),
        MemoryBytes = Amount.Units(NodeBuilder.Capacity(settings, facts)["memory"]),
        AppArmor = facts.AppArmor,
        MaxPids = pids.OnePod,
        Memory = settings.Pods.Memory with
        {
            NodeSwapBytes = facts.SwapBytes,
            AllocatableBytes = Amount.Units(NodeBuilder.Allocatable(settings, facts)["memory"]),
        },
        CpuPeriod = (long)settings.Pods.CpuQuotaPeriod.TotalMicroseconds,
        Sandbox = new SandboxDefaults(
            settings.LogRoot, settings.CgroupRoot, settings.ClusterDns, settings.ClusterDomain, ResolverConfig.Empty,
            settings.CgroupDriver)
        {
            UnsafeSysctls = settings.Hardening.UnsafeSysctls,
            SeccompDefault = settings.Hardening.SeccompDefault,
        },
        ResolvConf = settings.ResolvConf,
    };
}
