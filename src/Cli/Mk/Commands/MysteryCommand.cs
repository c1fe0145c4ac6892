using System.CommandLine;
using System.Globalization;
using System.Security.Cryptography;
using System.Text.Json;
using MiniKube.Cli.Mk.Mysteries;
using MiniKube.Cli.Mk.Needs;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Model;

namespace MiniKube.Cli.Mk.Commands;

/// <summary><c>mk mystery</c>: outages whose cause the user has to find.</summary>
internal static class MysteryCommand
{
    private const string NextSteps = "Find the cause and mend it. Then run `mk mystery check`.\n"
        + "If you are stuck: `mk mystery hint`, `mk mystery reveal`. To restore the cluster: `mk mystery end`.";

    private delegate Task<int> ClusterAction(ParseResult result, LocalCluster cluster, KubeClient client,
        CancellationToken cancellationToken);

    public static Command Build(TimeProvider time) => new Command("mystery", "Break the cluster without being told how, and find the cause")
    {
        List().WorksEverywhere(), Start(time), Status(), Hint(time), Check(time), Reveal(time), End(time), Verify(time),
    }.Requires(
        new Need(ClusterFeatures.RealNodes, "mysteries break separate processes and real pods; use a real cluster"),
        new Need(ClusterFeatures.Mysteries,
            "mysteries need a cluster of `mk up`, because they change the processes and files of all its nodes"));

    private static Command List() => Print(new Command("list", "List the mysteries"), (kinds, paths, isJson) =>
    {
        var spec = ClusterSpec.Load(paths);
        var all = MysteryCatalogue.All.Select(m => ListedMystery.Of(m, spec, kinds)).ToList();
        return isJson ? JsonSerializer.Serialize(all, MysteryJson.Default.ListListedMystery)
            : TextTable.Format(["NAME", "GRADE", "WHAT IS REPORTED", "NEEDS"],
                all.Select(m => new[] { m.Name, m.Grade, m.Title, m.Needs?.Split(';')[0] ?? "" }));
    });

    private static Command Status() => Print(new Command("status", "Show the report again, and the hints so far"), (_, paths, isJson) =>
    {
        var view = MysteryView.Of((isJson ? MysteryState.Find(paths) : null) ?? MysteryState.Require(paths));
        return isJson ? JsonSerializer.Serialize(view, MysteryJson.Default.MysteryView)
            : $"{view.ReportText()}\n{view.HintsText()}{(view.IsSolved ? "Solved." : "")}";
    });

    private static Command Start(TimeProvider time)
    {
        var name = new Argument<string?>("NAME")
        {
            Description = "a mystery that `mk mystery list` shows; by default, one is drawn",
            Arity = ArgumentArity.ZeroOrOne,
            HelpName = "NAME",
        };
        name.CompletionSources.Add(_ => MysteryCatalogue.All.Select(m => m.Name));
        var seed = SeedOption();
        var command = new RepairingCommand("start", "Break the cluster, and show what a user reports") { name, seed };
        return Act(command, time, async (result, cluster, client, cancellationToken) =>
        {
            var wanted = result.GetValue(name) is { } given ? MysteryCatalogue.Find(given) : null;
            var state = await new MysteryRunner(cluster, client, Console.Error, time)
                .StartAsync(wanted, result.GetValue(seed) ?? NewSeed(), cancellationToken);
            return await SayAsync($"\n{MysteryView.Of(state).ReportText()}\n{Installation.Hint(NextSteps)}");
        });
    }

    private static Command Hint(TimeProvider time) => Act(new Command("hint", "Show the next hint"), time, (_, cluster, _, _) =>
    {
        var state = MysteryState.Require(cluster.Paths);
        var all = MysteryView.Of(state).AllHints;
        var view = MysteryView.Of((state with { Hints = Math.Min(state.Hints, all - 1) + 1 }).Save(cluster.Paths));
        return SayAsync(view.HintsText()
            + (view.Hints.Count == all ? Installation.Hint("\nThat is the last hint. `mk mystery reveal` shows the solution.") : ""));
    });

    private static Command Check(TimeProvider time)
    {
        var wait = new Option<string>("--wait")
        {
            Description = "how long a repair may take to have its effect",
            DefaultValueFactory = _ => "0s",
            HelpName = "DURATION",
        };
        var command = new Command("check", "Check that the symptom is gone and the cause is mended; the exit code is 0 if so") { wait };
        return Act(command, time, async (result, cluster, client, cancellationToken) =>
        {
            var limit = ShortDuration.Parse(result.GetValue(wait)!);
            if (limit < TimeSpan.Zero) throw new CommandException("--wait must not be negative");
            var state = MysteryState.Require(cluster.Paths);
            var reason = await new MysteryRunner(cluster, client, Console.Error, time).CheckAsync(state, limit, cancellationToken);
            (state with { IsSolved = reason is null, Reason = reason }).Save(cluster.Paths);
            return reason is not null ? await SayAsync("✗ Not solved. " + reason, exitCode: 1)
                : await SayAsync(Installation.Hint("✓ Solved. `mk mystery reveal` tells the story, and `mk mystery end` cleans up."));
        });
    }

    private static Command Reveal(TimeProvider time) =>
        Act(new Command("reveal", "Show the cause, and the commands that find and repair it"), time, (_, cluster, _, _) =>
            SayAsync(MysteryView.Of((MysteryState.Require(cluster.Paths) with { IsRevealed = true }).Save(cluster.Paths)).SolutionText()));

    private static Command End(TimeProvider time) =>
        Act(new RepairingCommand("end", "Restore the cluster, and delete the namespaces of the mystery"), time,
            async (_, cluster, client, cancellationToken) =>
            {
                if (!MysteryState.Exists(cluster.Paths)) return await SayAsync("No mystery is running.");
                await new MysteryRunner(cluster, client, Console.Error, time).EndAsync(cancellationToken);
                return await SayAsync("The mystery has ended, and all processes and nodes are healthy.");
            });

    private static Command Verify(TimeProvider time)
    {
        var names = new Argument<string[]>("NAME")
        {
            Description = "mysteries, or all",
            Arity = ArgumentArity.OneOrMore,
            HelpName = "NAME",
        };
        names.CompletionSources.Add(_ => MysteryCatalogue.All.Select(m => m.Name).Append("all"));
        var (seed, spoil) = (SeedOption(), new Option<bool>("--spoil") { Description = "show the commands and their output" });
        var command = new RepairingCommand("verify", "Test that mysteries can be started, solved and ended") { names, seed, spoil };
        return Act(command, time, async (result, cluster, client, cancellationToken) =>
        {
            var isAll = result.GetValue(names) is ["all"];
            var chosen = isAll ? MysteryCatalogue.All : [.. result.GetValue(names)!.Select(MysteryCatalogue.Find)];
            var verifier = new MysteryVerifier(cluster, client, Console.Out, result.GetValue(spoil) ? Console.Out : TextWriter.Null, time);
            List<bool> passed = [];
            foreach (var mystery in chosen)
            {
                if (isAll && mystery.Needs(cluster.Spec) is { } needs) await SayAsync($"Skipped: {mystery.Name} needs {needs}");
                else passed.Add(await verifier.VerifyAsync(mystery, result.GetValue(seed) ?? NewSeed(), cancellationToken));
            }

            var skipped = chosen.Count > passed.Count ? $", {chosen.Count - passed.Count} skipped" : "";
            return await SayAsync($"\n{passed.Count(p => p)} of {passed.Count} mysteries passed{skipped}", passed.Contains(false) ? 1 : 0);
        });
    }

    private static Option<int?> SeedOption() => new("--seed")
    {
        Description = "the same seed draws the same mystery, names and victim (default random)",
        HelpName = "N",
        CustomParser = result =>
        {
            if (int.TryParse(result.Tokens[0].Value, CultureInfo.InvariantCulture, out var seed)) return seed;
            result.AddError($"--seed must be a whole number up to {int.MaxValue}");
            return null;
        },
    };

    private static int NewSeed() => RandomNumberGenerator.GetInt32(1, 100_000);

    /// <summary>A command that only reads the state folder.</summary>
    private static Command Print(Command command, Func<KindTable, ClusterPaths, bool, string> text)
    {
        var output = new Option<string?>("--output", "-o") { Description = "output format: json", HelpName = "FORMAT" };
        var state = StateOption.Create();
        command.Options.Add(output.AcceptOnlyFromAmong("json"));
        command.Options.Add(state);
        command.SetAction((result, _) =>
            SayAsync(text(result.Kinds, ClusterPaths.From(result.GetValue(state)), result.GetValue(output) is not null)));
        return command;
    }

    /// <summary>A command that runs alone on a cluster of <c>mk up</c>.</summary>
    private static Command Act(Command command, TimeProvider time, ClusterAction act)
    {
        var state = StateOption.Create();
        command.RequiresRoot();
        command.Options.Add(state);
        command.SetAction(async (result, cancellationToken) =>
        {
            var cluster = result.OpenCluster(state, time);
            using var alone = MysteryRunner.Lock(cluster.Paths);
            await using var client = cluster.Connect();
            return await act(result, cluster, client, cancellationToken);
        });
        return command;
    }

    private static async Task<int> SayAsync(string text, int exitCode = 0)
    {
        await Console.Out.WriteLineAsync(text.TrimEnd());
        return exitCode;
    }
}
