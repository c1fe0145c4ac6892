using System.Globalization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Coordination;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Devices;
using ResourceList = System.Collections.Generic.IReadOnlyDictionary<string, MiniKube.Machinery.Api.Quantities.Quantity>;

namespace MiniKube.Cli.Mk.Describing;

internal static class NodeDescription
{
    private const int MaxPools = 10;

    private static readonly string[] BasicResources = ["cpu", "memory", "ephemeral-storage"];

    /// <param name="lease">The node's heartbeat Lease.</param>
    /// <param name="pods">The node's pods; null if the user may not list them.</param>
    public static TabbedText Of(Node node, Fetched<Lease> lease, IReadOnlyList<Pod>? pods, IReadOnlyList<ResourceSlice> slices,
        DateTimeOffset now)
    {
        var (spec, status) = (node.Spec, node.Status);
        var text = Pieces.Head(node).Fields(0, ("Roles", Roles(node))).LabelsAndAnnotations(node).Created(node);
        Taints(text, spec?.Taints);
        text.Add(0, $"Unschedulable:\t{Pieces.Truth(spec?.Unschedulable)}");
        Heartbeat(text, lease);
        Conditions(text, status?.Conditions);
        text.Add(0, "Addresses:");
        foreach (var address in status?.Addresses ?? []) text.Add(1, $"{address.Type}:\t{address.Address}");
        text.Amounts(0, "Capacity", status?.Capacity).Amounts(0, "Allocatable", status?.Allocatable);
        if (slices.Count > 0) Slices(text, slices);
        SystemInfo(text, status?.NodeInfo);
        if (spec?.PodCIDR is { Length: > 0 } range) text.Add(0, $"PodCIDR:\t{range}");
        if (spec?.PodCIDRs is { Count: > 0 } ranges) text.Add(0, $"PodCIDRs:\t{string.Join(',', ranges)}");
        if (spec?.ProviderID is { Length: > 0 } instance) text.Add(0, $"ProviderID:\t{instance}");
        if (pods is null) return text.Add(0, "Pods:\tnot authorized");
        Pods(text, [.. pods.Where(p => !p.IsTerminal)], status?.Allocatable is { Count: > 0 } usable ? usable : status?.Capacity, now);
        return text;
    }

    private static string Roles(Node node) => Pieces.OrNone(string.Join(',', node.Labels
        .Select(l => l.Key.StartsWith(WellKnownLabels.NodeRolePrefix, StringComparison.Ordinal)
            ? l.Key[WellKnownLabels.NodeRolePrefix.Length..]
            : l.Key == "kubernetes.io/role" ? l.Value : "")
        .Where(role => role.Length > 0).Distinct().Order(StringComparer.Ordinal)));

    private static void Heartbeat(TabbedText text, Fetched<Lease> lease)
    {
        var spec = lease.Value?.Spec;
        if (lease.Error is { } error) text.Add(0, $"Lease:\tFailed to get lease: {error.Message}");
        else text.Section("Lease", ("HolderIdentity", Pieces.OrUnset(spec?.HolderIdentity)),
            ("AcquireTime", Pieces.MomentOrUnset(spec?.AcquireTime)), ("RenewTime", Pieces.MomentOrUnset(spec?.RenewTime)));
    }

    private static void Slices(TabbedText text, IReadOnlyList<ResourceSlice> slices)
    {
        var pools = slices.GroupBy(slice => (slice.Spec?.Driver, slice.Spec?.Pool?.Name))
            .OrderBy(pool => $"{pool.Key.Driver}/{pool.Key.Name}", StringComparer.Ordinal).ToList();
        text.Add(0, "Node-Local ResourceSlices:").Add(1, "Driver\tPool\tSlices\tDevices").Add(1, "------\t----\t------\t-------");
        foreach (var pool in pools.Take(MaxPools))
            text.Add(1, $"{pool.Key.Driver}\t{pool.Key.Name}\t{pool.Count()}\t{pool.Sum(slice => slice.Spec?.Devices?.Count)}");
        if (pools.Count > MaxPools) text.Add(1, $"...and {pools.Count - MaxPools} more pools");
    }

    private static void Taints(TabbedText text, IReadOnlyList<Taint>? taints)
    {
        var first = true;
        foreach (var taint in (taints ?? []).OrderBy(t => $"{t.Effect},{t.Key}", StringComparer.Ordinal))
        {
            text.Add(0, $"{(first ? "Taints:" : "")}\t{taint.Key}{(taint.Value is { Length: > 0 } value ? "=" + value : "")}:{taint.Effect}");
            first = false;
        }

        if (first) text.Add(0, "Taints:\t<none>");
    }

    private static void Conditions(TabbedText text, IReadOnlyList<NodeCondition>? conditions)
    {
        if (conditions is not { Count: > 0 }) return;
        text.Add(0, "Conditions:")
            .Add(1, "Type\tStatus\tLastHeartbeatTime\tLastTransitionTime\tReason\tMessage")
            .Add(1, "----\t------\t-----------------\t------------------\t------\t-------");
        foreach (var c in conditions)
            text.Add(1, $"{c.Type} \t{c.Status} \t{Pieces.Moment(c.LastHeartbeatTime)} \t{Pieces.Moment(c.LastTransitionTime)} \t{c.Reason} \t{c.Message}");
    }

    private static void SystemInfo(TabbedText text, NodeSystemInfo? info) => text.Add(0, "System Info:")
        .Add(1, $"Machine ID:\t{info?.MachineID}")
        .Add(1, $"System UUID:\t{info?.SystemUUID}")
        .Add(1, $"Boot ID:\t{info?.BootID}")
        .Add(1, $"Kernel Version:\t{info?.KernelVersion}")
        .Add(1, $"OS Image:\t{info?.OsImage}")
        .Add(1, $"Operating System:\t{info?.OperatingSystem}")
        .Add(1, $"Architecture:\t{info?.Architecture}")
        .Add(1, $"Container Runtime Version:\t{info?.ContainerRuntimeVersion}")
        .Add(1, $"Kubelet Version:\t{info?.KubeletVersion}");

    private static void Pods(TabbedText text, IReadOnlyList<Pod> pods, ResourceList? allocatable, DateTimeOffset now)
    {
        text.Add(0, $"Non-terminated Pods:\t({pods.Count} in total)")
            .Add(1, "Namespace\tName\t\tCPU Requests\tCPU Limits\tMemory Requests\tMemory Limits\tAge")
            .Add(1, "---------\t----\t\t------------\t----------\t---------------\t-------------\t---");
        foreach (var pod in pods)
        {
            var age = Pieces.Since(pod.Metadata?.CreationTimestamp, now);
            string Requested(string resource) => Share(Amount(Requests(pod), resource), resource, allocatable);
            string Limited(string resource) => Share(Amount(Limits(pod), resource), resource, allocatable);
            text.Add(1, $"{pod.Namespace}\t{pod.Name}\t\t{Requested("cpu")}\t{Limited("cpu")}\t{Requested("memory")}\t{Limited("memory")}\t{age}");
        }

        text.Add(0, "Allocated resources:").Add(1, "(Total limits may be over 100 percent, i.e., overcommitted.)")
            .Add(1, "Resource\tRequests\tLimits").Add(1, "--------\t--------\t------");
        var others = allocatable.Sorted().Select(a => a.Key).Where(name => !BasicResources.Contains(name) && name != "pods");
        foreach (var resource in BasicResources.Concat(others.OrderBy(name => !IsHugePages(name))))
            text.Add(1, $"{resource}\t{Total(pods.Select(Requests), resource, allocatable)}\t{Total(pods.Select(Limits), resource, allocatable)}");
    }

    private static string Total(IEnumerable<ResourceList> ofPods, string resource, ResourceList? allocatable)
    {
        var sum = ofPods.Aggregate(Quantity.Zero, (total, amounts) => total + Amount(amounts, resource));
        var hasShare = BasicResources.Contains(resource) || IsHugePages(resource);
        return hasShare ? Share(sum, resource, allocatable) : sum.ToString();
    }

    private static bool IsHugePages(string resource) => resource.StartsWith("hugepages-", StringComparison.Ordinal);

    private static ResourceList Requests(Pod pod) => PodResources.Requests(pod);

    private static ResourceList Limits(Pod pod) => PodResources.SumOfLimits(pod);

    private static Quantity Amount(ResourceList amounts, string resource) =>
        amounts.TryGetValue(resource, out var amount) ? amount : Quantity.Zero;

    private static string Share(Quantity amount, string resource, ResourceList? allocatable)
    {
        var whole = allocatable is not null && allocatable.TryGetValue(resource, out var all) ? all.MilliValue : 0;
        var percent = whole == 0 ? 0 : (long)((double)amount.MilliValue / whole * 100);
        return string.Create(CultureInfo.InvariantCulture, $"{amount} ({percent}%)");
    }
}
