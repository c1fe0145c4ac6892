using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Cluster.Tests.Observation;

/// <summary>The processes of a default cluster, all healthy, of which tests break some.</summary>
internal static class ObservedProcesses
{
    public static IReadOnlyList<ProcessStatus> Healthy { get; } =
        [.. new ClusterSpec().Plan.Processes(new ClusterPaths("/state")).Select((p, i) => new ProcessStatus
        {
            Process = p,
            Pid = 100 + i,
            State = "running",
            Role = Role(p),
        })];

    public static IReadOnlyList<ProcessStatus> With(this IReadOnlyList<ProcessStatus> processes, string name,
        Func<ProcessStatus, ProcessStatus> change) => [.. processes.Select(p => p.Process.Name == name ? change(p) : p)];

    public static IReadOnlyList<ProcessStatus> Killed(this IReadOnlyList<ProcessStatus> processes, params string[] names) =>
        [.. processes.Select(p => !names.Contains(p.Process.Name) ? p
            : p with { Pid = null, State = "stopped", Role = "", Reason = "not running" })];

    private static string Role(ProcessSpec process) => (process.Kind, process.Name[^1]) switch
    {
        (ProcessKind.Store, '1') => "leader (term 2)",
        (ProcessKind.Store, _) => "follower",
        (ProcessKind.Scheduler or ProcessKind.ControllerManager, '1') => "leader",
        (ProcessKind.Scheduler or ProcessKind.ControllerManager, _) => "standby",
        _ => "",
    };
}
