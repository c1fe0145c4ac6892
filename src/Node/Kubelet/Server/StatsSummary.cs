using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using MiniKube.Node.Kubelet.Pods;
using MiniKube.Node.Kubelet.Runtime;

namespace MiniKube.Node.Kubelet.Server;

/// <summary>Use of CPU and memory by the node, its pods and containers, as the runtime measures it.</summary>
public sealed class StatsSummary(PodManager pods, IContainerRuntime runtime, string nodeName, Func<NodeUsage> readNode, TimeProvider time)
{
    /// <summary>The document of <c>/stats/summary</c>.</summary>
    public async Task<byte[]> SummaryAsync(CancellationToken cancellationToken)
    {
        var byPod = await ReadAsync(cancellationToken);
        var list = new JsonArray();
        foreach (var pod in pods.List())
        {
            var stats = byPod.GetValueOrDefault(pod.Uid) ?? [];
            list.Add(new JsonObject
            {
                ["podRef"] = new JsonObject { ["name"] = pod.Name, ["namespace"] = pod.Namespace, ["uid"] = pod.Uid },
                ["startTime"] = pod.Status?.StartTime?.ToString(),
                ["containers"] = new JsonArray([.. stats.Select(s => (JsonNode)Container(s))]),
                ["cpu"] = Cpu(stats.Sum(s => Nanoseconds(s))),
                ["memory"] = Memory(stats.Sum(s => WorkingSet(s))),
            });
        }
        var usage = readNode();
        var node = new JsonObject
        {
            ["nodeName"] = nodeName,
            ["cpu"] = Cpu((long)(usage.CpuSeconds * 1e9)),
            ["memory"] = new JsonObject
            {
                ["time"] = Now(),
                ["availableBytes"] = usage.AvailableBytes,
                ["workingSetBytes"] = usage.WorkingSetBytes,
            },
        };
        return Encoding.UTF8.GetBytes(new JsonObject { ["node"] = node, ["pods"] = list }.ToJsonString());
    }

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

    private JsonObject Container(Cri.ContainerStats stats) => new()
    {
        ["name"] = stats.Attributes.Metadata.Name,
        ["cpu"] = Cpu(Nanoseconds(stats)),
        ["memory"] = Memory(WorkingSet(stats)),
    };

    private JsonObject Cpu(long nanoseconds) => new() { ["time"] = Now(), ["usageCoreNanoSeconds"] = nanoseconds };

    private JsonObject Memory(long bytes) => new() { ["time"] = Now(), ["workingSetBytes"] = bytes };

    private string Now() => new Time(time.GetUtcNow()).ToString();

    private static long Nanoseconds(Cri.ContainerStats stats) => (long)(stats.Cpu?.UsageCoreNanoSeconds?.Value ?? 0);

    private static long WorkingSet(Cri.ContainerStats stats) => (long)(stats.Memory?.WorkingSetBytes?.Value ?? 0);
}
