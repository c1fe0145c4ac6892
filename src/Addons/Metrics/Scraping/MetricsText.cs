using System.Globalization;

namespace MiniKube.Addons.Metrics.Scraping;

/// <summary>Reads <c>/metrics/resource</c> of a kubelet, in the Prometheus text format. Unknown metrics and malformed lines are
/// skipped.</summary>
internal static class MetricsText
{
    /// <summary>Enough for the longest names. A node must not make up names of megabytes, which every response would repeat.</summary>
    private const int MaxLineLength = 1024;

    /// <summary>A time that is further from ours is ignored. Go clients cannot decode a list in which one window is centuries long.
    /// </summary>
    private const long MaxSkewMilliseconds = 24 * 60 * 60 * 1000;

    private const string NodeCpu = "node_cpu_usage_seconds_total";
    private const string NodeMemory = "node_memory_working_set_bytes";
    private const string ContainerCpu = "container_cpu_usage_seconds_total";
    private const string ContainerMemory = "container_memory_working_set_bytes";

    /// <param name="now">The time of metrics without a plausible one.</param>
    /// <returns>Null if the node's own metrics are missing. Containers need both metrics.</returns>
    public static NodeSample? Parse(string text, DateTimeOffset now)
    {
        (double Value, DateTimeOffset Time)? nodeCpu = null, nodeMemory = null;
        Dictionary<ContainerKey, (double Value, DateTimeOffset Time)> cpu = [], memory = [];
        foreach (var line in text.AsSpan().EnumerateLines())
        {
            if (line.Length is 0 or > MaxLineLength || line[0] == '#') continue;
            if (ReadLine(line, now) is not (var name, var labels, var value, var time)) continue;
            switch (name)
            {
                case NodeCpu: nodeCpu = (value, time); break;
                case NodeMemory: nodeMemory = (value, time); break;
                case ContainerCpu: cpu[KeyOf(labels)] = (value, time); break;
                case ContainerMemory: memory[KeyOf(labels)] = (value, time); break;
            }
        }

        if (nodeCpu is not { } used || nodeMemory is not { } held) return null;
        return new NodeSample(new UsagePoint(used.Value, (long)held.Value, used.Time), cpu.Where(c => memory.ContainsKey(c.Key))
            .ToDictionary(c => c.Key, c => new UsagePoint(c.Value.Value, (long)memory[c.Key].Value, c.Value.Time)));
    }

    /// <summary><c>name{a="x",b="y"} value [milliseconds]</c></summary>
    private static (string Name, Dictionary<string, string> Labels, double Value, DateTimeOffset Time)? ReadLine(
        ReadOnlySpan<char> line, DateTimeOffset now)
    {
        var end = line.IndexOfAny('{', ' ');
        if (end <= 0) return null;
        var name = line[..end].ToString();
        Dictionary<string, string> labels = [];
        var rest = line[end..];
        if (rest[0] == '{' && (rest = ReadLabels(rest[1..], labels)).IsEmpty) return null;
        var parts = rest.ToString().Split(' ', StringSplitOptions.RemoveEmptyEntries);
        if (parts.Length == 0 || !double.TryParse(parts[0], CultureInfo.InvariantCulture, out var value) || !(value is >= 0 and < 1e18))
            return null;
        var time = parts.Length > 1 && long.TryParse(parts[1], CultureInfo.InvariantCulture, out var ms)
            && ms > 0 && Math.Abs(ms - now.ToUnixTimeMilliseconds()) < MaxSkewMilliseconds
            ? DateTimeOffset.FromUnixTimeMilliseconds(ms)
            : now;
        return (name, labels, value, time);
    }

    /// <returns>What follows the closing brace; empty if there is none.</returns>
    private static ReadOnlySpan<char> ReadLabels(ReadOnlySpan<char> text, Dictionary<string, string> labels)
    {
        while (!text.IsEmpty && text[0] != '}')
        {
            var equals = text.IndexOf("=\"");
            if (equals < 0) return default;
            var name = text[..equals].TrimStart(", ").ToString();
            text = text[(equals + 2)..];
            var quote = text.IndexOf('"'); // the names of objects need no escapes
            if (quote < 0) return default;
            labels[name] = text[..quote].ToString();
            text = text[(quote + 1)..];
        }

        return text.IsEmpty ? default : text[1..];
    }

    private static ContainerKey KeyOf(Dictionary<string, string> labels) =>
        new(labels.GetValueOrDefault("namespace", ""), labels.GetValueOrDefault("pod", ""), labels.GetValueOrDefault("container", ""));
}
