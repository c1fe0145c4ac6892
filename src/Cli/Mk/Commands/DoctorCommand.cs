using System.CommandLine;
using MiniKube.Cli.Mk.Doctor;
using MiniKube.Cli.Mk.Needs;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Machine;
using MiniKube.Machinery.Cluster.Model;

namespace MiniKube.Cli.Mk.Commands;

/// <summary><c>mk doctor</c>. The exit code is 1 if there is a harm; warnings and notes do not change it.</summary>
public static class DoctorCommand
{
    public static Command Build(TimeProvider time)
    {
        var output = new Option<string?>("--output", "-o")
        {
            Description = "output format: prometheus, the number of findings of each check",
            HelpName = "FORMAT",
        }.AcceptOnlyFromAmong("prometheus");
        var spoil = new Option<bool>("--spoil") { Description = "examine the cluster even if that gives a running mystery away" };
        var all = new Option<bool>("--all") { Description = "list the checks that have found nothing, instead of counting them" };
        var state = StateOption.Create();
        var command = new Command("doctor", "Find what is wrong or risky in the cluster or on this machine, and how to fix it")
        {
            output, all, spoil, state,
        };
        command.WorksEverywhere();
        command.SetAction(async (result, cancellationToken) =>
        {
            var paths = ClusterPaths.From(result.GetValue(state));
            if (!result.GetValue(spoil) && Mysteries.MysteryState.IsUnsolved(paths))
                throw new CommandException("this could give the running mystery away; use `mk mystery hint`, or `mk doctor --spoil`");
            var hasCluster = File.Exists(paths.SpecFile);
            var findings = hasCluster
                ? Examination.Of(await FactsReader.ReadAsync(result.Kinds.Open(paths, time), time, cancellationToken))
                : await ExamineMachineAsync(result.Kinds, paths, time, cancellationToken);
            var listsAll = result.GetValue(all) || !hasCluster;
            var text = result.GetValue(output) is null ? Diagnosis.Text(findings, listsAll) : Diagnosis.Metrics(findings);
            await Console.Out.WriteAsync(text, CancellationToken.None);
            if (result.GetValue(output) is null && ClusterSpec.Load(paths) is { IsWorker: true })
                await Console.Out.WriteLineAsync("\nA worker may not read the cluster's objects. Check those on the control plane.",
                    CancellationToken.None);
            if (!hasCluster)
                throw new CommandException($"no cluster found in {paths.Root}, so only this machine was checked; start one with `mk up`");
            return findings.Roots().Count > 0 ? 1 : 0;
        });
        return command;
    }

    /// <summary>Without a cluster, the machine is checked for the one that <c>mk up</c> would start.</summary>
    private static async Task<IReadOnlyList<CheckResult>> ExamineMachineAsync(KindTable kinds, ClusterPaths paths, TimeProvider time,
        CancellationToken cancellationToken)
    {
        var kind = kinds.Of(new ClusterSpec());
        var spec = await kind.Lifecycle.AdaptAsync(kind.PlanOf(new ClusterSpec()), [], cancellationToken);
        var problems = await kind.Lifecycle.InspectAsync(new LocalCluster(kind, spec, paths, time), cancellationToken);
        var facts = new Facts { Kinds = kinds, Now = time.GetUtcNow(), Machine = new MachineFacts { Problems = problems } };
        return Examination.OfMachineAlone(facts);
    }
}
