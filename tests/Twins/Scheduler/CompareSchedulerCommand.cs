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
        Usage: ./mk compare scheduler [--peer PATH [--seeds A-B]] [--recording FILE] | --show SEED
        Compares our scheduler with the recorded answers of kube-scheduler, and prints the differences and the rate of agreement.

          --peer PATH       record first, from this kube-scheduler; without --recording, this replaces the committed recording
          --seeds A-B       the seeds to record, with 50 pods each (default 1-42); needs --recording. Seed 1 adds the configurations
          --recording FILE  write and read this file, and leave the committed recording as it is
          --show SEED       only print the seed's configuration, objects and pods, one in a line
        """;

    public static async Task<int> RunAsync(string[] args)
    {
        if (args is ["--show", var number] && int.TryParse(number, CultureInfo.InvariantCulture, out var shown))
            return Show(ClusterInputs.Of(shown));
        var options = args.Chunk(2).ToLookup(pair => pair[0], pair => pair.ElementAtOrDefault(1));
        var isValid = args.Length % 2 == 0 && options.All(option => option.Key is "--peer" or "--seeds" or "--recording");
        if (!isValid)
        {
            Console.WriteLine(Usage);
            return args is ["--help" or "-h"] ? 0 : 2;
        }

        if (options.FirstOrDefault(option => option.Contains("")) is { } empty) throw new InputException($"{empty.Key} must not be empty");
        var seeds = CommandInputs.Seeds(options["--seeds"].LastOrDefault() ?? "1-42");
        if (options.Contains("--seeds") && !options.Contains("--peer"))
            throw new InputException("--seeds needs --peer, because a replay takes all seeds of the recording");
        if (options.Contains("--seeds") && !options.Contains("--recording"))
            throw new InputException("--seeds needs --recording, so that the committed recording is not replaced");

        var path = options["--recording"].LastOrDefault() is { } file ? Path.GetFullPath(file) : Recording.DefaultPath;
        if (options["--peer"].LastOrDefault() is { } peer)
        {
            CommandInputs.RequirePeer(peer);
            CommandInputs.RequireOutputFile(path);
            TwinFiles.Write(path, await RecordAsync(Path.GetFullPath(peer), seeds));
        }

        return await ReportAsync(TwinFiles.Read<Recording>(path)) ? 0 : 1;
    }

    private static int Show(Scenario scenario)
    {
        foreach (var item in scenario.Objects.Prepend(scenario.Configuration).Concat(scenario.Questions.Select(question => question.Pod)))
            Console.WriteLine(item.ToJsonString());
        return 0;
    }

    private static async Task<Recording> RecordAsync(string peer, int[] wanted)
    {
        await using var api = ApiProcesses.Start();
        await api.PrepareAsync();
        var informers = new InformerFactory(api.Client, NullLoggerFactory.Instance, TimeProvider.System);
        var pods = new PodWatch(informers.For<Pod>());
        using var stop = new CancellationTokenSource();
        var watching = informers.RunAsync(stop.Token);
        List<RecordedSeed> seeds = [];
        foreach (var seed in wanted)
        {
            await Console.Error.WriteLineAsync($"Recording seed {seed}");
            seeds.Add(await Recorder.RecordAsync(peer, api, pods, seed));
        }

        await stop.CancelAsync();
        await Task.WhenAny(watching);
        List<RecordedConfiguration> configurations = [];
        foreach (var text in wanted[0] == 1 ? ConfigurationReplay.Texts() : [])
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
