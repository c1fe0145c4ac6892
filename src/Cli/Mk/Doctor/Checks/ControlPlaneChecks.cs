using System.Globalization;
using System.Text.RegularExpressions;
using MiniKube.Machinery.Cluster.Observation;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Cli.Mk.Doctor.Checks;

/// <summary>Whether the cluster can be changed, and whether it still could after the next failure.</summary>
internal static partial class ControlPlaneChecks
{
    public static IEnumerable<Finding> AcceptsChanges(Facts facts) => IsStopped(facts)
        ? [new Finding("nothing runs on this machine", "It was stopped, or not started after a boot.", "mk up")
            { Part = Part.Start }]
        : Problems.OfApi(facts.Processes).Where(p => p.IsOutage).Select(p =>
            new Finding($"the control plane is frozen. {p.Title}", $"Does not work: {p.Fails} Still works: {p.Works}{Isolation(facts)}",
                Thaw(p, facts)));

    public static IEnumerable<Finding> ApiResponds(Facts facts)
    {
        if (facts.Objects is not null) yield break;
        const string Why = "Pods and their traffic continue. Nothing can be read or changed.";
        var finding = facts.IsWorker
            ? new Finding($"the API does not respond at {facts.ControlPlane}", $"{Why} The error is: {facts.ApiFailure}",
                "run `mk doctor` on the control plane; if that has moved to another address, repeat `mk join` here with the new one")
            : new Finding($"the API does not respond: {facts.ApiFailure}", Why, "mk up");
        yield return finding.At(facts.OwnName);
    }

    /// <summary>In a large simulated cluster, the nodes that are dead share a finding, and so do those that are not ready.</summary>
    public static IEnumerable<Finding> ProcessesAreHealthy(Facts facts)
    {
        var isSummary = NodeSummary.IsNeeded(facts.Processes);
        return facts.Processes.Where(p => !p.IsHealthy && !facts.Machines.Any(m => m.Name == p.Machine && m.Failure.Length > 0))
            .Where(p => StoreDamage.Of(p) is null)
            .GroupBy(p => isSummary && NodeSummary.IsNode(p) ? p.State : (object)p, (_, same) => Unhealthy([.. same], facts));
    }

    /// <summary>What precedes a command for a process, if it has to be typed on another machine.</summary>
    public static string Where(ProcessStatus process) => process.IsRemote ? $"on {process.Machine}: " : "";

    public static IEnumerable<Finding> WebhooksAreReachable(Facts facts) => facts.Api!.UnreachableWebhooks.Select(u =>
        new Finding($"{u.Webhook.Title} is unreachable: {u.Reason}", "The requests that need this webhook fail.",
            $"start its server, or change or remove the webhook with `kubectl edit {u.Webhook.Owner}`"));

    public static IEnumerable<Finding> StoreIsReplicated(Facts facts)
    {
        if (facts.Processes.Count(p => p.Process.Kind == ProcessKind.Store) != 1) yield break;
        yield return new Finding("the store has a single member",
            "If its disk is lost, the cluster is lost. While it is down, nothing can be changed.",
            facts.Kind.ReplicaFix(ProcessKind.Store, facts));
    }

    public static IEnumerable<Finding> HasStandby(Facts facts) => facts.Processes
        .Where(p => p.Process.Kind is ProcessKind.ApiServer or ProcessKind.Scheduler or ProcessKind.ControllerManager)
        .GroupBy(p => p.Process.Kind)
        .Where(g => g.Count() == 1)
        .Select(g => new Finding($"{g.First().Process.Name} is the only one of its kind",
            "Nothing takes over when it fails.",
            facts.Kind.ReplicaFix(g.Key, facts)));

    public static IEnumerable<Finding> HasNoCpuLimits(Facts facts) => facts.CpuLimits.GroupBy(l => l.Value, l => l.Key).Select(g =>
        new Finding(
            string.Create(CultureInfo.InvariantCulture, $"a limit of {g.Key.Cores:0.##} CPUs applies to {string.Join(", ", g)}"),
            "A throttled process misses heartbeats and falls behind its queue, which looks like Deployments that are lost.",
            $"echo {g.Key.Unlimited} | sudo tee {g.Key.File}"));

    /// <summary>Starting single processes does not help then, because the network has to be set up too.</summary>
    private static bool IsStopped(Facts facts) => facts.Processes.Where(p => !p.IsRemote).ToList() is [_, ..] own
        && own.TrueForAll(p => p.Pid is null && (p.State is "absent" or "stopped" || CommandIn(p.Reason) == $"mk start {p.Process.Name}"));

    private static string Thaw(Problem problem, Facts facts)
    {
        if (facts.Processes.FirstOrDefault(p => !p.IsRemote && p.Faults.Any(f => f.IsMachine)) is { } cut) return $"mk heal {cut.Machine}";
        var first = facts.Kind.Prerequisites(facts.Processes.Select(p => CommandIn(p.Reason)).OfType<string>());
        var repair = string.Join("; ", first.Append(problem.Repair).Append(problem.RepairElsewhere).Where(step => step.Length > 0));
        if (repair.Length > 0) return repair;
        return problem.Id == "space" ? $"{facts.OnControlPlane()}{DataChecks.FreeSpace} && mk store alarms disarm" : "mk status";
    }

    /// <summary>From a machine that is cut off, all others seem to be lost.</summary>
    private static string Isolation(Facts facts) => facts.Machines.Count > 1 && facts.Machines.All(m => m.IsLocal || m.IsDown)
        ? $" {facts.OwnName} reaches no other machine, so first make sure that it is not the one that is cut off."
        : "";

    /// <summary>A process that runs and responds may only be waiting for another.</summary>
    private static Part PartOf(ProcessStatus process)
    {
        if (process is { State: "running", Faults: [] } && Problems.Responds(process)) return Part.ProcessHealth;
        return process.Process.Kind is ProcessKind.Containerd or ProcessKind.Kubelet or ProcessKind.Proxy or ProcessKind.LoadBalancer
            or ProcessKind.SimulatedNode
            ? Part.NodeProcess
            : Part.Process;
    }

    /// <summary>A machine calls its own console just that.</summary>
    private static string NameOf(ProcessStatus process) => process.Process.Name.EndsWith(process.Machine, StringComparison.Ordinal)
        ? process.Process.Name
        : $"{process.Process.Name}-{process.Machine}";

    private static Finding Unhealthy(List<ProcessStatus> same, Facts facts)
    {
        if (same is [var p])
            return new Finding($"{NameOf(p)} is not healthy",
                p.LastFailure.Length == 0 ? p.Reason : $"{p.Reason}; it was restarted after: {p.LastFailure}",
                Where(p) + (CommandIn(p.Reason) ?? $"mk logs {(p.Process.Kind == ProcessKind.Console ? "console" : p.Process.Name)}"))
            { Part = PartOf(p), Places = [facts.PlaceOf(p)] };
        var (state, fix) = same[0].State == "running" ? ("not Ready", "mk logs host") : ("dead", "mk up");
        var title = $"{same.Count} nodes are {state}: {NodeSummary.Names(same)}";
        return new Finding(title, "Their pods are not ready, and will be evicted.", fix) { Count = same.Count, Part = Part.NodeProcess }
            .At(same.Select(facts.PlaceOf));
    }

    /// <summary>The command that a text recommends in backticks, or null.</summary>
    private static string? CommandIn(string text) => RepairCommand().Match(text) is { Success: true } found ? found.Groups[1].Value : null;

    /// <summary>A reason can quote the response of a node, which must not choose the command that the administrator runs.</summary>
    [GeneratedRegex("`((?:mk (?:start|resume|heal|logs)|docker compose start)(?: [a-z0-9][a-z0-9.-]*)*)`")]
    private static partial Regex RepairCommand();
}
