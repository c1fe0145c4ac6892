namespace MiniKube.Node.Kubelet.Devices;

/// <summary>One way in which pods get devices: claims or device plugins. Every pod passes through it, so it must return at once for a
/// pod without devices. Thread-safe; the calls for one pod do not overlap. Failures are <see cref="DeviceException"/>s, and are retried.
/// </summary>
internal interface IDeviceSource
{
    /// <summary>Called before each sandbox of the pod is created.</summary>
    Task PrepareAsync(Pod pod, CancellationToken cancellationToken);

    /// <summary>Called before each instance of a container is created.</summary>
    Task<ContainerEdits> EditsAsync(Pod pod, Container container, CancellationToken cancellationToken);

    /// <summary>Called when the pod has stopped for good, was rejected, or is unknown to the node. Idempotent.</summary>
    Task ReleaseAsync(string podUid, CancellationToken cancellationToken);

    /// <summary>The UIDs of the pods that have not been released. None of them is reported as terminal.</summary>
    IReadOnlyCollection<string> Holders();

    /// <summary>The container's <c>allocatedResourcesStatus</c>, in a stable order.</summary>
    IEnumerable<ResourceStatus> HealthOf(Pod pod, Container container);
}

/// <summary>What devices add to a container.</summary>
internal sealed record ContainerEdits
{
    public static ContainerEdits None { get; } = new();

    /// <summary>The container's own variables take precedence.</summary>
    public IReadOnlyList<KeyValuePair<string, string>> Environment { get; init; } = [];

    public IReadOnlyList<KeyValuePair<string, string>> Annotations { get; init; } = [];

    public IReadOnlyList<Cri.Mount> Mounts { get; init; } = [];

    public IReadOnlyList<Cri.Device> Devices { get; init; } = [];

    /// <summary>Qualified names, such as <c>example.com/gpu=0</c>.</summary>
    public IReadOnlyList<string> CdiDevices { get; init; } = [];
}

/// <summary>Devices cannot be prepared, given to a container or released now. The message is shown in an event of the pod.</summary>
public sealed class DeviceException(string message) : Exception(message)
{
    /// <summary>The reason of the event; null for a failure of a claim.</summary>
    public string? Reason { get; init; }
}
