using MiniKube.Machinery.Hosting.Health;
using MiniKube.Machinery.Hosting.Loops;
using MiniKube.Machinery.Hosting.Metrics;
using MiniKube.Node.Kubelet.Certificates;
using MiniKube.Node.Kubelet.Containers;
using MiniKube.Node.Kubelet.Registration;
using MiniKube.Node.Kubelet.Runtime;
using MiniKube.Node.Kubelet.Shutdown;

namespace MiniKube.Node.Kubelet.Composition;

/// <summary>Joins the loops of a kubelet and runs them until cancelled. The pods it started go on without it.</summary>
public sealed class KubeletProcess : IAsyncDisposable
{
    private readonly KubeletParts _parts;
    private readonly PodParts _pods;
    private LoopGroup? _loops;

    public KubeletProcess(KubeletParts parts) => (_parts, _pods) = (parts, new PodParts(parts));

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        _parts.LimitPods();
        _pods.SubPaths.DetachLeftovers();
        _pods.Volumes.Prepare();
        _pods.DevicePlugins.Listen();
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        _pods.Manager.Start(stop.Token);
        var cidr = new PodCidrLoop(_parts.Runtime, _pods.Cni, _pods.Agent.Wake, _pods.Manager.WakeAll, _parts.Time, _parts.Log);
        WatchNode(cidr);
        _pods.Source.Register();
        AddHealth();
        using var metrics = new ComponentMetrics(_parts.Metrics);
        await using var health = _parts.Settings.HealthzPort > 0 ? await HealthServer.StartAsync(
            new HealthServerOptions { Address = _parts.Settings.HealthzAddress, Port = _parts.Settings.HealthzPort, Tls = false },
            _parts.Health, metrics: null, _parts.Logs, cancellationToken) : null;
        _loops = Loops(cidr, stop);
        await _loops.RunAsync(stop.Token);
        await _pods.Manager.DrainAsync();
    }

    public ValueTask DisposeAsync() => _pods.DisposeAsync();

    private LoopGroup Loops(PodCidrLoop cidr, CancellationTokenSource stop)
    {
        var loops = new NodeLoops(_parts, _pods);
        var events = loops.RuntimeEvents();
        var certificates = new NodeCertificates(_parts.Settings, _parts.Client, _parts.Metrics, _parts.Time, _parts.Log);
        var leftovers = new ShutdownLeftovers(_parts.Paths, _pods.Manager, _parts.Client, _parts.Time, _parts.Log);
        return new LoopGroup(_parts.Time)
            .Add("informers", _parts.Informers.RunAsync)
            .Add("events", _parts.Recorder.RunAsync)
            .Add("pod status", _pods.Status.RunAsync)
            .Add("checkpoint", _pods.Checkpoint.RunAsync)
            .Add("node status", _pods.Agent.RunAsync)
            .Add("pod CIDR", cidr.RunAsync)
            .AddTask("recovery", token => _pods.Recovery.RunAsync(_parts.Facts.BootId, token))
            .AddTask("first list of pods", _pods.Source.RunAsync)
            .AddTask("disk of images", token => _parts.Room.FindImagesAsync(_parts.Runtime, _parts.Time, token))
            .Add("plugins", loops.Plugins().RunAsync)
            .Add("CSI volume limits", loops.VolumeLimits().RunAsync)
            .Add("DRA drivers", _pods.Dra.RunAsync)
            .Add("device plugins", _pods.DevicePlugins.RegistrationServer.RunAsync)
            .Add("pod resources", _pods.DevicePlugins.PodResourcesServer.RunAsync)
            .Add("claim statistics", loops.ClaimStats().RunAsync)
            .Add("volume expansion", _pods.Expansion.RunAsync)
            .Add("subPaths", _pods.SubPaths.RunAsync)
            .Add("name servers", new DnsPodResolvers(_pods.Manager.List, _parts.Node, _parts.Paths, _parts.Time, _parts.Log).RunAsync)
            .Add("node lease", loops.Lease().RunAsync)
            .Add("runtime events", events.ListenAsync)
            .Add("relisting", events.RelistAsync)
            .Add("cleanup", loops.Cleanup().RunAsync)
            .Add("stopped tasks", new StoppedTasks(_parts.Channel, _parts.Time, _parts.Log).RunAsync)
            .Add("eviction", loops.Eviction().RunAsync)
            .AddTask("machine", loops.RunMachineAsync)
            .AddTask("certificates", certificates.RunAsync)
            .AddTask("log limits", loops.LimitLogsAsync)
            .Add("kernel limits", _pods.KernelLimits.RunAsync)
            .Add("process limits", loops.ProcessLimits().RunAsync)
            .Add("server", loops.Server(certificates).RunAsync)
            .AddTask("static pods", loops.RunStaticPodsAsync)
            .AddTask("pods of the last shutdown", token => leftovers.RemoveAsync(_pods.Source.Synced, token))
            .AddTask("shutdown", token => ShutDownAsync(stop, leftovers, token));
    }

    private void WatchNode(PodCidrLoop cidr)
    {
        void Observe(KubeNode node)
        {
            _pods.Agent.Observe(node);
            cidr.Observe(node);
        }

        _parts.Informers.For<KubeNode>(fieldSelector: $"metadata.name={_parts.Settings.NodeName}").AddHandler(Observe,
            (_, node) => Observe(node), _ => _pods.Agent.ObserveDeletion());
    }

    private void AddHealth()
    {
        _parts.Health.Add("ping", HealthEndpoints.All, () => null);
        _parts.Metrics.Gauge("kubelet_node_name", "Always 1. The label has the name of the node.", "node")
            .With(_parts.Settings.NodeName).Set(1);
    }

    private async Task ShutDownAsync(CancellationTokenSource kubelet, ShutdownLeftovers leftovers, CancellationToken cancellationToken)
    {
        var shutdown = new NodeShutdown(_pods.Manager, _parts.Settings.ShutdownGrace, _parts.Settings.ShutdownCriticalGrace, _parts.Time)
        {
            ByPriority = _parts.Settings.Pods.ShutdownPeriods,
        };
        await shutdown.RunAsync(_pods.Agent, _pods.Status, leftovers, _parts.Log, cancellationToken);
        await kubelet.CancelAsync();
    }
}
