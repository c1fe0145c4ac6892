using MiniKube.ControlPlane.ControllerManager.Controllers.Jobs;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Batch;
using MiniKube.Machinery.Api.Types.Core;
using static MiniKube.ControllerManager.Tests.Scenario;

namespace MiniKube.ControllerManager.Tests.Controllers.Jobs;

/// <summary>Rare cases in which the API server would refuse the obvious status, so that the Job could never finish.</summary>
public sealed class JobStatusTests
{
    private static readonly JobSpec Indexed = new() { CompletionMode = "Indexed", Completions = 9, BackoffLimitPerIndex = 0 };

    [Fact]
    public void AJobThatFinishesWhileItIsSuspendedHasAStartTime()
    {
        var status = Next(new JobSpec { Completions = 1, Suspend = true }, new JobStatus { Succeeded = 1 });
        Assert.Equal((Now, Now), (status.StartTime!.Value.Value, status.CompletionTime!.Value.Value));
    }

    [Fact]
    public void ASuspendedJobWithoutCompletionsCompletesWithoutAStart()
    {
        var status = Next(new JobSpec { Completions = 0, Suspend = true }, new JobStatus());
        Assert.Equal(["SuccessCriteriaMet", "Complete"], status.Conditions!.Select(c => c.Type));
        Assert.Null(status.StartTime);
    }

    [Fact]
    public void AJobDoesNotCompleteBeforeItStarted()
    {
        var status = Next(new JobSpec { Completions = 1 }, new JobStatus { Succeeded = 1, StartTime = Now.AddMinutes(1) });
        Assert.Equal(status.StartTime, status.CompletionTime);
    }

    [Fact]
    public void AnIndexThatSucceededHasNotFailed() =>
        Assert.Equal("1,5,8", Next(Indexed, new JobStatus { CompletedIndexes = "0,2-4,6,7", FailedIndexes = "0-5,8" }).FailedIndexes);

    [Fact]
    public void AnIndexThatWasScaledAwayHasNotFailed()
    {
        var index = new Dictionary<string, string> { ["batch.kubernetes.io/job-completion-index"] = "9" };
        var metadata = new ObjectMeta { Name = "p", Uid = "p", Annotations = index, Finalizers = [JobPods.TrackingFinalizer] };
        var pod = new Pod { Metadata = metadata, Status = new() { Phase = "Failed" } };
        Assert.Equal("", Next(Indexed, new JobStatus(), pod).FailedIndexes);
    }

    private static JobStatus Next(JobSpec spec, JobStatus status, params Pod[] pods)
    {
        var job = new Job { Metadata = new ObjectMeta { Name = "job", Uid = "job" }, Spec = spec with { Template = Template("v1") } };
        return JobPlan.For(job with { Status = status }, pods, new PodEndTimes(), settled: true, Now).Status;
    }
}
