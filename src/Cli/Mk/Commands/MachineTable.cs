using MiniKube.Cli.Mk.Printing;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Observation;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Cli.Mk.Commands;

/// <summary>What <c>mk status</c> and <c>mk watch</c> show of a cluster on several machines.</summary>
internal static class MachineTable
{
    /// <summary>A row for each machine, and then one for each process of those that respond.</summary>
    /// <param name="hasFindings">Whether findings follow, which say what to do.</param>
    public static string Full(IReadOnlyList<MachineStatus> machines, string apiFailure = "", bool hasFindings = false) =>
        TextTable.Format(["MACHINE", "ADDRESS", "ROLE", "NODE", "VERSION", "STORE", "HEALTH"], machines.Select(Row))
        + $"{machines.Count(m => m.IsHealthy)} of {machines.Count} machines are healthy.{Quorum(machines)}\n"
        + (apiFailure.Length == 0 ? ""
            : $"The API does not respond ({TerminalText.Line(apiFailure)}), so these are the machines last seen.\n")
        + "\n" + StatusTable.Full([.. machines.Where(m => m.Failure.Length == 0).SelectMany(m => m.Processes)])
        + Advice(machines, hasFindings);

    /// <summary>The count of processes ends the table, and would read as if all were well.</summary>
    private static string Advice(IReadOnlyList<MachineStatus> machines, bool hasFindings) =>
        string.Concat(machines.Where(m => m.Failure.Length > 0).Select(m => $"This leaves out {m.Name}, which does not respond.\n"))
        + (!hasFindings && machines.Any(m => m is { IsLocal: true, Processes.Count: > 0 } && m.Processes.All(p => p.Pid is null))
            ? Installation.Hint("Nothing runs on this machine; start it with `mk up`.\n")
            : "");

    private static string[] Row(MachineStatus m) =>
    [
        m.Name + (m.IsLocal ? " (here)" : ""), m.Machine.Address, m.Machine.IsControlPlane ? "control-plane" : "worker",
        m.IsReady switch { true => "Ready", false => "NotReady", null => "unknown" }, OrDash(m.Version), OrDash(m.StoreRole),
        m.IsHealthy ? "ok" : m.Reason,
    ];

    private static string Quorum(IReadOnlyList<MachineStatus> machines)
    {
        var members = machines.SelectMany(m => m.Processes).Where(p => p.Process.Kind == ProcessKind.Store).ToList();
        var (alive, majority) = (members.Count(Problems.Responds), (members.Count / 2) + 1);
        return alive == members.Count ? ""
            : members.Count == 1 ? " The only member of the store does not respond."
            : alive < majority ? $" The store has no quorum: {alive} of {members.Count} members respond, and {majority} are required."
            : $" The store has its quorum with {alive} of {members.Count} members"
                + (alive == majority ? "; if one more fails, all writes are refused." : ".");
    }

    private static string OrDash(string text) => text.Length == 0 ? "-" : text;
}
