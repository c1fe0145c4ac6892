using MiniKube.Machinery.Api.Types.Storage;

namespace MiniKube.Node.Kubelet.Volumes.Types.Csi;

/// <summary>Asks each driver how many volumes the node can have, as often as <c>nodeAllocatableUpdatePeriodSeconds</c> of its CSIDriver
/// says.</summary>
/// <param name="findDriver">Returns the CSIDriver of a name from a cache, or null.</param>
internal sealed partial class CsiVolumeLimits(CsiDrivers drivers, Func<string, CSIDriver?> findDriver, TimeProvider time, ILogger log)
{
    /// <summary>How soon a new driver or period is noticed. The API allows no shorter period.</summary>
    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(10);

    private Dictionary<CsiDriver, long> _askedAt = [];

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true) await Task.Delay(await CheckAsync(cancellationToken), time, cancellationToken);
    }

    /// <summary>Asks the drivers that are due.</summary>
    /// <returns>The time until the next check.</returns>
    public async Task<TimeSpan> CheckAsync(CancellationToken cancellationToken)
    {
        var now = time.GetTimestamp();
        _askedAt = drivers.List().ToDictionary(driver => driver, driver => _askedAt.GetValueOrDefault(driver, now));
        var (pause, due) = (MaxPause.TotalSeconds, new List<CsiDriver>());
        foreach (var (driver, askedAt) in _askedAt)
        {
            if (findDriver(driver.Name)?.Spec?.NodeAllocatableUpdatePeriodSeconds is not (> 0 and var period)) continue;
            var left = period - time.GetElapsedTime(askedAt, now).TotalSeconds;
            if (left > 0) pause = Math.Min(pause, left);
            else due.Add(driver);
        }
        foreach (var driver in due) _askedAt[driver] = now;
        foreach (var problem in (await Task.WhenAll(due.Select(d => drivers.UpdateLimitAsync(d, cancellationToken)))).OfType<string>())
            LimitNotUpdated(log, problem);
        return TimeSpan.FromMilliseconds(Math.Ceiling(pause * 1000));
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "the volume limit of a CSI driver was not updated: {Problem}")]
    private static partial void LimitNotUpdated(ILogger log, string problem);
}

/// <summary>The innermost cause of a <see cref="VolumeException"/> if the node cannot have another attached volume, and the driver has
/// asked that pods are then rejected.</summary>
internal sealed class AttachLimitException() : Exception("Node has reached its volume attachment limit");
