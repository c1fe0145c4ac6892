using MiniKube.ControlPlane.ControllerManager.Controllers.Jobs;
using MiniKube.ControlPlane.ControllerManager.Controllers.TtlAfterFinished;
using MiniKube.ControlPlane.ControllerManager.Protections;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Batch;
using static MiniKube.ControllerManager.Tests.Scenario;

namespace MiniKube.ControllerManager.Tests.Controllers.Jobs;

public sealed class JobPlanTests
{
    [Fact]
    public void RunsAtMostParallelismUntilAllCompletionsAreCountedThenCompletes()
    {
        var world = new JobWorld(new JobSpec { Completions = 3, Parallelism = 2, BackoffLimit = 6 });
        world.Step();
        Assert.Equal(2, world.Pods.Count);
        world.End("Succeeded");
        world.Settle();
        Assert.Equal(3, world.Pods.Count);
        world.End("Succeeded");
        world.Settle();
        Assert.Equal((3, null, null), (world.Job.Status!.Succeeded, world.Job.Status.Active, world.Job.Status.Failed));
        Assert.Equal(["SuccessCriteriaMet", "Complete"], world.Job.Status.Conditions!.Select(c => c.Type));
        Assert.Equal("Reached expected number of succeeded pods", world.Job.Status.Conditions![1].Message);
        Assert.Equal(("Normal", "Completed", "Job completed"), Assert.Single(world.Events));
        Assert.Equal(world.Clock, world.Job.Status.CompletionTime!.Value.Value);
        Assert.All(world.Pods, p => Assert.Empty(p.Metadata!.Finalizers!));
    }

    [Fact]
    public void HugeJobsStartInSteps()
    {
        var job = new Job
        {
            Metadata = new ObjectMeta { Namespace = "default", Name = "job", Uid = "job" },
            Spec = new JobSpec { Parallelism = int.MaxValue, Template = Template("v1") },
        };
        Assert.Equal(500, JobPlan.For(job, [], new PodEndTimes(), settled: true, Now).Create.Count);
    }

    [Theory]
    [InlineData(null)]
    [InlineData(1)]
    public void APlanDoesNotCopyALargeTemplateForEachIndex(int? limitPerIndex)
    {
        var annotations = Enumerable.Range(0, 2000).ToDictionary(i => $"a{i}", _ => "");
        var template = Template("v1") with { Metadata = new ObjectMeta { Annotations = annotations } };
        var spec = new JobSpec { CompletionMode = "Indexed", Completions = 500, Parallelism = 500, BackoffLimitPerIndex = limitPerIndex };
        var job = new Job { Metadata = new ObjectMeta { Name = "job", Uid = "job" }, Spec = spec with { Template = template } };

        var before = GC.GetAllocatedBytesForCurrentThread();
        var plan = JobPlan.For(job, [], new PodEndTimes(), settled: true, Now);

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 1 << 20);
        Assert.Equal(499, JobPods.IndexOf(plan.Create[^1]));
    }

    [Fact]
    public void TwoBillionIndexesNeedNoMemory()
    {
        var world = new JobWorld(new JobSpec
        {
            CompletionMode = "Indexed",
            Completions = int.MaxValue,
            Parallelism = 2,
            BackoffLimitPerIndex = 1,
            SuccessPolicy = new SuccessPolicy { Rules = [new() { SucceededIndexes = "0-2147483646", SucceededCount = 2 }] },
        });
        world.Step();
        world.End("Succeeded");
        world.Settle();
        Assert.Equal(("0,1", "SuccessPolicy"), (world.Job.Status!.CompletedIndexes, world.Job.Status.Conditions![0].Reason));
    }

    [Fact]
    public void EveryPodIsCountedOnceEvenIfItVanishesBetweenTheSteps()
    {
        var world = new JobWorld(new JobSpec { Completions = 2, Parallelism = 2, BackoffLimit = 6 });
        world.Step();
        world.End("Succeeded");
        world.Step(release: false);
        Assert.Equal(2, world.Job.Status!.UncountedTerminatedPods!.Succeeded!.Count);
        world.Step(release: false);
        Assert.Null(world.Job.Status.Succeeded);
        world.Pods.Clear();
        world.Settle();
        Assert.Equal(2, world.Job.Status.Succeeded);
        Assert.Contains(world.Job.Status.Conditions!, c => c.Type == "Complete");
    }

    [Fact]
    public void DeadlineStopsTheRunningPods()
    {
        var world = new JobWorld(new JobSpec { Completions = 1, Parallelism = 1, ActiveDeadlineSeconds = 30 });
        world.Step();
        Assert.Equal(world.Clock.AddSeconds(30), world.Last.CheckAgainAt);
        world.Clock = world.Clock.AddSeconds(30);
        world.Step();
        Assert.Single(world.Last.Delete);
        Assert.Contains(world.Job.Status!.Conditions!, c => c is { Type: "FailureTarget", Reason: "DeadlineExceeded" });
        Assert.DoesNotContain(world.Job.Status.Conditions!, c => c.Type == "Failed");
    }

    [Fact]
    public void OnlyTheProtectionStopsANodeFromChangingTheIndexOfItsPod()
    {
        var world = new JobWorld(new JobSpec { Completions = 4, Parallelism = 1, CompletionMode = "Indexed" });
        world.Step();
        var forged = world.Pods[0].Metadata! with { Annotations = new Dictionary<string, string> { [JobPods.IndexKey] = "2" } };
        Assert.Equal(2, JobPods.IndexOf(world.Pods[0] with { Metadata = forged }));
        Assert.Equal(0, JobPods.IndexOf(JobIndexLabels.Trust(world.Pods[0] with { Metadata = forged })));
    }

    [Fact]
    public void IndexedJobRunsEachIndexOnce()
    {
        var world = new JobWorld(new JobSpec { Completions = 4, Parallelism = 2, CompletionMode = "Indexed" });
        world.Step();
        Assert.Equal(["0", "1"], world.Pods.Select(p => p.Metadata!.Annotations![JobPods.IndexKey]));
        Assert.Contains(world.Pods[0].Spec!.Containers[0].Env!, e => e.Name == "JOB_COMPLETION_INDEX");
        Assert.Equal("job-0", world.Pods[0].Spec!.Hostname);
        world.End("Succeeded");
        world.Settle();
        Assert.Equal("0,1", world.Job.Status!.CompletedIndexes);
        world.End("Succeeded");
        world.Settle();
        Assert.Equal(("0-3", 4), (world.Job.Status!.CompletedIndexes, world.Job.Status.Succeeded));
        Assert.Contains(world.Job.Status.Conditions!, c => c.Type == "Complete");
    }

    [Theory]
    [InlineData(null, 1, 1)]
    [InlineData("0,2", null, 2)]
    [InlineData("0,2", 1, 1)]
    public void TheSuccessPolicyEndsTheJobBeforeAllIndexesAreDone(string? indexes, int? count, int needed)
    {
        var policy =
            new SuccessPolicy
            {
                Rules = [new SuccessPolicyRule { SucceededIndexes = "3" },
                new SuccessPolicyRule { SucceededIndexes = indexes, SucceededCount = count }]
            };
        var world = new JobWorld(new JobSpec { Completions = 4, Parallelism = 4, CompletionMode = "Indexed", SuccessPolicy = policy });
        world.Step();
        foreach (var index in new[] { 0, 2 }.Take(needed))
        {
            Assert.DoesNotContain(world.Job.Status!.Conditions ?? [], c => c.Type == "SuccessCriteriaMet");
            world.End("Succeeded", index: index);
            world.Step();
        }

        Assert.Equal(("SuccessPolicy", "Matched rules at index 1"), world.Verdict("SuccessCriteriaMet"));
        Assert.Equal(4 - needed, world.Last.Delete.Count);
    }

    [Fact]
    public void SuspendStopsPodsAndResumeStartsTheClockAgain()
    {
        var world = new JobWorld(new JobSpec { Completions = 1, Parallelism = 1 });
        world.Step();
        world.Job = world.Job with { Spec = world.Job.Spec! with { Suspend = true } };
        world.Step();
        Assert.Equal([Assert.Single(world.Last.Delete)], world.Last.Release); // so that its end is not counted
        Assert.Null(world.Job.Status!.StartTime);
        Assert.Contains(("Normal", "Suspended", "Job suspended"), world.Events);
        world.Pods.Clear();
        world.Job = world.Job with { Spec = world.Job.Spec! with { Suspend = false } };
        world.Clock = world.Clock.AddMinutes(1);
        world.Step();
        Assert.Equal(world.Clock, world.Job.Status!.StartTime!.Value.Value);
        Assert.Single(world.Pods);
        Assert.Null(world.Job.Status.Failed);
    }

    [Theory]
    [InlineData("0,2-4,6,7", 10, "0,2-4,6,7")]
    [InlineData("0,1,2", 10, "0-2")]
    [InlineData("7,1-4,2-5,x,9-8", 10, "1-5,7")]
    [InlineData("3-9", 5, "3,4")]
    [InlineData("", 5, "")]
    public void IndexSetsKeepKubernetesForm(string text, int limit, string expected) =>
        Assert.Equal(expected, IndexSet.Parse(text, limit).ToString());

    [Fact]
    public void FinishedJobsExpire()
    {
        var job = new Job
        {
            Spec = new JobSpec { TtlSecondsAfterFinished = 60 },
            Status = new JobStatus { Conditions = [new JobCondition { Type = "Complete", Status = "True", LastTransitionTime = Now }] },
        };
        Assert.Equal(Now.AddSeconds(60), TtlAfterFinishedController.ExpiryOf(job));
        Assert.Null(TtlAfterFinishedController.ExpiryOf(job with { Status = null }));
    }
}
