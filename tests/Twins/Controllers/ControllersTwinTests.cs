using System.Diagnostics;
using MiniKube.Twins.Tests.Common;
using MiniKube.Twins.Tests.Controllers.Playing;
using MiniKube.Twins.Tests.Controllers.Stories;

namespace MiniKube.Twins.Tests.Controllers;

public sealed class ControllersTwinTests
{
    private const string Pending = "state of pod: a-0 v1 Pending", Running = "state of pod: a-0 v1 Running";
    private const string Failed = "state of pod: a-0 v1 Failed";

    [Fact]
    public async Task Every_story_has_the_answers_of_the_original_or_a_listed_difference()
    {
        var start = CompareControllersCommand.Replay();
        start.RedirectStandardOutput = start.RedirectStandardError = true;
        using var replay = Process.Start(start)!;
        var output = await Task.WhenAll(replay.StandardOutput.ReadToEndAsync(), replay.StandardError.ReadToEndAsync());
        await replay.WaitForExitAsync();
        Assert.True(replay.ExitCode == 0, $"{string.Concat(output)}\nTo see a story: ./mk compare controllers --story SEED");
    }

    [Fact]
    public void The_recording_has_at_least_300_stories_from_beginning_to_end()
    {
        var recording = TwinFiles.Read<RecordedStory[]>(CompareControllersCommand.CommittedRecording);
        var complete = recording.Count(story => story.Runs.Exists(run => run.Count == StoryWriter.Write(story.Seed).Steps.Count));
        Assert.InRange(complete, 300, int.MaxValue);
    }

    [Fact]
    public void A_fact_on_which_the_runs_of_the_original_disagree_is_not_required()
    {
        var comparison = Compare([Pending, "jobs a: status.failed = 1"], [Pending, "events a: Job Raced = x", "jobs a: status.active = 1"],
            [Pending, "jobs a: status.active = 1"]);
        Assert.Equal(["ours      jobs a: status.failed = 1", "original  jobs a: status.active = 1"],
            comparison.Differences.Select(difference => difference.ToString()));
    }

    [Fact]
    public void Only_runs_with_the_same_pods_as_ours_count() => Assert.Equal("jobs: status.ready",
        Assert.Single(Compare([Running], [Pending], [Running, "jobs a: status.ready = 1"]).Differences).Cause);

    [Fact]
    public void Other_pods_than_in_every_run_are_a_difference() =>
        Assert.Equal(2, Compare([Failed], [Pending], [Pending]).Differences.Count);

    [Fact]
    public void A_step_with_several_outcomes_in_the_original_is_not_compared_if_ours_is_another() =>
        Assert.Equal(0, Compare([Failed], [Pending], [Running]).Steps);

    /// <summary>Compares runs of a single step.</summary>
    private static Comparison Compare(string[] ours, params string[][] runs) => Comparison.Of(
        new RecordedStory(1, "", [.. runs.Select(facts => new List<Answer> { new([], facts, []) })]), [new Answer([], ours, [])]);
}
