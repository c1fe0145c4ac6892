using MiniKube.Machinery.Api.Types.Storage;
using MiniKube.Machinery.Hosting.Loops;
using MiniKube.Machinery.Hosting.Streams;
using MiniKube.Node.Kubelet.Certificates;
using MiniKube.Node.Kubelet.Cleanup;
using MiniKube.Node.Kubelet.Configuration;
using MiniKube.Node.Kubelet.Containers;
using MiniKube.Node.Kubelet.Eviction;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Pods;
using MiniKube.Node.Kubelet.Protections.NamespaceBudgets;
using MiniKube.Node.Kubelet.Protections.PodDisks;
using MiniKube.Node.Kubelet.Protections.Turns;
using MiniKube.Node.Kubelet.Registration;
using MiniKube.Node.Kubelet.Resources;
using MiniKube.Node.Kubelet.Runtime;
using MiniKube.Node.Kubelet.Server;
using MiniKube.Node.Kubelet.StaticPods;
using MiniKube.Node.Kubelet.Stats;
using MiniKube.Node.Kubelet.Volumes.Claims;
using MiniKube.Node.Kubelet.Volumes.Types.Csi;

namespace MiniKube.Node.Kubelet.Composition;

/// <summary>Builds the loops that look after the node and its pods, and the server.</summary>
internal sealed class NodeLoops(KubeletParts parts, PodParts pods)
{
    private KubeletSettings Settings => parts.Settings;

    public PluginRegistrations Plugins() => new(parts.Paths, pods.Drivers,
        new CsiNodeObject(parts.Client, Settings.NodeName, () => pods.Agent.ExistingNode).WriteAsync, parts.Time, parts.Log)
    {
        Handlers = [pods.Dra.Drivers, pods.DevicePlugins.Registrar],
    };

    public CsiVolumeLimits VolumeLimits() => new(pods.Drivers, parts.Informers.For<CSIDriver>().Lister.Get, parts.Time, parts.Log);

    public NodeLease Lease() => new(parts.Client, Settings.NodeName, () => pods.Agent.ExistingNode, parts.Time, parts.Log);

    public RuntimeEventLoop RuntimeEvents() =>
        new(new ContainerdEvents(parts.Channel, parts.Time), parts.Runtime, pods.Manager, parts.Metrics, parts.Time, parts.Log);

    public Task RunStaticPodsAsync(CancellationToken cancellationToken)
    {
        var mirrors =
            new MirrorPods(pods.Manifests, pods.Source, pods.Manager, parts.Client, () => pods.Agent.ExistingNode, parts.Time, parts.Log);
        if (pods.Manifests is not { } source) return mirrors.RunAsync(cancellationToken);
        return new LoopGroup(parts.Time).Add("manifests", source.RunAsync).Add("mirror pods", mirrors.RunAsync).RunAsync(cancellationToken);
    }

    public CleanupLoop Cleanup() => new(
        new OrphanCollector(pods.Manager, parts.Runtime, pods.Volumes, parts.Cgroups, parts.Paths, Settings.CgroupRoot,
            pods.Manifests?.Applied ?? Task.CompletedTask, parts.Log)
        {
            Devices = pods.Services.Devices,
        },
        new LogRotation(parts.Runtime, Settings.LogMaxBytes, Settings.LogMaxFiles, parts.Time), pods.Services.LogLinks,
        new ImageCleanup(pods.UnusedImages, Settings.Images, () => parts.Room.Read().ImageDisk, HasFullDisk,
            message => pods.Agent.Warn("FreeDiskSpaceFailed", message)),
        pods.Images, Task.WhenAll(pods.Source.Synced, pods.Manifests?.Tried ?? Task.CompletedTask), parts.Time, parts.Log);

    /// <summary>The work on the machine itself. It ends if there is nothing to watch.</summary>
    public Task RunMachineAsync(CancellationToken cancellationToken)
    {
        var ownCgroup = Settings.NodesOnMachine > 1 ? Settings.CgroupDriver.PathOf(CgroupPath.Kubepods(Settings.CgroupRoot)) : null;
        var kills = new OomWatcher(ownCgroup, message => pods.Agent.Warn("SystemOOM", message), parts.Time, parts.Log);
        var loops = new LoopGroup(parts.Time).AddTask("OOM kills", kills.RunAsync).AddTask("limits of all pods", LimitPodsAsync);
        if (Settings.Hardening.MakesIptablesChains) loops = loops.Add("iptables", new IptablesChains(parts.Time, parts.Log).RunAsync);
        return loops.RunAsync(cancellationToken);
    }

    public EvictionLoop Eviction() => new(
        pods.Manager,
        new PodUsageReader(parts.Runtime, parts.Cgroups, Settings.CgroupRoot, parts.Paths, parts.Log, parts.Snapshots.WritableLayerAsync,
            new BackgroundWalks<PodUsage>(parts.Time, parts.Log)),
        pods.Agent.Measure, cancellationToken => pods.UnusedImages.RunOnceAsync(HasFullDisk, cancellationToken), parts.Time, parts.Log,
        !Settings.MultiTenant ? null
            : new OverfullVolumes(pods.Manager, pods.Volumes, new StorageObjects(parts.Client), parts.Time, parts.Log));

    public Task LimitLogsAsync(CancellationToken cancellationToken) =>
        Settings.MultiTenant ? new OverfullLogs(pods.Manager, parts.Paths, parts.Time).RunAsync(cancellationToken) : Task.CompletedTask;

    public NamespacePids ProcessLimits() =>
        new(pods.Manager.List, parts.Cgroups, Settings.CgroupRoot, parts.Pids, parts.Events, parts.Time)
        {
            MultiTenant = Settings.MultiTenant,
        };

    public ClaimMetrics ClaimStats()
    {
        var claims = new ClaimMetrics(pods.Volumes.Records, new BackgroundWalks<ClaimMetrics.Sample>(parts.Time, parts.Log), parts.Time);
        claims.AddTo(parts.Metrics);
        return claims;
    }

    public KubeletServer Server(NodeCertificates certificates)
    {
        var limits = new ServerLimits(new InputTurns()) { MultiTenant = Settings.MultiTenant };
        IRuntimeLookup runtime = new RuntimeLookup(parts.Runtime);
        var logReader = new LogReader(new KeyedLocks(), parts.Time) { MultiTenant = parts.Settings.MultiTenant };
        var lookup = new ContainerLookup(pods.Manager, Settings.MultiTenant ? new LookupTurns(runtime) : runtime, limits);
        var endpoints = new KubeletEndpoints(
            pods.Manager, parts.Health, parts.Metrics,
            new ContainerLogs(lookup, parts.Runtime, logReader, parts.Time),
            new Sessions(lookup, parts.Runtime, parts.Time, parts.Log), new PortForwarding(lookup),
            limits, Stats(), pods.Services.ProbeMetrics, Settings);
        var reviews = new AccessReviews(parts.Client, Settings.NodeName, parts.Time);
        return new KubeletServer(Settings, endpoints, certificates.Serving, reviews, limits, parts.Logs, parts.Time);
    }

    private StatsSummary Stats()
    {
        var sources = new SummarySources(Settings, parts.Paths, parts.Runtime, parts.CgroupFiles, parts.Room, parts.Node.MemoryBytes,
            new BackgroundWalks<PodStorage>(parts.Time, parts.Log), parts.Time);
        var reader =
            new SummaryReader(sources, pods.Manager.List, pods.Volumes.Records) { ReadSandboxImage = parts.Runtime.SandboxImageAsync };
        return new StatsSummary(reader, Amount.Milli(NodeBuilder.Capacity(Settings, parts.Facts)["cpu"]) / 1e3, parts.Node.MemoryBytes);
    }

    /// <summary>Cgroup v1 refuses a new reservation until enough pods have been evicted.</summary>
    private async Task LimitPodsAsync(CancellationToken cancellationToken)
    {
        while (!parts.LimitPods()) await Task.Delay(TimeSpan.FromSeconds(10), parts.Time, cancellationToken);
    }

    private bool HasFullDisk() => pods.Agent.Measure().HasFullDisk;
}
