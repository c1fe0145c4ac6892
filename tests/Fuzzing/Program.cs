using System.Globalization;
using System.Text.Json;
using MiniKube.Fuzzing.Tests.Engine;
using MiniKube.Fuzzing.Tests.Surfaces;
using Xunit.Runner.InProc.SystemConsole;

if (TestRunner.HasStarted(args))
    return await ConsoleRunner.Run(args);

return await FuzzCommand.RunAsync(args);

/// <summary><c>mk fuzz</c>: more inputs than the run of tests has time for.</summary>
internal static class FuzzCommand
{
    /// <summary>First argument of the process that does the work: surface, seed, inputs, seconds, file.</summary>
    public const string Campaign = "--campaign";

    /// <summary>First argument of the process that takes one input: surface, file.</summary>
    public const string Single = "--single";

    private const string Usage = """
        Usage: mk fuzz [SURFACE | all] [--minutes N] [--inputs N] [--seed S]

        Sends changed inputs to a place where bytes come in from outside, until something breaks. Without a surface, lists them and
        how many inputs each has had on this machine.

          --minutes N  how long (default 1)
          --inputs N   ends sooner, after so many inputs
          --seed S     decides the inputs (default: another one each time)
        """;

    public static async Task<int> RunAsync(string[] args)
    {
        if (args is [Campaign, var surface, var number, var count, var seconds, var file])
            return await WorkAsync(surface, (int)Number(number), Number(count), Number(seconds), file);
        if (args is [Single, var one, var input]) return await TakeAsync(one, input);
        if (args.Length == 0) return await ListAsync();
        var (minutes, inputs, seed) = (1.0, long.MaxValue, Environment.TickCount & 0xffffff);
        for (var i = 1; i < args.Length; i += 2)
        {
            var isNumber = double.TryParse(args.ElementAtOrDefault(i + 1), CultureInfo.InvariantCulture, out var value) && value >= 0;
            if (args[i] == "--minutes" && isNumber) minutes = value;
            else if (args[i] == "--inputs" && isNumber) inputs = (long)value;
            else if (args[i] == "--seed" && isNumber) seed = (int)value;
            else return Refuse(args[i]);
        }

        if (args[0] != "all" && !SurfaceTable.All.ContainsKey(args[0])) return Refuse(args[0]);
        var findings = 0;
        foreach (var name in args[0] == "all" ? SurfaceTable.All.Keys : [args[0]])
            findings += await FuzzAsync(name, seed, inputs, TimeSpan.FromMinutes(minutes));
        return findings == 0 ? 0 : 1;
    }

    private static async Task<int> FuzzAsync(string name, int seed, long inputs, TimeSpan time)
    {
        var report = await new FuzzProcess(name).RunAsync(seed, inputs, time);
        await Totals.AddAsync(name, report);
        Console.WriteLine(
            string.Create(CultureInfo.InvariantCulture,
                $"{name}: {report.Inputs} inputs in {report.Seconds:0.0} s from seed {seed}, {report.Answers.Count} kinds of answers, {report.Findings.Count} findings"));
        foreach (var (answer, count) in report.Answers.OrderByDescending(a => a.Value).Take(8))
            Console.WriteLine($"  {count,10}  {answer}");
        foreach (var finding in report.Findings)
            Console.WriteLine($"\n✗ {finding.Problem}\n  add to tests/Fuzzing/Surfaces/{name}.txt:\n{finding.Row}");
        return report.Findings.Count;
    }

    private static async Task<int> ListAsync()
    {
        Console.WriteLine($"{"SURFACE",-12}{"INPUTS",14}{"MINUTES",10}{"FINDINGS",10}  WHAT");
        foreach (var (name, (what, _)) in SurfaceTable.All)
        {
            var total = await Totals.ReadAsync(name);
            Console.WriteLine(
                string.Create(CultureInfo.InvariantCulture,
                    $"{name,-12}{total.Inputs,14}{total.Seconds / 60,10:0.0}{total.Findings.Count,10}  {what}"));
        }

        return 0;
    }

    private static async Task<int> WorkAsync(string surface, int seed, long inputs, long seconds, string file)
    {
        using var current = new CurrentInput(file);
        var campaign = new Campaign(await SurfaceTable.All[surface].Start(), KnownInputs.Of(surface), current, seed);
        Console.WriteLine(JsonSerializer.Serialize(await campaign.RunAsync(inputs, TimeSpan.FromSeconds(seconds))));
        return 0;
    }

    private static async Task<int> TakeAsync(string surface, string file)
    {
        using var current = new CurrentInput(file + ".current");
        var problem = await new Judge(await SurfaceTable.All[surface].Start(), current).TryAsync(await File.ReadAllBytesAsync(file));
        Console.WriteLine(problem);
        return 0;
    }

    private static long Number(string text) => long.Parse(text, CultureInfo.InvariantCulture);

    private static int Refuse(string argument)
    {
        Console.Error.WriteLine(argument is "--help" or "-h" ? Usage : $"error: {argument}: not understood\n{Usage}");
        return argument is "--help" or "-h" ? 0 : 2;
    }
}
