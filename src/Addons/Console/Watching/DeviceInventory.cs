namespace MiniKube.Addons.Console.Watching;

/// <summary>Joins slices, claims, nodes and pods to say which devices a node has, and who holds them. Thread-safe.</summary>
internal sealed class DeviceInventory
{
    private const int MaxGroups = 16, MaxDevicesInGroup = 64;
    private const string Unhealthy = "unhealthy";

    private readonly Lock _gate = new();
    private readonly Dictionary<string, List<PublishedDevice>> _onNode = new(StringComparer.Ordinal);
    private readonly Dictionary<DeviceId, List<ClaimedDevice>> _claims = [];

    /// <summary>Records a change. The first argument is null for a new object, and the second for a deleted one.</summary>
    public void Change(PublishedDevice[]? before, PublishedDevice[]? now) => Change(_onNode, device => device.Node, before, now);

    public void Change(ClaimedDevice[]? before, ClaimedDevice[]? now) => Change(_claims, device => device.Id, before, now);

    /// <summary>The node with its <see cref="NodeView.Devices"/>.</summary>
    public NodeView AddTo(NodeView node, IEnumerable<PodView> pods)
    {
        var all = AllOf(node, pods);
        if (all.Count == 0) return node;

        var shown = all.Take(MaxGroups).Select(group => group with { Devices = First(group.Devices) }).ToList();
        var hasMore = all.Count > shown.Count || all.Any(group => group.Devices.Count > MaxDevicesInGroup);
        return node with { Devices = shown, HasMoreDevices = hasMore };
    }

    public IReadOnlyList<DeviceGroup> AllOf(NodeView node, IEnumerable<PodView> pods)
    {
        lock (_gate)
        {
            if (!_onNode.TryGetValue(node.Name, out var published) && node.Resources is null) return [];
            var users = pods.Where(pod => pod.Devices is not null).ToList();
            var current = (published ?? []).GroupBy(device => (device.Id.Driver, device.Id.Pool))
                .SelectMany(pool => pool.GroupBy(device => device.Generation).MaxBy(generation => generation.Key)!);
            var groups = current.GroupBy(device => device.Id.Driver).Select(devices => OfDriver(devices, users))
                .Concat((node.Resources ?? []).Select(resource => OfResource(resource, users)));
            return [.. groups.OrderBy(group => group.Name, StringComparer.Ordinal)];
        }
    }

    private DeviceGroup OfDriver(IGrouping<string, PublishedDevice> devices, List<PodView> pods)
    {
        var unhealthy = pods.SelectMany(pod => pod.Devices!.Reported).Where(d => d.IsUnhealthy).Select(d => d.Id).ToList();
        var views = devices.Select(device => new DeviceView(device.Id.Name,
            unhealthy.Exists(device.Id.IsCalled) ? Unhealthy : device.Taint is { } taint ? $"tainted: {taint}" : "",
            ShownText.Of(string.Join(", ", (_claims.GetValueOrDefault(device.Id) ?? []).Select(c => c.Holders).Distinct())))).ToList();
        return new(devices.Key, views.Count, views.Count(v => v.Holders.Length > 0), views.Count(v => v.Problem.Length > 0), views);
    }

    private static DeviceGroup OfResource(ExtendedResource resource, List<PodView> pods)
    {
        var (views, used) = (new List<DeviceView>(), 0L);
        foreach (var pod in pods)
        {
            if (pod.Devices!.Requests.GetValueOrDefault(resource.Name) is not (> 0 and var count)) continue;
            var holder = $"{pod.Namespace}/{pod.Name}";
            used += count;
            views.AddRange(pod.Devices.Reported.Where(d => d.Resource == resource.Name).Distinct()
                .Select(d => new DeviceView(d.Id, d.IsUnhealthy ? Unhealthy : "", holder)).DefaultIfEmpty(new($"{count} ×", "", holder)));
        }

        return new(resource.Name, resource.Capacity, used, Math.Max(0, resource.Capacity - resource.Allocatable), views);
    }

    /// <summary>Leaves out idle devices first, and puts gpu-2 before gpu-10.</summary>
    private static DeviceView[] First(IEnumerable<DeviceView> views) =>
    [
        .. views.OrderBy(view => view is { Problem: "", Holders: "" }).Take(MaxDevicesInGroup)
            .OrderBy(view => view.Name.Length).ThenBy(view => view.Name, StringComparer.Ordinal),
    ];

    private void Change<TKey, T>(Dictionary<TKey, List<T>> index, Func<T, TKey> keyOf, T[]? before, T[]? now)
        where TKey : notnull
    {
        lock (_gate)
        {
            foreach (var item in before ?? [])
            {
                if (index[keyOf(item)] is var items && items.Remove(item) && items.Count == 0) index.Remove(keyOf(item));
            }

            foreach (var item in now ?? [])
            {
                if (!index.TryGetValue(keyOf(item), out var items)) index[keyOf(item)] = items = [];
                items.Add(item);
            }
        }
    }
}
