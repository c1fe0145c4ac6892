using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Volumes.Types.Csi;
using PluginRegistration.V1;

namespace MiniKube.Node.Kubelet.Devices.Claims;

/// <summary>The DRA drivers that are registered on this node. During a rolling update, a driver has several instances.</summary>
internal sealed class DraDrivers(KubeletPaths paths, DraMetrics metrics, TimeProvider time, ILogger log) : IPluginHandler, IDisposable
{
    private readonly TaskCompletionSource _searched = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Lock _gate = new();

    // The newest is first.
    private volatile DraDriver[] _instances = [];

    /// <summary>Raised with a driver's name when an instance has come, gone, connected or disconnected, or has reported other health.
    /// </summary>
    public event Action<string>? Changed;

    public string Type => "DRAPlugin";

    /// <summary>Until then, a restarted kubelet would take running drivers for absent.</summary>
    public Task Searched => _searched.Task;

    public IEnumerable<string> Connected => _instances.Where(d => d.IsConnected).Select(d => d.Name).Distinct();

    public IDisposable Register(PluginInfo info, string endpoint)
    {
        if (NameRules.Dns1123Subdomain(info.Name.ToLowerInvariant()) is { } complaint)
            throw new PluginRefusedException($"invalid driver name: {complaint}");
        var service = info.SupportedVersions.FirstOrDefault(v => v is DraDriver.V1 or DraDriver.V1Beta1)
            ?? throw new PluginRefusedException(
                $"none of services supported by the plugin ({PluginRules.Shorten(string.Join(", ", info.SupportedVersions))}) "
                + $"are supported by the kubelet ({DraDriver.V1}, {DraDriver.V1Beta1})");
        var driver = new DraDriver(info.Name, service, new PluginChannel(paths, endpoint), metrics, time, () => Changed?.Invoke(info.Name));
        lock (_gate) _instances = [driver, .. _instances];
        log.DraDriverRegistered(driver.Name, endpoint);
        Changed?.Invoke(driver.Name);
        _ = driver.MonitorAsync();
        return new Entry(() => Remove(driver, endpoint));
    }

    public void CompleteSearch() => _searched.TrySetResult();

    /// <returns>The newest instance that is connected, or else the newest.</returns>
    /// <exception cref="DeviceException">It is not registered.</exception>
    public DraDriver Get(string name) => _instances.Where(d => d.Name == name).OrderBy(d => !d.IsConnected).FirstOrDefault()
        ?? throw new DeviceException($"DRA driver {name} is not registered");

    public ResourceHealth HealthOf(PreparedDevice device)
    {
        var health = _instances.Where(d => d.Name == device.Driver).Select(d => d.Health.Find(device.Pool, device.Name))
            .FirstOrDefault(report => report is not null) ?? new ResourceHealth { Health = "Unknown" };
        return health with { ResourceID = device.CdiDevices is [var first, ..] ? first : $"{device.Driver}/{device.Pool}/{device.Name}" };
    }

    public void Dispose()
    {
        foreach (var driver in _instances) driver.Dispose();
    }

    private void Remove(DraDriver driver, string endpoint)
    {
        lock (_gate) _instances = [.. _instances.Where(other => other != driver)];
        driver.Dispose();
        log.DraDriverRemoved(driver.Name, endpoint);
        Changed?.Invoke(driver.Name);
    }

    private sealed class Entry(Action remove) : IDisposable
    {
        public void Dispose() => remove();
    }
}
