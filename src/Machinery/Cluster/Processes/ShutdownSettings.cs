using System.Text.Json.Nodes;
using MiniKube.Machinery.Formats;
using MiniKube.Machinery.Formats.Yaml;
using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.Machinery.Cluster.Processes;

/// <summary>What the units that end the pods of a machine take from the flags of its kubelet.</summary>
/// <param name="GraceSeconds">Zero if the kubelet's graceful shutdown is turned off.</param>
internal sealed record ShutdownSettings(string Node, int GraceSeconds)
{
    private const string Period = "shutdown-grace-period";

    public static ShutdownSettings Of(IEnumerable<ProcessSpec> processes)
    {
        var flags = processes.FirstOrDefault(p => p.Kind == ProcessKind.Kubelet)?.Arguments ?? [];
        string Flag(string name) => flags.LastOrDefault(f => f.StartsWith($"--{name}=", StringComparison.Ordinal))?.Split('=', 2)[1] ?? "";
        var period = (Flag("default-flags").Split(',').Contains(Period) ? PeriodIn(Flag("config")) : null) ?? Flag(Period);
        var grace = GoDuration.TryParse(period, out var span) ? span : TimeSpan.Zero;
        return new ShutdownSettings(Flag("hostname-override"), (int)Math.Clamp(Math.Ceiling(grace.TotalSeconds), 0, int.MaxValue / 2));
    }

    /// <summary>Null if a KubeletConfiguration sets no period. The kubelet itself reports a file that is missing or invalid.</summary>
    private static string? PeriodIn(string file)
    {
        try
        {
            var period = (YamlDocuments.ParseFirst(File.ReadAllText(file), out _) as JsonObject)?["shutdownGracePeriod"]?.ToString();
            return period is "" or "0s" ? null : period;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException or DecodeException)
        {
            return null;
        }
    }
}
