namespace MiniKube.Addons.Console.Watching;

/// <summary>A pod, Service, node or device in a list.</summary>
/// <param name="Group">Its namespace, or the driver or resource of a device. Empty for a node.</param>
/// <param name="Node">Empty if it is on none.</param>
/// <param name="Detail">Why it is not well, or what else is known of it.</param>
internal readonly record struct ListItem(string Group, string Name, string Node, string State, string Detail, bool IsWell);

/// <summary>A part of what a search has found.</summary>
/// <param name="Count">How many it has found.</param>
/// <param name="Offset">How many come before these.</param>
/// <param name="Size">How many items a full page has.</param>
internal sealed record ListPage(int Count, int Offset, int Size, IReadOnlyList<ListItem> Items);

/// <summary>Lists and searches everything of which the diagram shows only the first.</summary>
internal static class ObjectLists
{
    private const int PageSize = 50;
    private const string NodePrefix = "node:";

    /// <summary>Those that are not well come first. Null if there is no such kind.</summary>
    /// <param name="search">Words that all have to occur. <c>node:NAME</c> chooses a node, and <c>node:</c> what has none.</param>
    /// <param name="offset">Beyond the end, the last page is returned.</param>
    public static ListPage? Find(ObjectInventory inventory, IReadOnlyList<ServiceView> services, string kind, string search, int offset)
    {
        var all = kind switch
        {
            "pods" => inventory.AllPods().Select(ItemOf),
            "services" => services.Select(ItemOf),
            "nodes" => inventory.AllNodes().Select(ItemOf),
            "devices" => inventory.AllNodes().SelectMany(node => DevicesOn(inventory, node.Name)),
            _ => null,
        };
        if (all is null) return null;

        var words = search.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var found = all.Where(item => words.All(word => Matches(item, word))).ToList();
        var lastPage = Math.Max(0, found.Count - 1) / PageSize * PageSize;
        offset = Math.Clamp(offset, 0, lastPage);

        // The order of nodes and devices puts node-2 before node-10, and is kept.
        var ordered = found.OrderBy(item => item.IsWell);
        if (kind is "pods" or "services")
            ordered = ordered.ThenBy(item => item.Group, StringComparer.Ordinal).ThenBy(item => item.Name, StringComparer.Ordinal);
        return new ListPage(found.Count, offset, PageSize, [.. ordered.Skip(offset).Take(PageSize)]);
    }

    private static bool Matches(ListItem item, string word)
    {
        if (word.StartsWith(NodePrefix, StringComparison.Ordinal)) return word.AsSpan(NodePrefix.Length).SequenceEqual(item.Node);
        var text = $"{item.Group}/{item.Name} {item.Node} {item.State} {item.Detail}";
        return text.Contains(word, StringComparison.OrdinalIgnoreCase);
    }

    private static ListItem ItemOf(PodView pod)
    {
        var state = pod is { State: "Running", Ready: false } ? "not ready" : pod.State;
        return new ListItem(pod.Namespace, pod.Name, pod.Node, state, pod.Reason ?? "", pod.IsWell);
    }

    private static ListItem ItemOf(NodeView node) =>
        new("", node.Name, node.Name, node.State, node.Conditions, IsWell: node is { State: "Ready", Conditions: "" });

    private static ListItem ItemOf(ServiceView view)
    {
        var service = view.Service;
        var type = service.Spec?.Type ?? "";
        var state = type == "ExternalName" ? "" : $"{view.Ready}/{view.Total} ready";
        var detail = view.NodePort > 0 ? $"{type}, node port {view.NodePort}" : type;
        var isWell = view.Ready > 0 || service.Spec?.Selector is not { Count: > 0 };
        return new ListItem(service.Metadata?.Namespace ?? "", service.Metadata?.Name ?? "", "", state, detail, isWell);
    }

    private static IEnumerable<ListItem> DevicesOn(ObjectInventory inventory, string node) =>
        from devices in inventory.DevicesOn(node)
        from device in devices.Devices
        let use = device.Holders.Length > 0 ? "in use" : "free"
        let isWell = device.Problem.Length == 0
        select new ListItem(devices.Name, device.Name, node, isWell ? use : device.Problem, device.Holders, isWell);
}
