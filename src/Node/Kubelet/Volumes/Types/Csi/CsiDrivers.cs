using System.Collections.Concurrent;

namespace MiniKube.Node.Kubelet.Volumes.Types.Csi;

/// <summary>The CSI drivers that are registered on this node, by name. Thread-safe.</summary>
public sealed class CsiDrivers
{
    private readonly ConcurrentDictionary<string, CsiDriver> _drivers = new(StringComparer.Ordinal);
    private readonly TaskCompletionSource _searched = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Raised when a driver has told again how many volumes the node can have.</summary>
    internal event Action? LimitUpdated;

    public IReadOnlyList<CsiDriver> List() => [.. _drivers.Values.OrderBy(d => d.Name, StringComparer.Ordinal)];

    /// <summary>Waits for the first search for drivers, so that a restarted kubelet does not take running ones for absent.</summary>
    /// <exception cref="VolumeException">It is not registered.</exception>
    public async Task<CsiDriver> FindAsync(string name, CancellationToken cancellationToken)
    {
        await _searched.Task.WaitAsync(cancellationToken);
        return _drivers.GetValueOrDefault(name)
            ?? throw new VolumeException($"driver name {name} not found in the list of registered CSI drivers");
    }

    /// <summary>Adds a driver, or replaces one of the same name.</summary>
    public void Add(CsiDriver driver)
    {
        if (_drivers.TryGetValue(driver.Name, out var before) && before != driver) before.Dispose();
        _drivers[driver.Name] = driver;
    }

    /// <returns>False if it was removed or replaced before.</returns>
    public bool Remove(CsiDriver driver)
    {
        if (!_drivers.TryRemove(KeyValuePair.Create(driver.Name, driver))) return false;
        driver.Dispose();
        return true;
    }

    /// <returns>Why the driver's limit stays as it is; null if it has answered.</returns>
    internal async Task<string?> UpdateLimitAsync(CsiDriver driver, CancellationToken cancellationToken)
    {
        try
        {
            await driver.UpdateLimitAsync(cancellationToken);
        }
        catch (VolumeException e)
        {
            return $"{driver.Name}: {e.Message}";
        }
        LimitUpdated?.Invoke();
        return null;
    }

    /// <summary>All drivers that were there when the kubelet started have been asked.</summary>
    public void CompleteSearch() => _searched.TrySetResult();
}
