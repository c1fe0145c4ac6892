using System.Globalization;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Twins.Tests.Common;
using MiniKube.Twins.Tests.Scheduler.Answers;
using MiniKube.Twins.Tests.Scheduler.Inputs;
using MiniKube.Twins.Tests.Scheduler.Original;
using MiniKube.Twins.Tests.Scheduler.Replaying;

namespace MiniKube.Twins.Tests.Scheduler;

internal static class CompareSchedulerCommand
{
    private const string Usage = """
        Usage: ./mk compare scheduler [--peer PATH] [--seeds A-B] [--recording FILE] | --show SEED
        Compares our scheduler with the recorded answers of kube-scheduler, and prints the differences and the rate of agreement.

          --peer PATH       record first, from this kube-scheduler
          --seeds A-B       the seeds to record, with 50 pods each (default 1-42); configurations are recorded with seed 1
          --recording FILE  write and read this file, and leave the committed recording as it is
          --show SEED       only print the seed's configuration, objects and pods, one in a line
        """;

    public static async Task<int> RunAsync(string[] args)
    {
        if (args is ["--show", var number] && int.TryParse(number, CultureInfo.InvariantCulture, out var shown))
            return Show(ClusterInputs.Of(shown));
        var options = args.Chunk(2).ToLookup(pair => pair[0], pair => pair.ElementAtOrDefault(1));
        var seeds = (options["--seeds"].LastOrDefault() ?? "1-42").Split('-')
            .Select(text => int.TryParse(text, CultureInfo.InvariantCulture, out var seed) ? seed : 0).ToList();
        var isValid = args.Length % 2 == 0 && options.All(option => option.Key is "--peer" or "--seeds" or "--recording");
        if (!isValid || seeds.Count > 2 || seeds[0] < 1 || seeds[^1] < seeds[0])
        {
            Console.WriteLine(Usage);
            return args is ["--help" or "-h"] ? 0 : 2;
        }

        var path = options["--recording"].LastOrDefault() is { } file ? Path.GetFullPath(file) : Recording.DefaultPath;
        if (options["--peer"].LastOrDefault() is { } peer)
            TwinFiles.Write(path, await RecordAsync(Path.GetFullPath(peer), seeds[0], seeds[^1]));
        return await ReportAsync(TwinFiles.Read<Recording>(path)) ? 0 : 1;
    }

    private static int Show(Scenario scenario)
    {
        foreach (var item in scenario.Objects.Prepend(scenario.Configuration).Concat(scenario.Questions.Select(question => question.Pod)))
            Console.WriteLine(item.ToJsonString());
        return 0;
    }

    private static async Task<Recording> RecordAsync(string peer, int first, int last)
    {
        await using var api = ApiProcesses.Start();
        await api.PrepareAsync();
        var informers = new InformerFactory(api.Client, NullLoggerFactory.Instance, TimeProvider.System);
        var pods = new PodWatch(informers.For<Pod>());
        using var stop = new CancellationTokenSource();
        var watching = informers.RunAsync(stop.Token);
        List<RecordedSeed> seeds = [];
        for (var seed = first; seed <= last; seed++)
        {
            await Console.Error.WriteLineAsync($"Recording seed {seed}");
            seeds.Add(await Recorder.RecordAsync(peer, api, pods, seed));
        }

        await stop.CancelAsync();
        await Task.WhenAny(watching);
        List<RecordedConfiguration> configurations = [];
        foreach (var text in first == 1 ? ConfigurationReplay.Texts() : [])
            configurations.Add(new RecordedConfiguration(text, await KubeScheduler.CompleteAsync(peer, api, text)));
        return new Recording(seeds, configurations);
    }

    private static async Task<bool> ReportAsync(Recording recording)
    {
        List<Comparison> all = [];
        foreach (var seed in recording.Seeds) all.AddRange(await Replay.CompareAsync(seed));
        foreach (var difference in all.Where(c => !c.IsAccepted)) Console.WriteLine(difference);
        var refusals = ConfigurationReplay.Differences(recording.Configurations).ToList();
        refusals.ForEach(Console.WriteLine);
        Console.WriteLine($"{recording.Configurations.Count} configurations, {refusals.Count} with a difference that is not listed");
        var outcomes = all.CountBy(c => OutcomeOf(c.Original)).Select(outcome => $"{outcome.Value} {outcome.Key}");
        Console.WriteLine($"{all.Count} decisions in {recording.Seeds.Count} clusters: {string.Join(", ", outcomes)}");
        foreach (var cause in all.GroupBy(c => c.Cause).OrderByDescending(cause => cause.Count()))
        {
            var name = cause.Key is null ? "equal" : $"{cause.Key} ({(cause.First().IsAccepted ? "listed" : "NOT LISTED")})";
            var share = 100.0 * cause.Count() / all.Count;
            Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{cause.Count(),7} {share,6:F2}%  {name}"));
        }

        return refusals.Count == 0 && all.TrueForAll(c => c.IsAccepted);
    }

    private static string OutcomeOf(Answer answer) => answer switch
    {
        { IsHeld: true } => "held",
        { Allocations.Count: > 0 } => "with devices",
        { Scores.Count: > 1 } => "scored",
        { Node: not null } => "with one feasible node",
        { Victims.Count: > 0 } => "preempting",
        _ => "pending",
    };
}
