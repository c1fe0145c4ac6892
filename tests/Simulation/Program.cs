using System.Diagnostics;
using System.Globalization;
using MiniKube.Simulation.Tests.Store;
using Xunit.Runner.InProc.SystemConsole;

if (TestRunner.HasStarted(args))
    return await ConsoleRunner.Run(args);

return Simulate.Run(args);

/// <c>mk simulate</c>: runs more seeds than the tests do, or traces a single one.
internal static class Simulate
{
    private const string Usage = """
        Usage: mk simulate [--seeds N] [--seed S] [--trace FILE] [--bug NAME]

        Simulates complete members of the store in virtual time, one run for each seed, until a run fails.

          --seeds N     the number of seeds (default 1000; 1 with --seed)
          --seed S      the first seed (default 0)
          --trace FILE  writes all events of the failed seed, or of the first one, to a file
          --bug NAME    plants a bug: VoteNotPersisted, OldTermCommittedByCount, AckBeforeSync, StaleReadAfterPause,
                        WatchEventLostAtCompaction, LeaseRevivedByNewLeader, RightsLostInSnapshot, LeaseForgottenInSnapshot
        """;

    public static int Run(string[] args)
    {
        int? seeds = null, seed = null;
        string? file = null;
        var bug = StoreBug.None;
        for (int i = 0; i < args.Length; i += 2)
        {
            string value = i + 1 < args.Length ? args[i + 1] : "";
            bool isNumber = int.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out int number);
            if (args[i] == "--seeds" && isNumber && number > 0) seeds = number;
            else if (args[i] == "--seed" && isNumber) seed = number;
            else if (args[i] == "--trace" && value.Length > 0) file = value;
            else if (args[i] == "--bug" && Enum.TryParse(value, ignoreCase: true, out bug) && !int.TryParse(value, out _)) continue;
            else return Refuse(args[i]);
        }

        Func<int, StoreSettings> settings = bug == StoreBug.None ? StoreSettings.FromSeed : s => StoreSettings.ForBug(bug, s);
        return Run(seed ?? 0, seeds ?? (seed is null ? 1000 : 1), settings, file);
    }

    private static int Run(int first, int count, Func<int, StoreSettings> settings, string? file)
    {
        var watch = Stopwatch.StartNew();
        var batch = new Batch(first, count, settings);
        Finding? found = batch.Run();
        if (file is not null)
            File.WriteAllLines(file, (found ?? new Finding(settings(first), new InvalidOperationException("no failure"))).Replay());
        if (found is not null)
        {
            Console.WriteLine(found);
            Console.WriteLine($"replay it: mk simulate --seed {found.Settings.Seed} --trace FILE");
            return 1;
        }

        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{count} seeds from {first} passed: {batch.VirtualTime.TotalHours:0.0} hours of store time, {batch.Events} events, {batch.Answers} answers checked, histories of {batch.Explained} keys explained and {batch.Undecided} undecided, in {watch.Elapsed.TotalSeconds:0.0} s"));
        return 0;
    }

    private static int Refuse(string argument)
    {
        Console.Error.WriteLine(argument is "--help" or "-h" ? Usage : $"error: {argument}: unknown argument\n{Usage}");
        return argument is "--help" or "-h" ? 0 : 2;
    }
}
