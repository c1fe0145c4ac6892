using System.Globalization;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Cli.Mk.Commands;

/// <summary>The tables of <c>mk up</c> and <c>mk status</c>.</summary>
public static class StatusTable
{
    public static string Placement(IReadOnlyList<ProcessStatus> processes) => TextTable.Format(
        ["PROCESS", "PID", "ROLE", "ADDRESS"],
        processes.Select(p => new[] { p.Process.Name, Pid(p), Role(p), p.Process.Address }));

    /// <param name="hidesReasons">During a mystery: a reason names the fault, and the command that ends it.</param>
    public static string Full(IReadOnlyList<ProcessStatus> processes, bool hidesReasons = false)
    {
        processes = [.. processes.Where(p => p.Process.Kind != ProcessKind.SimulatedNode)];
        var table = TextTable.Format(["PROCESS", "PID", "STATE", "UPTIME", "RESTARTS", "CPU", "MEMORY", "ROLE", "HEALTH"],
            processes.Select(p => Row(p, hidesReasons)));
        // The first view of `mk watch` has no CPU usage, which takes two readings.
        var cpu = processes.Any(p => p.CpuPercent is not null) ? $"{Cpu(processes.Sum(p => p.CpuPercent))} of one CPU and " : "";
        var memory = Memory(processes.Sum(p => p.ProportionalBytes ?? p.ResidentBytes ?? 0));
        var note = processes.Any(p => p is { ProportionalBytes: null, ResidentBytes: > 0 }) ? ", counting shared pages repeatedly" : "";
        var healthy = processes.Count(p => p.IsHealthy);
        return $"{table}{healthy} of {processes.Count} processes are healthy. In total they use {cpu}{memory} of memory{note}.\n";
    }

    private static string[] Row(ProcessStatus p, bool hidesReason) =>
        [p.Process.Name, Pid(p), p.State, Age.Short(p.Uptime), p.Restarts.ToString(CultureInfo.InvariantCulture), Cpu(p.CpuPercent),
            Memory(p.ProportionalBytes ?? p.ResidentBytes), Role(p), hidesReason && !p.IsHealthy ? "not healthy" : Health(p)];

    private static string Health(ProcessStatus p) =>
        !p.IsHealthy ? Installation.Hint(p.Reason)
        : p.LastFailure.Length == 0 ? "ok" : $"ok, restarted after: {p.LastFailure}";

    private static string Role(ProcessStatus p) => p.Role.Length == 0 ? "-" : p.Role;

    private static string Pid(ProcessStatus p) => p.Pid?.ToString(CultureInfo.InvariantCulture) ?? "-";

    private static string Cpu(double? percent) => percent is { } p ? string.Create(CultureInfo.InvariantCulture, $"{p:0.0}%") : "-";

    private static string Memory(long? bytes) => bytes is { } b ? string.Create(CultureInfo.InvariantCulture, $"{b / 1048576.0:0}Mi") : "-";
}
