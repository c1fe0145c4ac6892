using System.Collections.Concurrent;
using Google.Protobuf;
using MiniKube.Machinery.Hosting.Loops;
using MiniKube.Machinery.Hosting.Metrics;
using MiniKube.Node.Kubelet.Model;
using Wire = DevicePlugins.V1beta1;

namespace MiniKube.Node.Kubelet.Devices.Plugins;

/// <summary>Gives the devices of plugins to containers. Unlike in Kubernetes, they are allocated before a sandbox is created, not during
/// admission. So a pod waits for its plugin after a reboot, instead of failing with <c>UnexpectedAdmissionError</c>.</summary>
/// <param name="released">Told when devices have become free.</param>
internal sealed class PluginDevices(DeviceLedger ledger, DeviceInventory inventory, StandardPaths paths, Action<string> released,
    MetricRegistry metrics, TimeProvider time) : IDeviceSource
{
    private readonly KeyedLocks _resources = new();

    /// <summary>Keeps the retries of a sandbox from repeating Allocate. A plugin that has been restarted is called again, because what it
    /// had set up may be gone.</summary>
    private readonly ConcurrentDictionary<(string PodUid, string Resource), PluginConnection> _allocatedBy = new();

    private readonly Histogram _duration = metrics.Histogram("kubelet_device_plugin_alloc_duration_seconds",
        "Duration of the calls of Allocate to device plugins.", DurationBuckets.Default, "resource_name");

    public async Task PrepareAsync(Pod pod, CancellationToken cancellationToken)
    {
        try
        {
            foreach (var demands in DemandsOf(pod)) await AssignAsync(pod.Uid, demands, cancellationToken);
        }
        catch (DeviceException e)
        {
            throw new DeviceException(e.Message) { Reason = "FailedAllocateDevices" };
        }
    }

    public async Task<ContainerEdits> EditsAsync(Pod pod, Container container, CancellationToken cancellationToken)
    {
        // A plugin can take over a resource after the sandbox has been created.
        foreach (var demands in DemandsOf(pod).Where(d => !ledger.Assignments.Any(a => a.PodUid == pod.Uid && a.Resource == d.Key)))
            await AssignAsync(pod.Uid, demands, cancellationToken);
        var assignments = ledger.Of(pod, container).ToList();
        if (assignments.Count == 0) return ContainerEdits.None;
        foreach (var assignment in assignments.Where(a => inventory.Find(a.Resource)?.Connection.Options.PreStartRequired
            ?? a.NeedsPreStart))
            await Require(assignment.Resource).Connection.PreStartAsync(assignment.Devices, cancellationToken);
        return Merge([.. assignments.Select(a => Wire.ContainerAllocateResponse.Parser.ParseFrom(a.Response))]);
    }

    public Task ReleaseAsync(string podUid, CancellationToken cancellationToken)
    {
        var resources = ledger.Assignments.Where(a => a.PodUid == podUid).Select(a => a.Resource).Distinct().ToList();
        ledger.Release(podUid);
        foreach (var resource in resources)
        {
            _allocatedBy.TryRemove((podUid, resource), out _);
            released(resource);
        }
        return Task.CompletedTask;
    }

    public IReadOnlyCollection<string> Holders() => [.. ledger.Assignments.Select(a => a.PodUid).Distinct()];

    public IEnumerable<ResourceStatus> HealthOf(Pod pod, Container container) =>
        from assignment in ledger.Of(pod, container)
        let healthy = inventory.Find(assignment.Resource)?.Healthy
        select new ResourceStatus
        {
            Name = assignment.Resource,
            Resources = [.. assignment.Devices.Order(StringComparer.Ordinal).Select(id => new ResourceHealth
            {
                ResourceID = id,
                Health = healthy is null ? "Unknown" : healthy.Contains(id) ? "Healthy" : "Unhealthy",
            })],
        };

    /// <summary>Other extended resources are only counted.</summary>
    private IEnumerable<IGrouping<string, DeviceDemand>> DemandsOf(Pod pod) => ledger is { Resources.Count: 0, Damage: null }
        ? []
        : DeviceDemand.Of(pod).Where(d => ledger.Damage is not null || ledger.Find(d.Resource) is not null).GroupBy(d => d.Resource);

    private ListedPlugin Require(string resource) =>
        inventory.Find(resource) ?? throw new DeviceException(ledger.Damage ?? $"waiting for the device plugin of {resource} to register");

    /// <summary>Assigns devices to all containers or to none. No container may be using the pod's former ones, because those that are
    /// not healthy are replaced.</summary>
    private async Task AssignAsync(string podUid, IGrouping<string, DeviceDemand> demands, CancellationToken cancellationToken)
    {
        var resource = demands.Key;
        using var turn = await _resources.EnterAsync(resource, cancellationToken);
        var (plugin, healthy, _) = Require(resource);
        if (_allocatedBy.GetValueOrDefault((podUid, resource)) == plugin) return;
        var inUse = ledger.Assignments.Where(a => a.Resource == resource).ToList();
        var choice = new DeviceChoice(plugin, healthy.Except(inUse.Where(a => a.PodUid != podUid).SelectMany(a => a.Devices)));
        var chosen = new List<(string Container, string[] Devices)>();
        foreach (var demand in demands)
        {
            var former = inUse.Find(a => a.PodUid == podUid && a.Container == demand.Container)?.Devices ?? [];
            chosen.Add((demand.Container, await choice.TakeAsync(demand, former, cancellationToken)));
        }
        var assignments = new List<DeviceAssignment>();
        foreach (var (container, devices) in chosen)
        {
            var began = time.GetTimestamp();
            var response = await plugin.AllocateAsync(devices, cancellationToken);
            _duration.With(resource).Observe(time.GetElapsedTime(began).TotalSeconds);
            assignments.Add(new(podUid, container, resource, devices, response.ToByteArray(), plugin.Options.PreStartRequired));
        }
        ledger.Assign(podUid, resource, assignments);
        _allocatedBy[(podUid, resource)] = plugin;
    }

    /// <summary>If the responses conflict, the first counts.</summary>
    private ContainerEdits Merge(Wire.ContainerAllocateResponse[] responses) => new()
    {
        Environment = [.. responses.SelectMany(r => r.Envs).DistinctBy(variable => variable.Key)],
        Annotations = [.. responses.SelectMany(r => r.Annotations).DistinctBy(annotation => annotation.Key)],
        Mounts = [.. responses.SelectMany(r => r.Mounts).DistinctBy(m => m.ContainerPath)
            .Select(m => new Cri.Mount { ContainerPath = m.ContainerPath, HostPath = paths.ToOwn(m.HostPath), Readonly = m.ReadOnly })],
        Devices = [.. responses.SelectMany(r => r.Devices).DistinctBy(d => d.ContainerPath).Select(d =>
            new Cri.Device { ContainerPath = d.ContainerPath, HostPath = paths.ToOwn(d.HostPath), Permissions = d.Permissions })],
        CdiDevices = [.. responses.SelectMany(r => r.CdiDevices).Select(device => device.Name).Distinct()],
    };
}
