using MiniKube.Machinery.Cluster.Observation;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Cli.Mk.Doctor.Checks;

/// <summary>Machines and store members that no restart brings back: they were removed, have not finished joining, or have lost their data.
/// </summary>
internal static class MembershipChecks
{
    public static IEnumerable<Finding> NoneWasRemoved(Facts facts) => facts.Machines.Any(m => m is { IsLocal: true, IsRemoved: true })
        ? [OwnRemoval(facts)]
        : facts.Machines.Where(m => m.IsRemoved).Select(m => new Finding($"{m.Name} is no longer a member of the store",
            "The store was recovered or restored without it, or its removal was interrupted. A reset keeps its volumes and backups.",
            $"mk leave {m.Name}; to bring it back, run `sudo mk reset` on it, and {Advice.JoinAgain(true)}").At(m.Name));

    public static IEnumerable<Finding> JoinsHaveFinished(Facts facts) => facts.Unfinished is var (what, fix)
        ? [new Finding(what, "Unless the command is still running, the machine stays as it is.", fix)]
        : facts.Machines.Where(m => m.IsJoining).Select(m => m.IsLocal ? Unfinished(m, facts) : Unfinished(m, facts).At(m.Name));

    public static IEnumerable<Finding> StoresHaveTheirData(Facts facts) =>
        from member in facts.Processes
        let damage = StoreDamage.Of(member)
        where damage is not null
        select new Finding($"the data of {member.Process.Name} is damaged or lost",
            $"A restart does not help. It has ended with {damage}", StoreDamage.Remedy(member.Process.Name, facts.Processes))
            .At(facts.PlaceOf(member));

    private static Finding OwnRemoval(Facts facts) => new("this machine was removed from the cluster",
        "It was taken out with `mk leave`, locked out, or left out of a recovery. A reset keeps its volumes and backups.",
        facts.ResetAndJoin());

    private static bool LacksVote(MachineStatus machine, Facts facts) => facts.IsFrozen && machine.Machine.IsControlPlane;

    private static Finding Unfinished(MachineStatus machine, Facts facts)
    {
        const string Why = "The command is still running, or it was interrupted.";
        var title = $"the join of {machine.Name} has not finished";
        if (machine.IsLocal) return new Finding(title, Why, "repeat the `mk join` command, or undo it: mk leave");
        var repeat = $"{(machine.IsDown ? "switch it on, and " : "")}repeat the `mk join` command on {machine.Name}";
        return LacksVote(machine, facts)
            ? new Finding(title, $"{Why} Its store member already has a vote, which the store needs for its quorum.",
                $"{repeat}; if it is lost for good: {facts.OnControlPlane()}sudo mk store recover")
            : new Finding(title, Why, $"{repeat}; to give it up: {facts.OnControlPlane()}mk leave {machine.Name}");
    }
}
