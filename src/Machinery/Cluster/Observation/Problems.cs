using MiniKube.Machinery.Cluster.Observation.Machines;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Machinery.Cluster.Observation;

/// <summary>Explains the state of the processes: what does not work, what still does, and which command repairs it.</summary>
public static partial class Problems
{
    private const string Frozen = "All writes are refused. Nothing is scheduled, scaled, rolled out or replaced.";
    private const string PodsContinue = "Pods and their traffic continue, and kubelets restart crashed containers.";

    /// <summary>The most severe first.</summary>
    public static IReadOnlyList<Problem> Find(IReadOnlyList<ProcessStatus> processes)
    {
        var found = OfControlPlane(processes);
        if (processes.All(p => p.Machine.Length == 0))
        {
            var nodes = processes.Where(p => p.Process.Node > 0).GroupBy(p => p.Process.Node)
                .SelectMany(node => node.All(IsDown) ? [WholeNode([.. node])] : node.Where(IsDown).Select(OnNode));
            return [.. found.Concat(nodes).Concat(DeadNodes(processes)).OrderByDescending(p => p.IsOutage)];
        }

        var lesser = OfControlPlane(OfLiveMachines(processes)).Where(p => !p.IsOutage && p.Id != "store");
        return
        [
            .. CutMachines(processes).Concat(found.Where(p => p.IsOutage || p.Id == "store")).Concat(OfMachines(processes)).Concat(lesser)
                .DistinctBy(p => p.Id).Select(p => Place(p, processes)).OrderByDescending(p => p.IsOutage),
        ];
    }

    /// <summary>The problems of what every change needs: the store, the API servers and their load balancer.</summary>
    public static IReadOnlyList<Problem> OfApi(IReadOnlyList<ProcessStatus> processes) =>
        [.. OfChanges(processes).Select(p => Place(p, processes))];

    private static List<Problem> OfControlPlane(IReadOnlyList<ProcessStatus> processes)
    {
        var api = OfChanges(processes);
        List<Problem?> leaders =
        [
            Leader(processes, ProcessKind.ControllerManager, "controller manager",
                "Nothing is scaled, rolled out or replaced, and nodes that fail are not noticed."),
            Leader(processes, ProcessKind.Scheduler, "scheduler", "New pods stay Pending."),
            Leader(processes, ProcessKind.CloudControllerManager, "cloud controller manager",
                "New Services of type LoadBalancer get no address."),
        ];
        // Nobody can renew a Lease without the API. That is a consequence, and not a problem of its own.
        if (api.Any(p => p.IsOutage)) leaders.RemoveAll(p => p is { IsOutage: true, Repair: "" });
        return [.. api.Concat(leaders).OfType<Problem>()];
    }

    private static List<Problem> OfChanges(IReadOnlyList<ProcessStatus> processes)
    {
        var found = new[] { Store(processes), Space(processes), Api(processes), LoadBalancer(processes), Host(processes) }
            .OfType<Problem>().ToList();
        return found.Exists(p => p.IsOutage) || Connection(processes) is not { } lost
            ? found
            : [lost, .. found.Where(p => p.Id != lost.Id)];
    }

    /// <summary>The store and an API server work, but not with each other. An outage of the store ends like this.</summary>
    private static Problem? Connection(IReadOnlyList<ProcessStatus> processes)
    {
        var servers = Of(processes, ProcessKind.ApiServer).Where(s => !IsDown(s)).ToList();
        if (servers.Count == 0 || !servers.TrueForAll(s => s.Reason.Contains("[-]etcd", StringComparison.Ordinal))) return null;
        return new Problem("No API server can use the store", Frozen, "API servers answer reads from their caches. " + PodsContinue,
            Command("heal", [.. servers.Where(s => s.Faults.Count > 0)]))
        { Id = "store", Since = CausedAt(servers), IsOutage = true };
    }

    /// <summary>All members report the alarm, whichever of them has raised it.</summary>
    private static Problem? Space(IReadOnlyList<ProcessStatus> processes)
    {
        var members = Of(processes, ProcessKind.Store);
        if (!members.Any(m => m.Reason.Contains("ALARM NOSPACE", StringComparison.Ordinal))) return null;
        var filled = members.Where(m => m.Reason.Contains("its disk is full", StringComparison.Ordinal)).ToList();
        return new Problem("The store is out of space: it has raised the alarm NOSPACE",
            Frozen,
            "Reads, so kubectl get and dashboards look as usual. " + PodsContinue, Command("heal", filled))
        { Id = "space", Since = CausedAt(filled), IsOutage = true };
    }

    private static Problem? Store(IReadOnlyList<ProcessStatus> processes)
    {
        var members = Of(processes, ProcessKind.Store);
        if (members.Count == 0) return null; // a worker that has not seen the other machines yet
        var down = members.Where(IsDown).ToList();
        var (alive, majority) = (members.Count - down.Count, (members.Count / 2) + 1);
        if (alive < majority)
            return new Problem($"The store has no quorum: {alive} of {members.Count} members respond, and {majority} are required",
                Frozen,
                "API servers answer reads from their caches. " + PodsContinue, Repair(down))
            { Id = "store", Since = CausedAt(down), IsOutage = true };
        if (members.Except(down).All(m => m.Role.StartsWith("no leader", StringComparison.Ordinal)))
            return new Problem("The store has no leader: its members hold an election", "Writes wait until it is over.",
                "Reads. " + PodsContinue, "")
            { Id = "store", IsOutage = true };
        if (down.Count == 0) return null;
        var left = alive - majority;
        return new Problem($"{Names(down)} {(down.Count == 1 ? "does" : "do")} not respond",
            left == 0 ? "Nothing yet. If one more member fails, all writes are refused." : "Nothing yet.",
            $"Everything: {alive} of {members.Count} members are a majority.", Repair(down))
        { Id = "store", Since = CausedAt(down) };
    }

    private static Problem? Api(IReadOnlyList<ProcessStatus> processes)
    {
        var servers = Of(processes, ProcessKind.ApiServer);
        var down = servers.Where(IsDown).ToList();
        if (down.Count == 0) return null;
        return down.Count == servers.Count
            ? new Problem("No API server responds", "kubectl and all controllers. Nothing in the cluster can be read or changed.",
                PodsContinue, Repair(down))
            { Id = "api", Since = CausedAt(down), IsOutage = true }
            : new Problem($"{Names(down)} {(down.Count == 1 ? "does" : "do")} not respond", "Nothing.",
                $"Everything: {Names(servers.Except(down))} serves all clients.", Repair(down))
            { Id = "api", Since = CausedAt(down) };
    }

    private static Problem? LoadBalancer(IReadOnlyList<ProcessStatus> processes)
    {
        // Without an API server, nothing responds through it either.
        var hasServer = Of(processes, ProcessKind.ApiServer).Any(p => !IsDown(p));
        var down = Of(processes, ProcessKind.LoadBalancer)
            .Where(p => p.Machine.Length == 0 && (hasServer ? IsDown(p) : IsEnded(p))).ToList();
        return down.Count == 0 ? null : new Problem("The load balancer does not respond",
            "kubectl and all controllers: they reach the API servers through it only.", PodsContinue, Repair(down))
        { Id = "load-balancer", Since = CausedAt(down), IsOutage = true };
    }

    private static Problem? Leader(IReadOnlyList<ProcessStatus> processes, ProcessKind kind, string name, string fails)
    {
        var candidates = Of(processes, kind);
        if (candidates.Count == 0) return null;
        var down = candidates.Where(IsDown).ToList();
        if (candidates.Any(c => c.IsLeader))
            return down.Count == 0 ? null : new Problem($"{Names(down)} {(down.Count == 1 ? "does" : "do")} not respond", "Nothing.",
                $"Everything: {Names(candidates.Where(c => c.IsLeader))} leads.", Repair(down))
            { Id = name, Since = CausedAt(down) };
        if (candidates.Except(down).Any(c => c.Role.Length == 0)) return null; // Roles are unknown for a moment after the start.
        return new Problem(
            down.Count == candidates.Count ? $"No {name} responds" : $"No {name} leads: a standby takes over when the Lease has expired",
            fails, "Reads and writes of the API. " + PodsContinue, down.Count == candidates.Count ? Repair(down) : "")
        { Id = name, Since = CausedAt(down), IsOutage = true };
    }

    private static Problem WholeNode(List<ProcessStatus> processes)
    {
        var node = ClusterNetwork.NodeName(processes[0].Process.Node);
        var repair = Repair(processes);
        var isOneCommand = repair.Split(' ').Length == 2 + processes.Count;
        return new Problem($"{node} does not respond",
            $"If {node} is dead or cut off, so are its pods: requests to them fail until it is NotReady after 50 seconds. "
                + "After 5 more minutes they are replaced on other nodes.",
            "The other nodes, and Services that have pods there.", isOneCommand ? $"mk {repair.Split(' ')[1]} {node}" : repair)
        { Id = node, Since = CausedAt(processes), IsOutage = true };
    }

    private static Problem OnNode(ProcessStatus process)
    {
        var node = process.Machine.Length > 0 ? process.Machine : ClusterNetwork.NodeName(process.Process.Node);
        var (fails, works) = process.Process.Kind switch
        {
            ProcessKind.Kubelet => ($"No pod of {node} is started, stopped or restarted. After 50 seconds the node is NotReady, "
                + "and after 5 more minutes its pods are replaced on other nodes.",
                $"The containers of {node} and their traffic."),
            ProcessKind.Proxy => ($"{node} does not learn of new Services and endpoints.",
                "Connections from and to all pods, with the last known rules."),
            _ => ($"No container of {node} is started or stopped, and its logs cannot be read.", "Running containers and their traffic."),
        };
        return new Problem($"{process.Process.Name} does not respond", fails, works, Repair([process]))
        { Id = process.Process.Name, Since = CausedAt([process]), IsOutage = true };
    }

    /// <summary>Whether a process runs and can be reached, healthy or not.</summary>
    public static bool Responds(ProcessStatus process) => !IsDown(process);

    /// <summary>An API server without its store still answers reads, so it counts as responding.</summary>
    private static bool IsDown(ProcessStatus process) =>
        IsEnded(process) || IsCutOff(process) || process.Reason.Contains("no response", StringComparison.Ordinal)
            || process.Reason.Contains("cannot connect", StringComparison.Ordinal);

    private static bool IsEnded(ProcessStatus process) => process.State is not ("running" or MachineProcesses.Unknown);

    private static bool IsCutOff(ProcessStatus process) => process.Reason.StartsWith("cut off from all", StringComparison.Ordinal);

    private static List<ProcessStatus> Of(IReadOnlyList<ProcessStatus> processes, ProcessKind kind) =>
        [.. processes.Where(p => p.Process.Kind == kind)];

    private static string Names(IEnumerable<ProcessStatus> processes) => string.Join(" and ", processes.Select(p => p.Process.Name));

    /// <summary>When <c>mk</c> has broken the last of them. The default value if it has not broken all.</summary>
    private static DateTimeOffset CausedAt(IReadOnlyList<ProcessStatus> broken)
    {
        var times = broken.Select(p => p.StateSince ?? p.Faults.Max(f => f.Since)).ToList();
        return times.Contains(null) ? default : times.Max() ?? default;
    }

    /// <summary>A process that hangs although it runs needs investigation: no command repairs it for certain.</summary>
    private static string Repair(IReadOnlyList<ProcessStatus> down) => string.Join(" && ", new[]
    {
        Command("start", [.. down.Where(p => p.State is "stopped" or "failed" or "absent")]),
        Command("resume", [.. down.Where(p => p.State == "paused")]),
        Command("heal", [.. down.Where(IsCutOff)]),
    }.Where(c => c.Length > 0));

    private static string Command(string verb, List<ProcessStatus> processes) =>
        processes.Count == 0 ? "" : $"mk {verb} {string.Join(' ', processes.Select(p => p.Process.Name))}";
}
