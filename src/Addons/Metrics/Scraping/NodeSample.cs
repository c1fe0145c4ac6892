namespace MiniKube.Addons.Metrics.Scraping;

/// <summary>What a node or container has used: CPU since its start, memory now.</summary>
internal readonly record struct UsagePoint(double CpuSeconds, long MemoryBytes, DateTimeOffset Time);

internal readonly record struct ContainerKey(string Namespace, string Pod, string Container);

/// <summary>What a kubelet reports at one moment.</summary>
internal sealed record NodeSample(UsagePoint Node, IReadOnlyDictionary<ContainerKey, UsagePoint> Containers)
{
    private const int MaxContainerName = 63;

    /// <summary>Drops the containers of other pods, and those that a valid pod cannot have.</summary>
    public NodeSample LimitedTo(IReadOnlySet<(string Namespace, string Name)> pods) => this with
    {
        Containers = Containers.Where(c => c.Key.Container.Length <= MaxContainerName)
            .Where(c => pods.Contains((c.Key.Namespace, c.Key.Pod)))
            .ToDictionary(),
    };
}
