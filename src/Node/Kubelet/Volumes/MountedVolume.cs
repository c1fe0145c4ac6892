namespace MiniKube.Node.Kubelet.Volumes;

/// <summary>A volume that is ready for its pod.</summary>
/// <param name="HostPath">What containers bind.</param>
/// <param name="ReadOnly">Containers may never write to it.</param>
/// <param name="RefreshAt">When it must be published again without any event; null for never.</param>
public sealed record MountedVolume(string HostPath, bool ReadOnly = false, DateTimeOffset? RefreshAt = null)
{
    /// <summary>Whether its content comes from the API, so that it is published again whenever the pod is looked at.</summary>
    public bool FollowsApi { get; init; }

    /// <summary>Whether the runtime is to give its files the SELinux label of the container.</summary>
    public bool NeedsRelabel { get; init; }

    /// <summary>Why the volume could not be updated, or null. It is still usable with its previous content.</summary>
    public string? Warning { get; init; }

    /// <summary>Null for a volume whose files are counted one by one, or that has no statistics.</summary>
    public VolumeMeter? Meter { get; init; }

    /// <summary>Set if using <see cref="HostPath"/> blocks while a server is down. Returns whether the server responds.</summary>
    public Func<CancellationToken, Task<bool>>? CheckServer { get; init; }

    /// <summary>Grows the volume to a number of bytes, or throws a <see cref="VolumeException"/>. Null if the node cannot.</summary>
    public Func<long, CancellationToken, Task>? Expand { get; init; }

    /// <summary>Subfolders that are elsewhere on the node, and need mounts of their own.</summary>
    public IReadOnlyList<(string Name, string HostPath)> Subfolders { get; init; } = [];

    public bool IsStale(DateTimeOffset now) => FollowsApi || RefreshAt <= now;
}
