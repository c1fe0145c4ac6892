using System.Globalization;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Observation.Machines;

namespace MiniKube.Cli.Mk.Doctor.Checks;

/// <summary>Whether the machines of a cluster are up, and fit together.</summary>
internal static class MachineSetChecks
{
    public const string JoinControlPlane = "mk token create --control-plane, and run the command that it prints on";

    /// <summary>Clocks that are synchronized differ by milliseconds.</summary>
    private static readonly TimeSpan MaxSkew = TimeSpan.FromSeconds(2);

    public static IEnumerable<Finding> AllRespond(Facts facts) =>
        from machine in facts.Machines
        let name = $"{machine.Name} ({machine.Machine.Address})"
        where machine.Failure.Length > 0
        select machine.IsDown
            ? new Finding(Severity.Error, $"the machine {name} does not respond: {machine.Failure}",
                "It is switched off, stopped or cut off. Its pods are replaced on other machines after about six minutes."
                    + (machine.Machine.IsControlPlane ? " The store has one member fewer." : ""),
                $"switch it on, and if it has no systemd, type there: mk up; if it is gone for good: mk leave {machine.Name}")
            : new Finding(Severity.Error, $"the agent of {name} does not respond: {machine.Failure}",
                "The machine is up, but its processes and its pod network cannot be checked.",
                $"let its firewall accept TCP port {MachineSpec.AgentPort}, or on {machine.Name}: mk start agent");

    public static IEnumerable<Finding> NodesAreReady(Facts facts) =>
        from machine in facts.Machines
        where machine is { IsReady: false, IsDown: false }
        select new Finding(Severity.Error, $"the node {machine.Name} is not Ready", "It gets no new pods, and its pods get no traffic.",
            $"kubectl describe node {machine.Name}");

    public static IEnumerable<Finding> MembersAreOdd(Facts facts)
    {
        var members = facts.Machines.Count(m => m.Machine.IsControlPlane);
        if (members == 0 || members % 2 == 1) yield break;
        yield return new Finding(Severity.Warning, $"the store has {members} members",
            members == 2 ? "Both are needed for a majority: if either fails, all writes are refused. That is less safe than one member."
                : $"They tolerate no more failures than {members - 1} members.",
            $"{JoinControlPlane} one more machine");
    }

    public static IEnumerable<Finding> ClocksAgree(Facts facts) =>
        from machine in facts.Machines
        where machine.ClockOffset.Duration() > MaxSkew
        let seconds = machine.ClockOffset.Duration().TotalSeconds.ToString("0", CultureInfo.InvariantCulture)
        select new Finding(Severity.Warning,
            $"the clock of {machine.Name} is {seconds} s {(machine.ClockOffset > TimeSpan.Zero ? "ahead of" : "behind")} this machine's",
            "Tokens and new certificates are refused as expired or not yet valid, and logs cannot be compared.",
            "timedatectl set-ntp true, on both machines");

    public static IEnumerable<Finding> VersionsAgree(Facts facts)
    {
        var versions = facts.Machines.Where(m => m.Version.Length > 0).GroupBy(m => m.Version, m => m.Name).ToList();
        if (versions.Count < 2) yield break;
        yield return new Finding(Severity.Warning,
            $"the machines run different versions: {string.Join("; ", versions.Select(v => $"{v.Key} on {string.Join(", ", v)}"))}",
            "That is meant to last only for the time of an upgrade.",
            "install the same package on all machines, and type on one after the other, the control plane first: mk upgrade");
    }
}
