using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Metrics;

namespace MiniKube.Cli.Mk.Printing;

/// <summary>The tables of <c>mk top</c>.</summary>
/// <param name="sortBy"><c>cpu</c> or <c>memory</c> for the largest first. Otherwise the rows are sorted by name.</param>
internal sealed class UsageTable(string? sortBy, bool withHeader)
{
    private const string Unknown = "<unknown>";

    public string Nodes(IReadOnlyList<NodeMetrics> metrics, IReadOnlyList<Node> nodes, bool ofCapacity)
    {
        var totals = nodes.ToDictionary(n => n.Name, n => Usage.Of(ofCapacity ? n.Status?.Capacity : n.Status?.Allocatable));
        List<string[]> rows = [];
        foreach (var node in Sorted(metrics, m => m.Metadata?.Name, m => Usage.Of(m.Usage)))
        {
            var (name, used) = (node.Metadata?.Name ?? "", Usage.Of(node.Usage));
            var total = totals.Remove(name, out var known) ? known : Usage.Of(null);
            rows.Add([name, used.CpuText, Percent(used.Cpu, total.Cpu), used.MemoryText, Percent(used.Memory, total.Memory)]);
        }

        rows.AddRange(totals.Keys.Select(name => new[] { name, Unknown, Unknown, Unknown, Unknown }));
        return Format(["NAME", "CPU(cores)", "CPU(%)", "MEMORY(bytes)", "MEMORY(%)"], rows);
    }

    public string Pods(IReadOnlyList<PodMetrics> metrics, bool withNamespace, bool withContainers, bool withSum)
    {
        string[] Row(string? ns, string? pod, string container, string cpu, string memory) =>
            [.. new[] { withNamespace ? ns : null, pod, withContainers ? container : null, cpu, memory }.OfType<string>()];

        List<string[]> rows = [];
        foreach (var pod in Sorted(metrics, m => $"{m.Metadata?.Namespace} {m.Metadata?.Name}", m => Usage.Sum(m.Containers)))
        {
            IEnumerable<(string Name, Usage Used)> parts = withContainers
                ? Sorted(pod.Containers, c => c.Name, c => Usage.Of(c.Usage)).Select(c => (c.Name, Usage.Of(c.Usage)))
                : [("", Usage.Sum(pod.Containers))];
            rows.AddRange(parts.Select(p => Row(pod.Metadata?.Namespace, pod.Metadata?.Name, p.Name, p.Used.CpuText, p.Used.MemoryText)));
        }

        var sum = Usage.Sum(metrics.SelectMany(m => m.Containers));
        if (withSum) rows.AddRange(Row("", "", "", "________", "________"), Row("", "", "", sum.CpuText, sum.MemoryText));
        return Format(Row("NAMESPACE", withContainers ? "POD" : "NAME", "NAME", "CPU(cores)", "MEMORY(bytes)"), rows);
    }

    private IEnumerable<T> Sorted<T>(IEnumerable<T> items, Func<T, string?> name, Func<T, Usage> usage) => items
        .OrderByDescending(i => sortBy switch { "cpu" => usage(i).Cpu.MilliValue, "memory" => usage(i).Memory.Value, _ => 0 })
        .ThenBy(name, StringComparer.Ordinal);

    /// <summary>In these tables, kubectl pads the last column too.</summary>
    private string Format(string[] header, List<string[]> rows) =>
        new GrowingTable().Format((withHeader ? rows.Prepend(header) : rows).Select(row => (string[])[.. row, ""]));

    private static string Percent(Quantity used, Quantity total) =>
        $"{(total.IsZero ? 0 : (long)(100.0 * used.MilliValue / total.MilliValue))}%";

    private readonly record struct Usage(Quantity Cpu, Quantity Memory)
    {
        public string CpuText => $"{Cpu.MilliValue}m";

        public string MemoryText => $"{Memory.Value / (1024 * 1024)}Mi";

        public static Usage Of(IReadOnlyDictionary<string, Quantity>? amounts) =>
            amounts is null
                ? new(Quantity.Zero, Quantity.Zero)
                : new(amounts.GetValueOrDefault("cpu", Quantity.Zero), amounts.GetValueOrDefault("memory", Quantity.Zero));

        public static Usage Sum(IEnumerable<ContainerMetrics> containers) =>
            containers.Select(c => Of(c.Usage)).Aggregate(Of(null), (a, b) => new Usage(a.Cpu + b.Cpu, a.Memory + b.Memory));
    }
}
