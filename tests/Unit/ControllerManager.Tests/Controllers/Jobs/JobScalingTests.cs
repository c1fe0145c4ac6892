using MiniKube.ControlPlane.ControllerManager.Controllers.Jobs;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Batch;
using static MiniKube.ControllerManager.Tests.Scenario;

namespace MiniKube.ControllerManager.Tests.Controllers.Jobs;

/// <summary>Pods that a Job stops by itself, and pods that are still stopping.</summary>
public sealed class JobScalingTests
{
    private static readonly JobSpec Indexed = new() { CompletionMode = "Indexed", Completions = 4, Parallelism = 4, BackoffLimit = 0 };

    [Theory]
    [InlineData(null, 2, null)]
    [InlineData("Indexed", 2, null)]
    [InlineData("Indexed", 4, true)]
    public void Lowering_the_parallelism_or_suspending_is_no_failure(string? mode, int parallelism, bool? suspend)
    {
        var world = new JobWorld(Indexed with { CompletionMode = mode, BackoffLimitPerIndex = mode is null ? null : 0 });
        world.Step();

        world.Job = world.Job with { Spec = world.Job.Spec! with { Parallelism = parallelism, Suspend = suspend } };
        world.Settle();

        Assert.Equal((suspend is null ? 2 : null, null), (world.Job.Status!.Active, world.Job.Status.Failed));
        Assert.Empty(world.Job.Status.FailedIndexes ?? "");
    }

    [Fact]
    public void Shrinking_stops_the_indexes_that_are_out_of_range()
    {
        var world = new JobWorld(Indexed);
        world.Step();

        world.Job = world.Job with { Spec = world.Job.Spec! with { Parallelism = 2, Completions = 2 } };
        world.Settle();

        Assert.Equal([0, 1], world.Pods.Where(p => !p.IsBeingDeleted).Select(JobPods.IndexOf));
    }

    [Fact]
    public void An_index_that_waits_for_the_end_of_its_pod_gets_no_second_one()
    {
        var world = new JobWorld(Indexed with { Parallelism = 2, PodReplacementPolicy = "Failed" });
        world.Step();

        world.Pods[0] = world.Pods[0].Deleting();
        world.End("Succeeded", index: 1);
        world.Settle();

        Assert.Equal([0, 1, 2], world.Pods.Select(JobPods.IndexOf));
    }

    [Fact]
    public void Pods_that_are_stopped_after_a_success_have_not_failed()
    {
        var world = new JobWorld(Indexed with { SuccessPolicy = new() { Rules = [new() { SucceededCount = 1 }] } });
        world.Step();

        world.End("Succeeded", index: 0);
        world.Settle();

        Assert.Equal(("SuccessPolicy", null), (world.Verdict("SuccessCriteriaMet").Reason, world.Job.Status!.Failed));
    }

    [Fact]
    public void Failures_that_wait_for_a_retry_count_toward_the_limit_of_the_Job()
    {
        var world = new JobWorld(Indexed with { BackoffLimitPerIndex = 1, BackoffLimit = 1 });
        world.Step();

        world.End("Failed", index: 0);
        world.End("Failed", index: 1);
        world.Settle();

        Assert.Equal(("BackoffLimitExceeded", ""), (world.Verdict("FailureTarget").Reason, world.Job.Status!.FailedIndexes));
    }
}
