using MiniKube.Machinery.Hosting.Loops;
using MiniKube.Node.Kubelet.Images;
using MiniKube.Node.Kubelet.Runtime;

namespace MiniKube.Node.Kubelet.Cleanup;

/// <summary>Removes unused images, starting with the least recently used. Unlike Kubernetes, it keeps imported images, because they
/// cannot be pulled again. Thread-safe.</summary>
public sealed class ImageCollector(IContainerRuntime runtime, IImageService images, string pauseImage, TimeProvider time, ILogger log)
{
    private readonly Dictionary<string, DateTimeOffset> _lastUsed = new(StringComparer.Ordinal);
    private readonly KeyedLocks _locks = new();

    /// <summary>An image that was used or first seen more recently is kept.</summary>
    public TimeSpan MinimumAge { get; init; } = TimeSpan.FromMinutes(2);

    /// <summary>Returns the images that pods mount as volumes. No container names these.</summary>
    internal Func<IEnumerable<string>> MountedImages { get; init; } = () => [];

    /// <param name="underPressure">Asked before each removal: whether room is still wanted.</param>
    /// <returns>Whether an image was removed.</returns>
    /// <exception cref="RuntimeException">The runtime did not answer.</exception>
    public Task<bool> RunOnceAsync(Func<bool> underPressure, CancellationToken cancellationToken) =>
        RemoveAsync(_ => true, _ => underPressure(), cancellationToken);

    /// <summary>Removes the images that have been unused for longer than this, counted from the kubelet's start at the earliest.</summary>
    public Task RemoveOlderThanAsync(TimeSpan age, CancellationToken cancellationToken) =>
        RemoveAsync(image => time.GetSteadyNow() - _lastUsed[image.Id] > age, _ => true, cancellationToken);

    /// <summary>Makes room for a pull.</summary>
    /// <returns>Whether there is room now.</returns>
    public async Task<bool> MakeRoomAsync(Func<bool> hasRoom, CancellationToken cancellationToken)
    {
        if (!hasRoom()) await RemoveAsync(_ => true, _ => !hasRoom(), cancellationToken);
        return hasRoom();
    }

    /// <returns>Whether one of these images was unused, and has been removed.</returns>
    public Task<bool> RemoveOnePulledAsync(Func<Cri.Image, bool> includes, CancellationToken cancellationToken) =>
        RemoveAsync(includes, removed => !removed, cancellationToken);

    /// <param name="needsMore">Called before each removal, with whether an image has been removed already.</param>
    private async Task<bool> RemoveAsync(Func<Cri.Image, bool> mayRemove, Func<bool, bool> needsMore, CancellationToken cancellationToken)
    {
        using var running = await _locks.EnterAsync("images", cancellationToken);
        var removed = false;
        var now = time.GetSteadyNow();
        var all = await images.ListImagesAsync(cancellationToken);
        var used = (await runtime.ListContainersAsync(null, cancellationToken))
            .SelectMany(c => new[] { c.ImageRef, c.Image?.Image ?? "" })
            .ToHashSet(StringComparer.Ordinal);
        foreach (var name in MountedImages().Distinct().Where(name => ImageName.Parse(name) is not null))
        {
            if (await images.ImageStatusAsync(name, cancellationToken) is { } mounted) used.Add(mounted.Id);
        }
        foreach (var image in all)
        {
            if (used.Contains(image.Id) || image.RepoDigests.Any(used.Contains) || image.RepoTags.Any(used.Contains))
                _lastUsed[image.Id] = now;
            else _lastUsed.TryAdd(image.Id, now);
        }
        foreach (var gone in _lastUsed.Keys.Except(all.Select(i => i.Id)).ToArray()) _lastUsed.Remove(gone);
        var removable = all
            .Where(i => !i.Pinned && !i.RepoTags.Contains(pauseImage) && !ImageName.IsImported(i) && mayRemove(i));
        foreach (var image in removable.OrderBy(i => _lastUsed[i.Id]))
        {
            if (!needsMore(removed)) break;
            if (_lastUsed[image.Id] == now || now - _lastUsed[image.Id] < MinimumAge) continue; // now: it is in use, or new
            await images.RemoveImageAsync(image.Id, cancellationToken);
            removed = true;
            log.CleanedUp("image", image.RepoTags.FirstOrDefault() ?? image.Id);
        }
        return removed;
    }
}
