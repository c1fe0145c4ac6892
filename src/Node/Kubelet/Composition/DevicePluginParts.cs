using MiniKube.Machinery.Hosting.Metrics;
using MiniKube.Node.Kubelet.Devices.Claims;
using MiniKube.Node.Kubelet.Devices.Plugins;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Server.Sockets;
using PodResourcesLister = PodResourcesApi.V1.PodResourcesLister;
using Wire = DevicePlugins.V1beta1;

namespace MiniKube.Node.Kubelet.Composition;

/// <summary>Joins device plugins and the PodResources API to the pods and the status of the node.</summary>
internal sealed class DevicePluginParts : IDisposable
{
    private const string SocketName = "kubelet.sock";
    private readonly CancellationTokenSource _stopping = new();
    private readonly DeviceLedger _ledger;
    private readonly DeviceInventory _inventory;
    private readonly NodeSocket _registration;
    private readonly NodeSocket _podResources;

    public DevicePluginParts(KubeletPaths paths, MetricRegistry metrics, ILoggerFactory logs, TimeProvider time)
    {
        var log = logs.CreateLogger("kubelet");
        _ledger = new DeviceLedger(paths.DeviceAssignments);
        _inventory = new DeviceInventory(_ledger, OnChange, time, log);
        _registration = new NodeSocket(Path.Combine(paths.DevicePlugins, SocketName), time, log);
        _podResources = new NodeSocket(Path.Combine(paths.PodResources, SocketName), time, log);
        Source = new PluginDevices(_ledger, _inventory, paths.Standard, WakePods, metrics, time);
        Registrar = new DevicePluginRegistrar(_inventory, paths, metrics, time, log, _stopping.Token);
        RegistrationServer = new SocketServer(_registration, () => Wire.Registration.BindService(Registrar), logs);
        PodResourcesServer = new SocketServer(_podResources,
            () => PodResourcesLister.BindService(new PodResourcesService(ActivePods, _ledger, _inventory, ClaimsOf!, metrics)), logs);
    }

    public required Func<IEnumerable<Pod>> ListPods { get; init; }

    public required Func<Pod, Container, IEnumerable<ClaimRecord>> ClaimsOf { get; init; }

    public required Action<string> WakePod { get; init; }

    public required Action WakeNode { get; init; }

    public PluginDevices Source { get; }

    public DevicePluginRegistrar Registrar { get; }

    public SocketServer RegistrationServer { get; }

    public SocketServer PodResourcesServer { get; }

    /// <summary>Creates the sockets. Call it before any pod starts.</summary>
    public void Listen()
    {
        Registrar.RemoveOldSockets();
        _registration.Listen();
        _podResources.Listen();
    }

    /// <summary>The resource of a plugin that has been uninstalled is forgotten once the Node shows none of it and no pod needs it.
    /// Otherwise, a pod could start without its devices.</summary>
    public IReadOnlyList<DeviceCount> Count(NodeStatus? reported)
    {
        foreach (var name in _ledger.Resources.Select(r => r.Name))
        {
            if (Amount.Units(reported?.Capacity, name) == 0 && !PodsThatNeed(name).Any()
                && !_ledger.Assignments.Any(a => a.Resource == name))
                _inventory.ForgetIfExpired(name);
        }
        return _inventory.Count();
    }

    public void Dispose()
    {
        if (!_stopping.IsCancellationRequested) _stopping.Cancel();
        _stopping.Dispose();
        _registration.Dispose();
        _podResources.Dispose();
    }

    private IEnumerable<Pod> ActivePods() => ListPods().Where(pod => !pod.IsTerminal);

    private IEnumerable<Pod> PodsThatNeed(string resource) => ActivePods().Where(p => DeviceDemand.Of(p).Any(d => d.Resource == resource));

    private void OnChange(string resource)
    {
        WakeNode();
        WakePods(resource);
    }

    private void WakePods(string resource)
    {
        foreach (var pod in PodsThatNeed(resource)) WakePod(pod.Uid);
    }
}
