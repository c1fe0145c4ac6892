using System.CommandLine;
using MiniKube.Cli.Mk.Needs;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Faults;
using MiniKube.Machinery.Cluster.Model;

namespace MiniKube.Cli.Mk.Commands;

/// <summary><c>mk cut</c>, <c>fill-disk</c>, <c>slow-disk</c> and <c>heal</c>: faults that last until they are healed.</summary>
public static class FaultCommands
{
    private static readonly Need OwnDisk = new(ClusterFeatures.Faults, $"its store has no disk of its own; {SharedNeeds.OtherFaults}");

    public static IEnumerable<Command> Build(TimeProvider time)
    {
        yield return Cut(time);
        yield return Build("fill-disk", "Fill the disk of store members; they are restarted once, on a small disk", "its disk is full", time,
            (cluster, name, cancellationToken) => cluster.Faults.FillDiskAsync(name, cancellationToken));
        yield return Build("slow-disk", "Slow down the disk of store members, to about 200 ms for each write", "its disk is slow", time,
            (cluster, name, cancellationToken) => cluster.Faults.SlowDiskAsync(name, cancellationToken));
        yield return Heal(time);
    }

    private static Command Cut(TimeProvider time)
    {
        var from = new Option<string?>("--from")
        {
            Description = "cut off from this process only, or this machine from another one",
            HelpName = "OTHER",
        };
        var command = new Command("cut", "Cut processes off from all others: packets are dropped in both directions");
        command.Requires(
            new Need(ClusterFeatures.Faults,
                $"its components are in one process, with no network between them; {SharedNeeds.OtherFaults}"));
        command.Options.Add(from);
        return Act(command, time, async (cluster, name, result, cancellationToken) =>
        {
            var other = result.GetValue(from);
            if (other is not null) cluster.Kind.Targets().RequireSeparable(cluster, name, other);
            await cluster.Faults.CutAsync(name, other, cancellationToken);
            return $"cut off from {other ?? "all others"}";
        });
    }

    private static Command Heal(TimeProvider time)
    {
        var names = new Argument<string[]>("NAME")
        {
            Description = "a process or node; all if none is given",
            Arity = ArgumentArity.ZeroOrMore,
        };
        var state = StateOption.Create();
        var command = new RepairingCommand("heal", "End the faults of processes: cuts, full disks and slow disks") { names, state };
        command.RequiresRoot().Requires(
            new Need(ClusterFeatures.Faults,
                "it has no cuts or disk faults; use `mk start NODE` for a dead node, and `mk fault` for the faults of a client"));
        command.SetAction(async (result, cancellationToken) =>
        {
            var cluster = result.OpenCluster(state, time);
            cluster.Kind.Targets().RequireOwn(cluster, "heal", result.GetValue(names) ?? []);
            string?[] given = result.GetValue(names) is { Length: > 0 } some ? some : (string?[])[null];
            foreach (var name in given)
            {
                var healed = await cluster.Faults.HealAsync(name, cancellationToken);
                foreach (var fault in healed) await Console.Out.WriteLineAsync($"{fault.Target} healed", CancellationToken.None);
                if (healed.Count == 0) await Console.Out.WriteLineAsync($"{name ?? "cluster"} has no faults to heal",
                    CancellationToken.None);
            }

            return 0;
        });
        return command;
    }

    private static Command Build(string verb, string description, string outcome, TimeProvider time,
        Func<LocalCluster, string, CancellationToken, Task> act) =>
            Act(new RepairingCommand(verb, description).Requires(OwnDisk), time, async (cluster, name, _, cancellationToken) =>
            {
                await act(cluster, name, cancellationToken);
                return outcome;
            });

    private static Command Act(Command command, TimeProvider time,
        Func<LocalCluster, string, ParseResult, CancellationToken, Task<string>> act)
    {
        var names = new Argument<string[]>("NAME")
        {
            Description = "a process that `mk status` lists, such as store-1; `mk cut` also accepts a node, such as node-2",
            Arity = ArgumentArity.OneOrMore,
        };
        var state = StateOption.Create();
        command.Arguments.Add(names);
        command.Options.Add(state);
        command.RequiresRoot();
        command.SetAction(async (result, cancellationToken) =>
        {
            var cluster = result.OpenCluster(state, time);
            cluster.Kind.Targets().RequireOwn(cluster, command.Name, result.GetValue(names)!);
            foreach (var name in result.GetValue(names)!)
                await Console.Out.WriteLineAsync($"{name}: {await act(cluster, name, result, cancellationToken)}", CancellationToken.None);
            return 0;
        });
        return command;
    }
}
