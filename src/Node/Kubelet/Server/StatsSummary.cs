using System.Globalization;
using System.Text;
using MiniKube.Node.Kubelet.Model;
using MiniKube.Node.Kubelet.Runtime;
using MiniKube.Node.Kubelet.Stats;

namespace MiniKube.Node.Kubelet.Server;

/// <summary>Use of CPU and memory by the node, its pods and containers, as the runtime measures it.</summary>
public sealed class StatsSummary(SummaryReader summaries, IContainerRuntime runtime, Func<NodeUsage> readNode, TimeProvider time)
{
    /// <summary>The document of <c>/stats/summary</c>.</summary>
    public async Task<byte[]> SummaryAsync(bool onlyCpuAndMemory, CancellationToken cancellationToken) =>
        (await summaries.ReadAsync(isComplete: !onlyCpuAndMemory, cancellationToken)).ToJson();

    /// <summary>The metrics of <c>/metrics/resource</c>, in the Prometheus text format. Each has the time when it was measured.</summary>
    public async Task<string> ResourceMetricsAsync(CancellationToken cancellationToken)
    {
        var containers = (await ReadAsync(cancellationToken)).Values.SelectMany(s => s).ToList();
        var now = time.GetUtcNow().ToUnixTimeMilliseconds();
        var text = new StringBuilder();
        Metric("container_cpu_usage_seconds_total", "counter", "Cumulative cpu time consumed by the container in core-seconds");
        foreach (var s in containers) Sample("container_cpu_usage_seconds_total", Labels(s), Nanoseconds(s) / 1e9,
            Measured(s.Cpu?.Timestamp));
        Metric("container_memory_working_set_bytes", "gauge", "Current working set of the container in bytes");
        foreach (var s in containers) Sample("container_memory_working_set_bytes", Labels(s), WorkingSet(s), Measured(s.Memory?.Timestamp));
        var usage = readNode();
        Metric("node_cpu_usage_seconds_total", "counter", "Cumulative cpu time consumed by the node in core-seconds");
        Sample("node_cpu_usage_seconds_total", "", usage.CpuSeconds, now);
        Metric("node_memory_working_set_bytes", "gauge", "Current working set of the node in bytes");
        Sample("node_memory_working_set_bytes", "", usage.WorkingSetBytes, now);
        Metric("resource_scrape_error", "gauge", "1 if there was an error while getting container metrics, 0 otherwise");
        return text.Append("resource_scrape_error 0\n").ToString();

        long Measured(long? nanoseconds) => nanoseconds is > 0 and var t ? t / 1_000_000 : now;
        void Metric(string name, string type, string help) => text.Append($"# HELP {name} {help}\n# TYPE {name} {type}\n");
        void Sample(string name, string labels, double value, long at) =>
            text.Append(CultureInfo.InvariantCulture, $"{name}{labels} {value:R} {at}\n");
    }

    private static string Labels(Cri.ContainerStats stats)
    {
        var labels = stats.Attributes.Labels;
        return $"{{container=\"{labels[RuntimeLabels.ContainerName]}\",namespace=\"{labels[RuntimeLabels.PodNamespace]}\",pod=\"{labels[RuntimeLabels.PodName]}\"}}";
    }

    private async Task<Dictionary<string, List<Cri.ContainerStats>>> ReadAsync(CancellationToken cancellationToken)
    {
        var all = await runtime.ListContainerStatsAsync(cancellationToken);
        // Ended containers are listed too, with nothing used.
        return all.Where(s => s.Attributes?.Labels.ContainsKey(RuntimeLabels.ContainerName) == true && WorkingSet(s) + Nanoseconds(s) > 0)
            .GroupBy(s => s.Attributes.Labels[RuntimeLabels.PodUid], StringComparer.Ordinal)
            .ToDictionary(g => g.Key, g => g.ToList(), StringComparer.Ordinal);
    }

    private static long Nanoseconds(Cri.ContainerStats stats) => (long)(stats.Cpu?.UsageCoreNanoSeconds?.Value ?? 0);

    private static long WorkingSet(Cri.ContainerStats stats) => (long)(stats.Memory?.WorkingSetBytes?.Value ?? 0);
}
