using MiniKube.Node.Kubelet.Model;
using Wire = DevicePlugins.V1beta1;

namespace MiniKube.Node.Kubelet.Devices.Plugins;

/// <summary>A plugin that is connected, and has listed its devices.</summary>
internal sealed record ListedPlugin(PluginConnection Connection, IReadOnlySet<string> Healthy, int Capacity);

/// <summary>The device plugins of the node, and the health of their devices. Thread-safe.</summary>
/// <param name="changed">Gets the name of a resource whose plugin or devices have changed. Called outside all locks.</param>
internal sealed class DeviceInventory(DeviceLedger ledger, Action<string> changed, TimeProvider time, ILogger log)
{
    /// <summary>How long the devices of a plugin that has gone stay in the node's capacity.</summary>
    private static readonly TimeSpan GracePeriod = TimeSpan.FromMinutes(5);

    private readonly Lock _gate = new();
    private readonly Dictionary<string, PluginConnection> _connections = new(StringComparer.Ordinal);
    private readonly Dictionary<string, ListedPlugin> _listed = new(StringComparer.Ordinal);
    private readonly Dictionary<string, long> _goneSince = ledger.Resources.ToDictionary(r => r.Name, _ => time.GetTimestamp());

    public ListedPlugin? Find(string resource)
    {
        lock (_gate) return _listed.GetValueOrDefault(resource);
    }

    public bool IsConnected(string resource)
    {
        lock (_gate) return _connections.ContainsKey(resource);
    }

    /// <summary>Takes ownership of the connection, which replaces an earlier one for its resource.</summary>
    /// <returns>Completes when the plugin has gone or has been replaced.</returns>
    /// <exception cref="DeviceException">Thrown at once if the resource cannot be recorded.</exception>
    public Task FollowAsync(PluginConnection plugin, CancellationToken cancellationToken)
    {
        PluginConnection? unused = plugin;
        try
        {
            lock (_gate)
            {
                if (ledger.Find(plugin.Resource) is null) ledger.Put(new(plugin.Resource, new Dictionary<string, long[]>()));
                _connections.Remove(plugin.Resource, out unused);
                _connections[plugin.Resource] = plugin;
                _goneSince.Remove(plugin.Resource);
            }
        }
        finally
        {
            unused?.Dispose();
        }
        log.DevicePluginRegistered(plugin.Resource);
        return WatchAsync(plugin, cancellationToken);
    }

    public IReadOnlyList<DeviceCount> Count()
    {
        lock (_gate)
        {
            return [.. ledger.Resources.Select(r => _listed.TryGetValue(r.Name, out var plugin)
                ? new DeviceCount(r.Name, plugin.Capacity, plugin.Healthy.Count)
                : new DeviceCount(r.Name, IsExpired(r.Name) ? 0 : r.Devices.Count, 0))];
        }
    }

    /// <summary>Leaves the resource to the administrator if the grace period of its plugin is over.</summary>
    public void ForgetIfExpired(string resource)
    {
        lock (_gate)
        {
            if (IsExpired(resource) && TryRecord(resource, () => ledger.Forget(resource))) _goneSince.Remove(resource);
        }
    }

    private bool IsExpired(string resource) => _goneSince.TryGetValue(resource, out var since) && time.GetElapsedTime(since) > GracePeriod;

    private async Task WatchAsync(PluginConnection plugin, CancellationToken cancellationToken)
    {
        var reason = await plugin.WatchAsync(devices => Update(plugin, devices), cancellationToken);
        plugin.Dispose();
        lock (_gate)
        {
            if (_connections.GetValueOrDefault(plugin.Resource) != plugin) return;
            _connections.Remove(plugin.Resource);
            _listed.Remove(plugin.Resource);
            _goneSince[plugin.Resource] = time.GetTimestamp();
        }
        if (!cancellationToken.IsCancellationRequested) log.DevicePluginFailed(plugin.Resource, reason);
        changed(plugin.Resource);
    }

    private void Update(PluginConnection plugin, IReadOnlyList<Wire.Device> devices)
    {
        var all = new SortedDictionary<string, long[]>(StringComparer.Ordinal);
        foreach (var device in devices) all[device.ID] = [.. device.Topology?.Nodes.Select(node => node.ID) ?? []];
        var healthy = devices.Where(d => d.Health == "Healthy").Select(d => d.ID).ToHashSet(StringComparer.Ordinal);
        lock (_gate)
        {
            if (_connections.GetValueOrDefault(plugin.Resource) != plugin) return;
            var before = _listed.GetValueOrDefault(plugin.Resource);
            TryRecord(plugin.Resource, () => ledger.Put(new(plugin.Resource, all)));
            _listed[plugin.Resource] = new ListedPlugin(plugin, healthy, all.Count);
            if (before?.Connection == plugin && before.Healthy.SetEquals(healthy) && before.Capacity == all.Count) return;
        }
        changed(plugin.Resource);
    }

    private bool TryRecord(string resource, Action change)
    {
        try
        {
            change();
            return true;
        }
        catch (DeviceException e)
        {
            log.DevicePluginFailed(resource, e.Message);
            return false;
        }
    }
}
