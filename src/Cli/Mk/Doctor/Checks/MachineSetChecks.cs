using System.Globalization;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Cli.Mk.Doctor.Checks;

/// <summary>Whether the machines of a cluster are up, and fit together.</summary>
internal static class MachineSetChecks
{
    public const string JoinControlPlane = "mk token create --control-plane --print-join-command, and run the command that it prints on";

    private const int MaxQuoteLength = 300;

    /// <summary>Clocks that are synchronized differ by milliseconds.</summary>
    private static readonly TimeSpan MaxSkew = TimeSpan.FromSeconds(2);

    public static IEnumerable<Finding> AllRespond(Facts facts) =>
        from machine in facts.Machines
        let name = $"{machine.Name} ({machine.Machine.Address})"
        where machine.Failure.Length > 0
        let finding = machine.IsDistrusted ? Distrusted(machine, facts)
            : machine.IsDown
            ? new Finding($"the machine {name} does not respond: {machine.Failure}",
                "It is switched off, stopped or cut off, or has another address."
                    + (facts.IsFrozen ? "" : " Its pods are replaced on other machines after about six minutes.")
                    + (machine.Machine.IsControlPlane ? " The store has one member fewer." : ""),
                "switch it on, and if it does not return, type there: mk doctor"
                    + (facts.IsFrozen ? "" : $"; if it is gone for good: {facts.OnControlPlane()}mk leave {machine.Name}"))
            : new Finding($"the agent of {name} does not respond: {machine.Failure}",
                "The machine is up, but its processes and its pod network cannot be checked.",
                AgentFix(machine, facts))
            { Part = Part.Agent }
        select finding.At(machine.Name);

    public static IEnumerable<Finding> NodesAreReady(Facts facts) =>
        from node in facts.Machines.Count > 0
            ? facts.Machines.Where(m => m is { IsReady: false, IsDown: false, LacksNode: false }).Select(m => m.Name)
            : facts.Api!.Nodes.Where(n => n.Status is not null && !n.IsReady).Select(n => n.Name)
        select new Finding($"the node {node} is not Ready",
            "It gets no new pods, and its pods get no traffic." + ReadyMessage(node, facts),
            $"{facts.OnControlPlane()}kubectl describe node {node}").At(node);

    public static IEnumerable<Finding> MembersAreOdd(Facts facts)
    {
        var members = facts.Machines.Count(m => m.Machine.IsControlPlane && !m.IsRemoved);
        if (members == 0 || members % 2 == 1) yield break;
        yield return new Finding($"the store has {members} members",
            members == 2 ? "Both are needed for a majority: if either fails, all writes are refused. That is less safe than one member."
                : $"They tolerate no more failures than {members - 1} members.",
            $"{facts.OnControlPlane()}{JoinControlPlane} one more machine");
    }

    public static IEnumerable<Finding> ClocksAgree(Facts facts) =>
        from machine in facts.Machines
        where machine.ClockOffset.Duration() > MaxSkew
        let seconds = machine.ClockOffset.Duration().TotalSeconds.ToString("0", CultureInfo.InvariantCulture)
        select new Finding(
            $"the clock of {machine.Name} is {seconds} s {(machine.ClockOffset > TimeSpan.Zero ? "ahead of" : "behind")} this machine's",
            "Tokens and new certificates are refused as expired or not yet valid, and logs cannot be compared.",
            "sudo timedatectl set-ntp true, on both machines");

    public static IEnumerable<Finding> VersionsAgree(Facts facts)
    {
        var versions = facts.Machines.Where(m => m.Version.Length > 0).GroupBy(m => m.Version, m => m.Name).ToList();
        if (versions.Count < 2) yield break;
        yield return new Finding(
            $"the machines run different versions: {string.Join("; ", versions.Select(v => $"{v.Key} on {string.Join(", ", v)}"))}",
            "That is meant to last only for the time of an upgrade.",
            "install the same package on all machines, and type on one after the other, the control plane first: mk upgrade");
    }

    private static string AgentFix(MachineStatus machine, Facts facts)
    {
        // An agent that ends the handshake runs and can be reached, so a restart would not help.
        if (machine.Failure.Contains(MachineStatus.EndsHandshake, StringComparison.Ordinal))
            return $"look for a certificate that is missing or damaged, with `sudo mk doctor` on {machine.Name}";

        // `mk stop` fails for an agent that does not run.
        var stop = machine.Failure.Contains("connection refused", StringComparison.Ordinal) ? "" : "sudo mk stop agent && ";
        return $"on {machine.Name}: {stop}sudo mk start agent; "
            + $"if that does not help, let its firewall accept TCP port {MachineSpec.AgentPort} from {facts.OwnName}";
    }

    private static string ReadyMessage(string node, Facts facts) =>
        facts.Objects?.Nodes.FirstOrDefault(n => n.Name == node)?.Status?.Conditions?.FirstOrDefault(c => c.Type == "Ready")?.Message
            is { Length: > 0 } message ? $" Its condition says: {LongText.Shorten(message, MaxQuoteLength)}" : "";

    /// <summary>The control plane issues its own certificates. A worker needs a valid one to get the next.</summary>
    private static Finding Distrusted(MachineStatus machine, Facts facts)
    {
        var title = $"the certificate of {machine.Name} is refused: {machine.Failure}";
        if (!machine.Failure.Contains("has expired or is not yet valid", StringComparison.Ordinal))
            return new Finding(title,
                $"The machine at {machine.Machine.Address} belongs to another cluster, or is another machine.",
                "run `sudo mk doctor` there, and reset only the machine whose cluster no longer exists");
        var renew = machine.Machine.IsControlPlane ? $"on {machine.Name}: sudo mk certs renew"
            : $"run `mk leave {machine.Name}` on the control plane, `sudo mk reset` on {machine.Name}, and "
                + Advice.JoinAgain(machine.Machine.IsControlPlane);
        return new Finding(title,
            "The machine is up, but cannot take part in the cluster. The fix keeps its volumes and backups.",
            "if the clocks of both machines are right, " + renew);
    }
}
