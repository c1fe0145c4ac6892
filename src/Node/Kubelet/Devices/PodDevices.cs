namespace MiniKube.Node.Kubelet.Devices;

/// <summary>The devices of pods from all sources, with the contract of <see cref="IDeviceSource"/>.</summary>
/// <param name="requireCdi">Throws a <see cref="DeviceException"/> if the runtime would ignore CDI devices.</param>
internal sealed class PodDevices(IReadOnlyList<IDeviceSource> sources, Func<CancellationToken, Task> requireCdi)
{
    public static PodDevices None { get; } = new([], _ => Task.CompletedTask);

    public async Task PrepareAsync(Pod pod, CancellationToken cancellationToken)
    {
        foreach (var source in sources) await source.PrepareAsync(pod, cancellationToken);
    }

    public async Task<ContainerEdits> EditsAsync(Pod pod, Container container, CancellationToken cancellationToken)
    {
        var all = ContainerEdits.None;
        foreach (var source in sources)
        {
            var edits = await source.EditsAsync(pod, container, cancellationToken);
            // Some device plugins also list the device files, for runtimes without CDI.
            if (edits is { CdiDevices.Count: > 0, Devices.Count: 0 }) await requireCdi(cancellationToken);
            all = Join(all, edits);
        }
        return all;
    }

    /// <summary>A source that fails does not keep the others from releasing.</summary>
    public Task ReleaseAsync(string podUid, CancellationToken cancellationToken) =>
        Task.WhenAll(sources.Select(async source => await source.ReleaseAsync(podUid, cancellationToken)));

    public IEnumerable<string> Holders() => sources.SelectMany(source => source.Holders()).Distinct();

    public bool AreHeldBy(string podUid) => sources.Any(source => source.Holders().Contains(podUid));

    public IReadOnlyList<ResourceStatus> HealthOf(Pod pod, Container container) => [.. sources.SelectMany(s => s.HealthOf(pod, container))];

    private static ContainerEdits Join(ContainerEdits first, ContainerEdits second) => second == ContainerEdits.None ? first : new()
    {
        Environment = [.. first.Environment.UnionBy(second.Environment, variable => variable.Key)],
        Annotations = [.. first.Annotations.UnionBy(second.Annotations, annotation => annotation.Key)],
        Mounts = [.. first.Mounts.UnionBy(second.Mounts, mount => mount.ContainerPath)],
        Devices = [.. first.Devices.UnionBy(second.Devices, device => device.ContainerPath)],
        CdiDevices = [.. first.CdiDevices.Union(second.CdiDevices)],
    };
}
