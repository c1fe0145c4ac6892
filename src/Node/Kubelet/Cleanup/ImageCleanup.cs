using MiniKube.Node.Kubelet.Eviction;
using MiniKube.Node.Kubelet.Runtime;

namespace MiniKube.Node.Kubelet.Cleanup;

/// <summary>Decides when unused images are removed: by their age, by the usage of their disk, and under disk pressure.</summary>
/// <param name="measure">Measures the disk of the images.</param>
/// <param name="warn">Records the event FreeDiskSpaceFailed with a message.</param>
internal sealed class ImageCleanup(
    ImageCollector images, ImagePolicy policy, Func<DiskRoom> measure, Func<bool> hasFullDisk, Action<string> warn)
{
    private bool _hasWarned;

    /// <exception cref="RuntimeException">The runtime did not answer.</exception>
    public async Task RunOnceAsync(CancellationToken cancellationToken)
    {
        if (policy.MaximumAge > TimeSpan.Zero) await images.RemoveOlderThanAsync(policy.MaximumAge, cancellationToken);
        var isHigh = policy.HighPercent < 100 && UsedPercent() >= policy.HighPercent;
        var removed = await images.RunOnceAsync(() => (isHigh && UsedPercent() > policy.LowPercent) || hasFullDisk(), cancellationToken);
        // The runtime frees the space of a removed image a moment later.
        var hasFailed = isHigh && !removed;
        if (hasFailed && !_hasWarned)
        {
            warn($"Insufficient free disk space on the node's image filesystem ({UsedPercent()}% used). "
                + "Failed to free sufficient space by deleting unused images. Images that were loaded and not pulled are kept.");
        }
        _hasWarned = isHigh && (_hasWarned || hasFailed);
    }

    private long UsedPercent() => measure() is { Total: > 0 } disk ? 100 - (disk.Available * 100 / disk.Total) : 0;
}
