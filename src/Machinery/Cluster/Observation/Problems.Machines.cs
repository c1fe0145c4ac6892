using MiniKube.Machinery.Cluster.Observation.Machines;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Machinery.Cluster.Observation;

/// <summary>The problems that only a cluster on several machines has.</summary>
public static partial class Problems
{
    private static IEnumerable<Problem> OfMachines(IReadOnlyList<ProcessStatus> processes)
    {
        // Without an API server, no balancer responds either.
        var hasServer = Of(processes, ProcessKind.ApiServer).Exists(p => !IsDown(p));
        return processes.GroupBy(p => p.Machine).SelectMany(machine => machine.All(IsDown) ? [WholeMachine([.. machine])]
            : machine.Where(p => p.Process.Kind == ProcessKind.LoadBalancer && !hasServer ? IsEnded(p) : IsDown(p)).Select(OnMachine))
            .OfType<Problem>();
    }

    /// <summary>The processes of the machines on which something responds. That a dead machine's processes are down is no news.</summary>
    private static List<ProcessStatus> OfLiveMachines(IReadOnlyList<ProcessStatus> processes) =>
        [.. processes.GroupBy(p => p.Machine).Where(machine => !machine.All(IsDown)).SelectMany(machine => machine)];

    private static IEnumerable<Problem> CutMachines(IReadOnlyList<ProcessStatus> processes) =>
        from process in processes
        from cut in process.Faults
        where cut.IsMachine
        group (process, cut) by process.Machine into cuts
        let others = cuts.Any(c => c.cut.From is null) ? "the other machines"
            : string.Join(" and ", cuts.Select(c => c.cut.From).Distinct())
        select new Problem($"{cuts.Key} is cut off from {others}",
            cuts.First().process.IsRemote ? "All connections between them, also those of pods."
                : "All connections between them, also those of pods. What else is shown here is only how the cluster looks from this side.",
            "SSH, and the side that has a majority of the store.", $"mk heal {cuts.Key}")
        { Id = "cut " + cuts.Key, Since = cuts.Max(c => c.cut.Since) ?? default, IsOutage = true };

    private static Problem WholeMachine(List<ProcessStatus> processes)
    {
        var machine = processes[0].Machine;
        var repair = Repair(processes);
        var isOneCommand = !repair.Contains("&&", StringComparison.Ordinal) && repair.Split(' ').Length == 2 + processes.Count;
        return new Problem($"{machine} does not respond",
            $"If {machine} is dead or cut off, so are its pods: requests to them fail until it is NotReady after 50 seconds. "
                + "After 5 more minutes they are replaced on other machines.",
            "The other machines, and Services that have pods there.", isOneCommand ? $"mk {repair.Split(' ')[1]} {machine}" : repair)
        { Id = "machine " + machine, Since = CausedAt(processes), IsOutage = true };
    }

    private static Problem? OnMachine(ProcessStatus process) => process.Process.Kind switch
    {
        ProcessKind.Kubelet or ProcessKind.Proxy or ProcessKind.Containerd => OnNode(process),
        ProcessKind.LoadBalancer => new Problem($"{process.Process.Name} does not respond",
            $"The processes of {process.Machine} and kubectl there cannot reach the API. After 50 seconds the node is NotReady.",
            $"The other machines, and the containers of {process.Machine} with their traffic.", Repair([process]))
        { Id = process.Process.Name, Since = CausedAt([process]), IsOutage = true },
        ProcessKind.Agent => new Problem($"{process.Process.Name} does not respond",
            $"Other machines cannot see the processes of {process.Machine}. If the agent is down, the machine does not follow changes of "
                + "the control plane, and its certificates are not renewed.",
            "Everything else.", process.State == MachineProcesses.Unreachable ? $"mk start {process.Process.Name}" : Repair([process]))
        { Id = process.Process.Name, Since = CausedAt([process]) },
        _ => null,
    };

    /// <summary>Commands act on the machine where they are typed, so those for other machines move to
    /// <see cref="Problem.RepairElsewhere"/>.</summary>
    private static Problem Place(Problem problem, IReadOnlyList<ProcessStatus> processes)
    {
        var commands = (
            from command in problem.Repair.Split(" && ", StringSplitOptions.RemoveEmptyEntries)
            let words = command.Split(' ')
            from names in words.Skip(2).GroupBy(name => OtherMachine(name, processes))
            select (Machine: names.Key, Text: $"mk {words[1]} {string.Join(' ', names)}")).ToLookup(c => c.Machine, c => c.Text);
        return problem with
        {
            Repair = string.Join(" && ", commands[""]),
            RepairElsewhere = string.Join("; ", commands.Where(c => c.Key.Length > 0).Select(c => $"on {c.Key}: {string.Join(" && ", c)}")
                .Concat(problem is { Id: "store", IsOutage: true } ? Recovery(processes) : [])),
        };
    }

    /// <summary>What to do if the store cannot have a quorum without machines that do not respond.</summary>
    private static IEnumerable<string> Recovery(IReadOnlyList<ProcessStatus> processes)
    {
        var members = Of(processes, ProcessKind.Store);
        var lost = members.FindAll(m => m.State == MachineProcesses.Unreachable);
        if (lost.Count == 0 || lost.Count * 2 < members.Count || CutMachines(processes).Any()) yield break;
        yield return $"bring back {string.Join(" and ", lost.Select(m => m.Machine))}; if {(lost.Count == 1 ? "it is" : "they are")} "
            + "lost for good" + members.Except(lost).MinBy(m => m.IsRemote) switch
            {
                null => ", restore a backup on a new machine: sudo mk init --restore SOURCE --recovery-key KEY",
                { IsRemote: true } survivor => $", on {survivor.Machine}: sudo mk store recover",
                _ => ": sudo mk store recover",
            };
    }

    /// <summary>Empty for this machine and its processes.</summary>
    private static string OtherMachine(string name, IReadOnlyList<ProcessStatus> processes) =>
        processes.FirstOrDefault(p => p.IsRemote && (p.Process.Name == name || p.Machine == name))?.Machine ?? "";
}
