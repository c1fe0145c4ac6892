using System.CommandLine;
using System.Globalization;
using MiniKube.Cli.Mk.Drills;
using MiniKube.Cli.Mk.Drills.Report;
using MiniKube.Cli.Mk.Drills.Scenarios;
using MiniKube.Cli.Mk.Needs;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Cli.Mk.Commands;

/// <summary><c>mk drill list</c>, <c>mk drill run</c> and <c>mk chaos</c>.</summary>
public static class DrillCommand
{
    private static readonly Need[] AllProcesses =
    [
        new(ClusterFeatures.Faults, $"drills break separate processes, and measure real pods; {SharedNeeds.OtherFaults}"),
        new(ClusterFeatures.Drills, "drills and chaos need a cluster of `mk up`, because they break and repair all its processes; "
            + "use `mk kill`, `mk pause`, `mk cut` and the other faults"),
    ];

    public static Command Build(TimeProvider time) =>
        new Command("drill", "Break the cluster on purpose, under load, and measure how it recovers") { ListDrills(), Run(time) }
            .Requires(AllProcesses);

    public static Command Chaos(TimeProvider time)
    {
        var seed = new Option<int?>("--seed") { Description = "the same seed draws the same faults (default random)", HelpName = "N" };
        var minutes = new Option<double>("--minutes")
        {
            Description = "how long to break things",
            DefaultValueFactory = _ => 5,
            HelpName = "N",
        };
        var command = new RepairingCommand("chaos", "Break the cluster at random, under load, and check that nothing is lost")
        {
            seed, minutes,
        };
        command.Requires(AllProcesses);
        minutes.Validators.Add(result =>
        {
            if (result.Tokens.Count > 0 && double.TryParse(result.Tokens[0].Value, CultureInfo.InvariantCulture, out var value)
                && value is not (> 0 and <= ChaosDrill.MostMinutes))
                result.AddError($"--minutes must be more than 0, and {ChaosDrill.MostMinutes} at most");
        });
        return Act(command, time, result =>
            [ChaosDrill.Of(result.GetValue(seed) ?? Random.Shared.Next(1, 100_000), TimeSpan.FromMinutes(result.GetValue(minutes)))]);
    }

    private static Command ListDrills()
    {
        var output = JsonOption("output format: json, with the questions of the console's tours");
        var command = new Command("list", "List the drills") { output };
        command.WorksEverywhere();
        command.SetAction((result, _) => Console.Out.WriteAsync(result.GetValue(output) is null
            ? TextTable.Format(["NAME", "WHAT HAPPENS"], DrillCatalogue.All.Select(d => new[] { d.Name, d.Title }))
            : DrillDocuments.List(DrillCatalogue.All) + "\n", CancellationToken.None));
        return command;
    }

    private static Command Run(TimeProvider time)
    {
        var name = new Argument<string>("NAME") { Description = "a drill that `mk drill list` shows, several with commas, or all" };
        var outage = new Option<string>("--outage")
        {
            Description = "how long the drill \"outage\" leaves the cluster without a control plane",
            DefaultValueFactory = _ => "10m",
            HelpName = "DURATION",
        };
        var command = new RepairingCommand("run", "Run a drill; the exit code is 0 if it passes") { name, outage };
        return Act(command, time, result => [.. DrillCatalogue.Find(result.GetValue(name)!)
            .Select(d => d == OutageDrill.Drill ? OutageDrill.Of(ShortDuration.Parse(result.GetValue(outage)!)) : d)]);
    }

    private static Command Act(Command command, TimeProvider time, Func<ParseResult, IReadOnlyList<Drill>> choose)
    {
        var report = new Option<string?>("--report")
        {
            Description = "write drills.html and drills.json into this folder",
            HelpName = "DIR",
        };
        var output = JsonOption("output format: json, one line for each step and verdict");
        var state = StateOption.Create();
        command.Options.Add(report);
        command.Options.Add(output);
        command.Options.Add(state);
        command.RequiresRoot();
        command.SetAction(async (result, cancellationToken) =>
        {
            var reports = await RunAsync(choose(result), result.OpenCluster(state, time),
                result.GetValue(report), result.GetValue(output) is not null, time, cancellationToken);
            return reports.All(r => r.Passed) ? 0 : 1;
        });
        return command;
    }

    private static Option<string?> JsonOption(string description) =>
        new Option<string?>("--output", "-o") { Description = description, HelpName = "FORMAT" }.AcceptOnlyFromAmong("json");

    /// <param name="folder">Where to write the report after each drill, or null.</param>
    private static async Task<IReadOnlyList<DrillReport>> RunAsync(IReadOnlyList<Drill> drills, LocalCluster cluster, string? folder,
        bool isJson, TimeProvider time, CancellationToken cancellationToken)
    {
        var (text, json) = isJson ? (TextWriter.Null, Console.Out) : (Console.Out, TextWriter.Null);
        Mysteries.MysteryRunner.RequireNone(cluster.Paths);
        using var alone = FileLock.TryTake(Path.Combine(cluster.Paths.Run, "drilling"))
            ?? throw new CommandException("another drill is running, in a terminal or in the console");
        await using var client = cluster.Connect();
        await using var runner = new DrillRunner(cluster, client, text, time)
        {
            Progress = (drill, step) => json.WriteLine(DrillDocuments.Step(drill, step)),
        };
        List<DrillReport> reports = [];
        foreach (var drill in drills)
        {
            if (drill.Obstacle(cluster) is { } obstacle)
            {
                if (drills.Count == 1) throw new CommandException(obstacle);
                await (isJson ? Console.Error : text).WriteLineAsync($"\nSkipped: {obstacle}", CancellationToken.None);
                continue;
            }

            reports.Add(await runner.RunAsync(drill, cancellationToken));
            await text.WriteAsync(DrillText.Summary(reports[^1]), CancellationToken.None);
            await json.WriteLineAsync(DrillDocuments.Verdict(reports[^1]), CancellationToken.None);
            if (folder is not null) ReportFiles.Write(folder, reports);
        }

        if (reports.Count > 1)
            await text.WriteLineAsync($"\n{reports.Count(r => r.Passed)} of {reports.Count} drills passed", CancellationToken.None);
        if (folder is not null) await text.WriteLineAsync($"Report: {Path.Combine(folder, ReportFiles.Page)}", CancellationToken.None);
        return reports;
    }
}
