using MiniKube.ControlPlane.ControllerManager.Controllers.Jobs;
using MiniKube.Machinery.Api.Types.Batch;
using static MiniKube.ControllerManager.Tests.Scenario;

namespace MiniKube.ControllerManager.Tests.Controllers.Jobs;

/// <summary>The last steps of a Job, and what it reports about them.</summary>
public sealed class JobCompletionTests
{
    [Theory]
    [InlineData(2, 2, "Normal Completed")]
    [InlineData(null, 2, "Normal Completed")]
    [InlineData(2, 3, "Warning TooManySucceededPods, Normal Completed")]
    public void OnlyMoreSuccessesThanCompletionsCauseAWarning(int? completions, int succeeded, string events)
    {
        var world = new JobWorld(new JobSpec { Completions = completions });
        world.Job = world.Job with { Status = new() { Succeeded = succeeded } };
        world.Settle();
        Assert.Equal(events, string.Join(", ", world.Events.Select(e => $"{e.Item1} {e.Item2}")));
    }

    [Fact]
    public void AJobDoesNotWaitForAnEndedPodThatIsBeingDeleted()
    {
        var world = new JobWorld(new JobSpec { Completions = 1 });
        world.Step();
        world.End("Succeeded");
        world.Pods[0] = world.Pods[0].Deleting();
        world.Settle();
        Assert.Equal("CompletionsReached", world.Verdict("Complete").Reason);
    }

    [Fact]
    public void AJobThatIsSuspendedAsItCompletesKeepsItsStartTime()
    {
        var world = new JobWorld(new JobSpec { Completions = 1, Suspend = true }) { Clock = Now.AddMinutes(1) };
        world.Job = world.Job with { Status = new() { Succeeded = 1, StartTime = Now } };
        world.Step();
        Assert.Equal((Now, world.Clock), (world.Job.Status!.StartTime!.Value.Value, world.Job.Status.CompletionTime!.Value.Value));
    }

    [Fact]
    public void AResumedJobKeepsTheTimeAtWhichItBeganToFail()
    {
        var world = new JobWorld(new JobSpec { Suspend = true, ActiveDeadlineSeconds = 5 });
        world.Step();
        world.Job = world.Job with { Spec = world.Job.Spec! with { Suspend = false } };
        for (var seconds = 0; seconds <= 10; seconds += 5)
        {
            world.Clock = Now.AddSeconds(seconds);
            world.Step();
        }

        Assert.Equal(Now.AddSeconds(5), JobVerdict.Find(world.Job.Status, "FailureTarget")!.LastTransitionTime!.Value.Value);
    }

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 0)]
    public void AFailingJobDeletesPodsOnlyWhenItsListOfThemIsCurrent(bool settled, int deleted)
    {
        var world = new JobWorld(new JobSpec { ActiveDeadlineSeconds = 5 });
        world.Step();
        Assert.Equal(deleted, JobPlan.For(world.Job, world.Pods, new PodEndTimes(), settled, Now.AddSeconds(5)).Delete.Count);
    }
}
