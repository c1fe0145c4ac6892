using MiniKube.ControlPlane.ControllerManager.Controllers.Jobs;
using MiniKube.Machinery.Api.Types.Batch;

namespace MiniKube.ControllerManager.Tests.Controllers.Jobs;

/// <summary>The back-off, the limits and the policy for failed pods.</summary>
public sealed class JobFailureTests
{
    [Theory]
    [InlineData(null, 5)]
    [InlineData(1, 5)]
    [InlineData(null, null)]
    [InlineData(1, null)]
    public void AFalseEndTimeDoesNotExtendTheBackoff(int? limitPerIndex, int? secondsLater)
    {
        var world = new JobWorld(new JobSpec { CompletionMode = "Indexed", Completions = 1, BackoffLimitPerIndex = limitPerIndex });
        world.Step();
        var now = world.Clock;
        world.Clock = secondsLater is { } seconds ? now.AddSeconds(seconds) : DateTimeOffset.MaxValue;
        world.End("Failed");
        world.Clock = now;
        world.Settle();
        world.Clock = now.AddSeconds(10);
        world.Settle();
        Assert.Equal((1, 1), (world.Job.Status!.Failed, world.Job.Status.Active));
    }

    [Fact]
    public void FailuresBackOffAndExceedTheLimit()
    {
        var world = new JobWorld(new JobSpec { Completions = 1, Parallelism = 1, BackoffLimit = 1 });
        world.Step();
        world.End("Failed");
        world.Settle();
        Assert.Single(world.Pods);
        Assert.Equal(world.Clock.AddSeconds(10), world.Last.CheckAgainAt);
        world.Clock = world.Clock.AddSeconds(10);
        world.Step();
        Assert.Equal(2, world.Pods.Count);
        world.End("Failed");
        world.Settle();
        var failed = world.Job.Status!.Conditions!.Single(c => c.Type == "Failed");
        Assert.Equal(("BackoffLimitExceeded", "Job has reached the specified backoff limit"), (failed.Reason, failed.Message));
        Assert.Equal(2, world.Job.Status.Failed);
    }

    [Fact]
    public void AnIndexIsTriedAgainByItselfUntilItsOwnLimit()
    {
        var world = new JobWorld(new JobSpec { Completions = 3, Parallelism = 3, CompletionMode = "Indexed", BackoffLimitPerIndex = 1 });
        world.Step();
        world.End("Failed", index: 0);
        world.End("Succeeded", index: 1);
        world.Settle();
        Assert.Equal(3, world.Pods.Count);
        Assert.Equal(world.Clock.AddSeconds(10), world.Last.CheckAgainAt);
        Assert.Contains(JobPods.TrackingFinalizer, world.Pods[0].Metadata!.Finalizers!);
        world.Clock = world.Clock.AddSeconds(10);
        world.Settle();
        Assert.Equal(4, world.Pods.Count);
        Assert.Equal("1", world.Pods[3].Metadata!.Annotations!["batch.kubernetes.io/job-index-failure-count"]);
        world.End("Failed", index: 0);
        world.Settle();
        Assert.DoesNotContain(world.Job.Status!.Conditions ?? [], c => c.Type == "FailureTarget");
        world.End("Succeeded", index: 2);
        world.Settle();
        Assert.Equal(("0", "1,2", 2, 2),
            (world.Job.Status.FailedIndexes, world.Job.Status.CompletedIndexes, world.Job.Status.Failed, world.Job.Status.Succeeded));
        Assert.Equal(("FailedIndexes", "Job has failed indexes"), world.Verdict("Failed"));
        Assert.All(world.Pods, p => Assert.Empty(p.Metadata!.Finalizers!));
    }

    [Fact]
    public void TooManyFailedIndexesEndTheJob()
    {
        var world = new JobWorld(
            new JobSpec { Completions = 4, Parallelism = 4, CompletionMode = "Indexed", BackoffLimitPerIndex = 0, MaxFailedIndexes = 1 });
        world.Step();
        world.End("Failed", index: 0);
        world.Settle();
        Assert.Empty(world.Last.Delete);
        world.End("Failed", index: 2);
        world.Step();
        Assert.Equal(2, world.Last.Delete.Count);
        Assert.Equal("MaxFailedIndexesExceeded", world.Verdict("FailureTarget").Reason);
    }

    [Theory]
    [InlineData("FailJob", 42, "PodFailurePolicy",
        "Container main for pod default/p1 failed with exit code 42 matching FailJob rule at index 0", 1)]
    [InlineData("FailJob", 1, null, null, 1)]
    [InlineData("Ignore", 42, null, null, null)]
    [InlineData("FailIndex", 42, "FailedIndexes", "Job has failed indexes", 1)]
    public void TheFailurePolicyJudgesAFailedPod(string action, int exitCode, string? reason, string? message, int? failed)
    {
        var rule = new PodFailurePolicyRule
        {
            Action = action,
            OnExitCodes = new PodFailurePolicyOnExitCodesRequirement { ContainerName = "main", Operator = "In", Values = [42, 43] },
        };
        var world = new JobWorld(
            new JobSpec
            {
                Completions = 1,
                Parallelism = 1,
                CompletionMode = "Indexed",
                BackoffLimitPerIndex = 5,
                PodFailurePolicy = new PodFailurePolicy { Rules = [rule] },
            });
        world.Step();
        world.End("Failed", exitCode: exitCode);
        world.Step();
        world.Clock = world.Clock.AddSeconds(10);
        world.Settle();
        Assert.Equal(failed, world.Job.Status!.Failed);
        Assert.Equal(reason is null ? 2 : 1, world.Pods.Count);
        if (reason is not null) Assert.Equal((reason, message), world.Verdict("Failed"));
    }

    [Fact]
    public void ADisruptionThatIsIgnoredDoesNotCountAgainstTheLimit()
    {
        var rule = new PodFailurePolicyRule
        {
            Action = "Ignore",
            OnPodConditions = [new PodFailurePolicyOnPodConditionsPattern { Type = "DisruptionTarget", Status = "True" }],
        };
        var world = new JobWorld(
            new JobSpec { Completions = 1, Parallelism = 1, BackoffLimit = 0, PodFailurePolicy = new PodFailurePolicy { Rules = [rule] } });
        world.Step();
        world.End("Failed", condition: "DisruptionTarget");
        world.Clock = world.Clock.AddSeconds(10);
        world.Settle();
        Assert.Equal(2, world.Pods.Count);
        world.End("Succeeded");
        world.Settle();
        Assert.Equal((null, 1), (world.Job.Status!.Failed, world.Job.Status.Succeeded));
    }

    [Theory]
    [InlineData(true, 10)]
    [InlineData(false, 20)]
    public void AnIgnoredFailureLengthensTheNextBackoffUnlessThePodIsReplacedAtOnce(bool isReplacedAtOnce, int seconds)
    {
        var rule = new PodFailurePolicyRule { Action = "Ignore", OnPodConditions = [new() { Type = "DisruptionTarget", Status = "True" }] };
        var world = new JobWorld(new JobSpec { Completions = 1, Parallelism = 1, PodFailurePolicy = new() { Rules = [rule] } });
        world.Settle();
        world.End("Failed", condition: "DisruptionTarget");
        if (!isReplacedAtOnce) world.Settle();
        world.Clock = world.Clock.AddSeconds(10);
        world.Settle();

        world.End("Failed");
        world.Settle();

        Assert.Equal(world.Clock.AddSeconds(seconds), world.Last.CheckAgainAt);
    }
}
