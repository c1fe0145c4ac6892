using MiniKube.ControlPlane.ControllerManager.Controllers.Jobs;
using MiniKube.Machinery.Api.Types.Batch;
using static MiniKube.ControllerManager.Tests.Scenario;

namespace MiniKube.ControllerManager.Tests.Controllers.Jobs;

public sealed class JobStepTests
{
    [Fact]
    public void AWorkQueueStartsNoMorePodsAfterASuccess()
    {
        var world = new JobWorld(new JobSpec { Parallelism = 3 });
        world.Step();
        world.Pods[0] = world.Pods[0] with { Status = new() { Phase = "Succeeded" } };
        world.Settle();
        Assert.Equal((3, 2, 1), (world.Pods.Count, world.Job.Status!.Active, world.Job.Status.Succeeded));
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, true)]
    public void NoPodIsCreatedWhileThePodsAreOutdatedOrTheJobIsBeingDeleted(bool settled, bool deleted)
    {
        var job = new JobWorld(new JobSpec()).Job;
        if (deleted) job = job with { Metadata = job.Metadata! with { DeletionTimestamp = Now } };
        Assert.Empty(JobPlan.For(job, [], new PodEndTimes(), settled, Now).Create);
    }

    [Fact]
    public void AnIndexKeepsOnlyOneOfItsPods()
    {
        var world = new JobWorld(new JobSpec { CompletionMode = "Indexed", Completions = 3, Parallelism = 3 });
        world.Step();
        world.Pods[2] = world.Pods[0] with { Metadata = world.Pods[0].Metadata! with { Name = "twin", Uid = "twin" } };
        world.Step();
        Assert.Equal(0, JobPods.IndexOf(Assert.Single(world.Last.Delete)));
    }

    [Fact]
    public void ALimitForEachIndexDoesNotRaiseTheParallelism()
    {
        var world = new JobWorld(new JobSpec { CompletionMode = "Indexed", Completions = 5, Parallelism = 2, BackoffLimitPerIndex = 1 });
        world.Step();
        Assert.Equal(2, world.Pods.Count);
    }

    [Fact]
    public void TheBackoffDoublesUpToTenMinutesAndASuccessResetsIt()
    {
        var world = new JobWorld(new JobSpec { Completions = 2, Parallelism = 1, BackoffLimit = 20 });
        world.Step();
        Assert.Equal([10, 20, 40, 80, 160, 320, 600, 600], Enumerable.Range(0, 8).Select(_ => Fail()).ToList());
        world.End("Succeeded");
        world.Settle();
        world.Clock = world.Clock.AddSeconds(1);
        Assert.Equal(10, Fail());

        int Fail()
        {
            world.End("Failed");
            world.Settle();
            var pause = world.Last.CheckAgainAt!.Value - world.Clock;
            world.Clock += pause;
            world.Step();
            return (int)pause.TotalSeconds;
        }
    }

    [Fact]
    public void LoweringTheParallelismStopsOnlyTheSurplus()
    {
        var world = new JobWorld(new JobSpec { Parallelism = 3 });
        world.Step();
        world.Job = world.Job with { Spec = world.Job.Spec! with { Parallelism = 1 } };
        world.Step();
        Assert.Equal(2, world.Last.Delete.Count);
    }

    [Fact]
    public void RunningAndEndedPodsAreNotTerminating()
    {
        var world = new JobWorld(new JobSpec { Parallelism = 2 });
        world.Step();
        world.Pods[0] = world.Pods[0].Deleting() with { Status = new() { Phase = "Succeeded" } };
        world.Step();
        Assert.Equal(0, world.Job.Status!.Terminating);
    }

    [Fact]
    public void ADeadlineDuringTheBackoffIsNotMissed()
    {
        var world = new JobWorld(new JobSpec { BackoffLimit = 6, ActiveDeadlineSeconds = 5 });
        world.Step();
        world.End("Failed");
        world.Settle();
        Assert.Equal(Now.AddSeconds(5), world.Last.CheckAgainAt);
    }

    [Fact]
    public void AJobFailsOnlyWhenItsPodsHaveTerminated()
    {
        var world = new JobWorld(new JobSpec { Parallelism = 2, ActiveDeadlineSeconds = 5 });
        world.Step();
        world.Clock = Now.AddSeconds(5);
        world.Settle();
        Assert.Equal(["FailureTarget"], world.Job.Status!.Conditions!.Select(c => c.Type));
        Assert.Equal(2, world.Job.Status.Terminating);

        world.Clock = Now.AddSeconds(9);
        world.Pods.Clear();
        world.Settle();

        Assert.Equal([Now.AddSeconds(5), Now.AddSeconds(9)], world.Job.Status!.Conditions!.Select(c => c.LastTransitionTime!.Value.Value));
        Assert.Equal((2, null), (world.Job.Status.Failed, world.Job.Status.CompletionTime));
        Assert.Equal(("Warning", "DeadlineExceeded"), world.Events.Select(e => (e.Item1, e.Item2)).Single());
    }

    [Fact]
    public void ACompleteJobKeepsItsStartTime()
    {
        var world = new JobWorld(new JobSpec { Completions = 1 });
        world.Step();
        world.Clock = Now.AddMinutes(1);
        world.End("Succeeded");
        world.Settle();
        Assert.Equal((Now, world.Clock), (world.Job.Status!.StartTime!.Value.Value, world.Job.Status.CompletionTime!.Value.Value));
    }
}
