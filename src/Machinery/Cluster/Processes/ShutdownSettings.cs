using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.Machinery.Cluster.Processes;

/// <summary>What the units that end the pods of a machine take from the flags of its kubelet.</summary>
/// <param name="GraceSeconds">Zero if the kubelet's graceful shutdown is turned off.</param>
internal sealed record ShutdownSettings(string Node, int GraceSeconds)
{
    public static ShutdownSettings Of(IEnumerable<ProcessSpec> processes)
    {
        var flags = processes.FirstOrDefault(p => p.Kind == ProcessKind.Kubelet)?.Arguments ?? [];
        string Flag(string name) => flags.LastOrDefault(f => f.StartsWith($"--{name}=", StringComparison.Ordinal))?.Split('=', 2)[1] ?? "";
        var grace = GoDuration.TryParse(Flag("shutdown-grace-period"), out var span) ? span : TimeSpan.Zero;
        return new ShutdownSettings(Flag("hostname-override"), (int)Math.Clamp(Math.Ceiling(grace.TotalSeconds), 0, int.MaxValue / 2));
    }
}
