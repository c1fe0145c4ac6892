using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Parsing;
using System.Diagnostics;
using System.Globalization;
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

    private static readonly Option<int[]> Seeds = new("--seeds")
    {
        Description = "Only these stories, such as 1-50,77.",
        Arity = ArgumentArity.ExactlyOne,
        CustomParser = ParseSeeds,
    };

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
        command.Validators.Add(result =>
        {
            var recordsSome = result.GetResult(Peer) is not null && result.GetResult(Seeds) is not null;
            if (recordsSome && result.GetResult(RecordingFile) is null && !result.GetValue(Append))
                result.AddError("--peer with --seeds needs --output or --append, so that the recording of the tests is not replaced.");
        });
        command.SetAction((flags, _) => flags.GetValue(Peer) is null ? ReplayAsync(flags) : RecordAsync(flags));
        return command.Parse(args).InvokeAsync(new InvocationConfiguration { ProcessTerminationTimeout = null });
    }

    /// <summary>A replay needs a process of its own, because it limits the thread pool.</summary>
    public static ProcessStartInfo Replay(params string[] flags) =>
        new(Path.ChangeExtension(typeof(CompareControllersCommand).Assembly.Location, null), ["controllers", .. flags]);

    private static string PathOf(ParseResult flags) => flags.GetValue(RecordingFile)?.FullName ?? CommittedRecording;

    private static int[] ParseSeeds(ArgumentResult argument)
    {
        var seeds = new List<int>();
        foreach (var range in argument.Tokens[0].Value.Split(','))
        {
            var ends = range.Split('-', 2);
            if (int.TryParse(ends[0], CultureInfo.InvariantCulture, out var first)
                && int.TryParse(ends[^1], CultureInfo.InvariantCulture, out var last) && first <= last)
                seeds.AddRange(Enumerable.Range(first, last - first + 1));
            else
                argument.AddError($"\"{range}\" is not a seed or a range of seeds.");
        }

        return [.. seeds.Distinct()];
    }

    private static async Task<int> RecordAsync(ParseResult flags)
    {
        var recording = flags.GetValue(Append) ? TwinFiles.Read<List<RecordedStory>>(PathOf(flags)) : [];
        var seeds = flags.GetValue(Seeds) is { Length: > 0 } chosen ? chosen : Enumerable.Range(1, CommittedStories);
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

            TwinFiles.Write(PathOf(flags), recording.OrderBy(story => story.Seed));
            Console.WriteLine($"Recorded {batch.Length} runs. The original was at rest after {answers.Sum(run => run.Count)}"
                + $" of their {batch.Sum(story => story.Steps.Count)} steps.");
        }

        using var replay = Process.Start(Replay("--recording", Path.Combine(TwinFiles.Folder, PathOf(flags))))!;
        await replay.WaitForExitAsync();
        return replay.ExitCode;
    }

    private static async Task<int> ReplayAsync(ParseResult flags)
    {
        ReplayedCluster.LimitThreadPool();
        var oneStory = flags.GetValue(OneStory);
        var seeds = oneStory is { } seed ? [seed] : flags.GetValue(Seeds) ?? [];
        var results = new List<(Story Story, Comparison Comparison)>();
        foreach (var recorded in TwinFiles.Read<RecordedStory[]>(PathOf(flags)).Where(r => seeds.Length == 0 || seeds.Contains(r.Seed)))
        {
            var story = StoryWriter.Write(recorded.Seed);
            if (story.Digest != recorded.Digest) return Fail($"Story {story.Seed} has changed since it was recorded. Record it again.");
            var answers = await ReplayedCluster.PlayAsync(story, flags.GetValue(Writes) ? Console.WriteLine : null);
            var comparison = Comparison.Of(recorded, answers);
            if (oneStory is not null) Report.PrintStory(story, answers, comparison);
            results.Add((story, comparison));
        }

        if (results.Count == 0) return Fail("The recording has none of these stories.");
        Report.PrintSummary(results);
        return results.TrueForAll(result => result.Comparison.Differences.All(difference => difference.IsListed)) ? 0 : 1;
    }

    private static int Fail(string message)
    {
        Console.Error.WriteLine(message);
        return 2;
    }
}
