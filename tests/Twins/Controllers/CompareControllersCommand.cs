using System.CommandLine;
using System.CommandLine.Help;
using System.Diagnostics;
using MiniKube.Twins.Tests.Common;
using MiniKube.Twins.Tests.Controllers.Recording;
using MiniKube.Twins.Tests.Controllers.Replaying;
using MiniKube.Twins.Tests.Controllers.Stories;

namespace MiniKube.Twins.Tests.Controllers;

/// <summary><c>./mk compare controllers</c>.</summary>
internal static class CompareControllersCommand
{
    public const string CommittedRecording = "Controllers/stories.json.br";
    private const int CommittedStories = 312;

    private static readonly Option<FileInfo> Peer =
        new("--peer") { Description = "Record the answers of this kube-controller-manager first." };

    private static readonly Option<string> Seeds = new("--seeds") { Description = "Only these stories, such as 1-50,77." };

    private static readonly Option<FileInfo> RecordingFile =
        new("--recording", "--output") { Description = "The recording to write and to replay, in place of the one that the tests use." };

    private static readonly Option<bool> Append = new("--append") { Description = "Add the new runs to those in the recording." };

    private static readonly Option<int> Runs =
        new("--runs") { Description = "How often the original plays each story.", DefaultValueFactory = _ => 2 };

    private static readonly Option<int> AtOnce =
        new("--at-once") { Description = "How many runs are recorded at the same time.", DefaultValueFactory = _ => 160 };

    private static readonly Option<int?> OneStory = new("--story") { Description = "Replay this story, and print each step." };

    private static readonly Option<bool> Writes = new("--writes") { Description = "Print each write to the API during the replay." };

    public static Task<int> RunAsync(string[] args)
    {
        var command = new Command("controllers", "Replays stories on our controllers, and compares them with kube-controller-manager.")
        {
            Peer, Seeds, RecordingFile, Append, Runs, AtOnce, OneStory, Writes, new HelpOption(),
        };
        command.SetAction((flags, _) => CommandInputs.RunAsync(() => RunAsync(flags)));
        return command.Parse(args).InvokeAsync(new InvocationConfiguration { ProcessTerminationTimeout = null });
    }

    /// <summary>A replay needs a process of its own, because it limits the thread pool.</summary>
    public static ProcessStartInfo Replay(params string[] flags) =>
        new(Path.ChangeExtension(typeof(CompareControllersCommand).Assembly.Location, null), ["controllers", .. flags]);

    private static string PathOf(ParseResult flags) => flags.GetValue(RecordingFile)?.FullName ?? CommittedRecording;

    private static Task<int> RunAsync(ParseResult flags)
    {
        int[] seeds = [.. (flags.GetValue(Seeds)?.Split(',') ?? []).SelectMany(CommandInputs.Seeds).Distinct()];
        CommandInputs.RequirePositive(Runs.Name, flags.GetValue(Runs));
        CommandInputs.RequirePositive(AtOnce.Name, flags.GetValue(AtOnce));
        if (flags.GetValue(Peer) is not { } peer)
            return flags.GetValue(Append) ? throw new InputException("--append needs --peer") : ReplayAsync(flags, seeds);

        if (flags.GetValue(OneStory) is not null) throw new InputException("--story only replays; to record some stories, use --seeds");
        var replacesCommitted = flags.GetValue(RecordingFile) is null && !flags.GetValue(Append);
        if (seeds.Length > 0 && replacesCommitted)
            throw new InputException("--peer with --seeds needs --output or --append, so that the committed recording is not replaced");
        CommandInputs.RequirePeer(peer.FullName);
        CommandInputs.RequireOutputFile(PathOf(flags));
        return RecordAsync(flags, seeds.Length > 0 ? seeds : Enumerable.Range(1, CommittedStories));
    }

    private static async Task<int> RecordAsync(ParseResult flags, IEnumerable<int> seeds)
    {
        var recording = flags.GetValue(Append) ? TwinFiles.Read<List<RecordedStory>>(PathOf(flags)) : [];
        var runs = Enumerable.Repeat(seeds.Select(StoryWriter.Write), flags.GetValue(Runs)).SelectMany(stories => stories);
        foreach (var batch in runs.Chunk(flags.GetValue(AtOnce)))
        {
            var answers = await OriginalCluster.PlayAsync(flags.GetValue(Peer)!.FullName, batch);
            foreach (var (story, run) in batch.Zip(answers))
            {
                recording.RemoveAll(known => known.Seed == story.Seed && known.Digest != story.Digest);
                if (recording.Find(known => known.Seed == story.Seed) is { } recorded) recorded.Runs.Add(run);
                else recording.Add(new RecordedStory(story.Seed, story.Digest, [run]));
            }

            Console.WriteLine($"Recorded {batch.Length} runs. The original was at rest after {answers.Sum(run => run.Count)}"
                + $" of their {batch.Sum(story => story.Steps.Count)} steps.");
        }

        TwinFiles.Write(PathOf(flags), recording.OrderBy(story => story.Seed));
        using var replay = Process.Start(Replay("--recording", Path.Combine(TwinFiles.Folder, PathOf(flags))))!;
        await replay.WaitForExitAsync();
        return replay.ExitCode;
    }

    private static async Task<int> ReplayAsync(ParseResult flags, int[] seeds)
    {
        ReplayedCluster.LimitThreadPool();
        var oneStory = flags.GetValue(OneStory);
        if (oneStory is { } seed) seeds = [seed];
        var results = new List<(Story Story, Comparison Comparison)>();
        foreach (var recorded in TwinFiles.Read<RecordedStory[]>(PathOf(flags)).Where(r => seeds.Length == 0 || seeds.Contains(r.Seed)))
        {
            var story = StoryWriter.Write(recorded.Seed);
            if (story.Digest != recorded.Digest) throw new InputException($"story {story.Seed} has changed; record it again");
            var answers = await ReplayedCluster.PlayAsync(story, flags.GetValue(Writes) ? Console.WriteLine : null);
            var comparison = Comparison.Of(recorded, answers);
            if (oneStory is not null) Report.PrintStory(story, answers, comparison);
            results.Add((story, comparison));
        }

        if (results.Count == 0) throw new InputException("the recording has none of these stories");
        Report.PrintSummary(results);
        return results.TrueForAll(result => result.Comparison.Differences.All(difference => difference.IsListed)) ? 0 : 1;
    }
}
