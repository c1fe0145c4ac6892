using MiniKube.ControlPlane.ControllerManager.Controllers.Jobs;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Batch;
using MiniKube.Machinery.Api.Types.Core;
using static MiniKube.ControllerManager.Tests.Scenario;

namespace MiniKube.ControllerManager.Tests.Controllers.Jobs;

/// <summary>Pods that are deleted, by the Job or by others: which are chosen, how they count, and when they are replaced.</summary>
public sealed class JobTerminationTests
{
    private static readonly JobSpec Indexed = new() { CompletionMode = "Indexed", Completions = 3, Parallelism = 1 };

    [Fact]
    public void A_pod_that_is_stopped_at_the_deadline_has_failed_however_it_ends()
    {
        var world = new JobWorld(Indexed with { ActiveDeadlineSeconds = 5, PodFailurePolicy = On42("Ignore") });
        world.Step();
        world.Clock = Now.AddSeconds(5);
        world.Settle();

        world.Pods[0] = world.Pods[0] with { Status = new() { Phase = "Succeeded" } };
        world.Settle();

        Assert.Equal((null, null, 1), (world.Job.Status!.CompletedIndexes, world.Job.Status.Succeeded, world.Job.Status.Failed));
        Assert.Equal("DeadlineExceeded", world.Verdict("Failed").Reason);
    }

    [Fact]
    public void A_policy_waits_for_the_exit_code_after_a_forced_deletion()
    {
        var world = new JobWorld(new JobSpec { BackoffLimit = 0, PodFailurePolicy = On42("Ignore") });
        world.Step();
        world.Pods[0] = Deleted(world.Pods[0], grace: 0);
        world.Settle();
        Assert.Equal((1, 1, null), (world.Pods.Count, world.Job.Status!.Terminating, world.Job.Status.Failed));

        world.Pods[0] = world.Pods[0] with { Status = ExitedWith42() };
        world.Clock = Now.AddSeconds(10);
        world.Settle();

        Assert.Equal((1, null), (world.Job.Status.Active, world.Job.Status.Failed));
    }

    [Fact]
    public void A_pod_that_the_Job_has_stopped_does_not_fail_it()
    {
        var world = new JobWorld(new JobSpec { PodFailurePolicy = On42("FailJob") });
        world.Step();
        world.Job = world.Job with { Spec = world.Job.Spec! with { Suspend = true } };
        world.Settle();

        world.Pods[0] = world.Pods[0] with { Status = ExitedWith42() };
        world.Settle();

        Assert.Equal("Suspended", Assert.Single(world.Job.Status!.Conditions!).Type);
    }

    [Fact]
    public void The_backoff_starts_with_the_deletion_and_outlasts_the_pod()
    {
        var world = new JobWorld(new JobSpec());
        world.Step();
        world.Clock = Now.AddMinutes(1);
        world.Pods[0] = Deleted(world.Pods[0], grace: 30, Now.AddMinutes(1));
        world.Settle();

        world.Pods.Clear();
        world.Settle();

        Assert.Empty(world.Pods);
        Assert.Equal(Now.AddSeconds(70), world.Last.CheckAgainAt);
    }

    [Fact]
    public void An_index_keeps_its_place_during_its_backoff()
    {
        var world = new JobWorld(Indexed with { BackoffLimitPerIndex = 1 });
        world.Step();
        world.End("Failed");
        world.Settle();
        Assert.Equal((1, Now.AddSeconds(10)), (world.Pods.Count, world.Last.CheckAgainAt));
    }

    [Theory]
    [InlineData(3, 5)]
    [InlineData(null, 1)]
    public void A_pod_ends_with_its_last_sidecar_or_else_with_its_readiness(int? sidecarEnd, int expected)
    {
        var pod = WholePod("p") with
        {
            Spec = new() { InitContainers = [new() { Name = "sidecar", RestartPolicy = "Always" }] },
            Status = new()
            {
                Conditions = [new() { Type = "Ready", Status = "False", LastTransitionTime = Now.AddSeconds(1) }],
                ContainerStatuses = [Ended("main", 2)],
                InitContainerStatuses = [Ended("sidecar", 2 + sidecarEnd)],
            },
        };
        Assert.Equal(Now.AddSeconds(expected), PodEndTimes.Reported(pod));

        static ContainerStatus Ended(string name, int? seconds) =>
            new() { Name = name, State = seconds is { } s ? new() { Terminated = new() { FinishedAt = Now.AddSeconds(s) } } : null };
    }

    [Fact]
    public void A_Job_that_is_being_deleted_releases_its_running_pods_without_counting_them()
    {
        var world = new JobWorld(new JobSpec());
        world.Step();
        world.Job = world.Job with { Metadata = world.Job.Metadata! with { DeletionTimestamp = Now } };
        world.Settle();
        Assert.Empty(world.Pods[0].Metadata!.Finalizers!);
        Assert.Null(world.Job.Status!.Failed);
    }

    [Fact]
    public void Suspending_a_work_queue_with_a_success_completes_it()
    {
        var world = new JobWorld(new JobSpec { Parallelism = 2 });
        world.Step();
        world.Pods[0] = world.Pods[0] with { Status = new() { Phase = "Succeeded" } };
        world.Job = world.Job with { Spec = world.Job.Spec! with { Suspend = true } };
        world.Settle();
        Assert.Equal("SuccessCriteriaMet", Assert.Single(world.Job.Status!.Conditions!).Type);
    }

    [Fact]
    public void The_youngest_pod_is_stopped_whatever_its_deletion_cost()
    {
        var world = new JobWorld(new JobSpec { Parallelism = 2 });
        world.Step();
        var cost = new Dictionary<string, string> { ["controller.kubernetes.io/pod-deletion-cost"] = "100" };
        var younger = world.Pods[1].Metadata! with { Annotations = cost, CreationTimestamp = Now.AddSeconds(1) };
        world.Pods[1] = world.Pods[1] with { Metadata = younger };
        world.Job = world.Job with { Spec = world.Job.Spec! with { Parallelism = 1 } };
        world.Step();
        Assert.Equal("p2", Assert.Single(world.Last.Delete).Name);
    }

    [Fact]
    public void Of_equal_pods_the_lowest_indexes_are_stopped()
    {
        var world = new JobWorld(Indexed with { Parallelism = 3 });
        world.Step();
        world.Job = world.Job with { Spec = world.Job.Spec! with { Parallelism = 1 } };
        world.Step();
        Assert.Equal([0, 1], world.Last.Delete.Select(JobPods.IndexOf));
    }

    [Fact]
    public void Successes_beyond_the_size_of_the_status_are_not_replaced()
    {
        var world = new JobWorld(new JobSpec { Completions = 600, Parallelism = 600 });
        world.Settle();
        world.End("Succeeded");
        world.Settle();
        Assert.Equal((600, 600), (world.Pods.Count, world.Job.Status!.Succeeded));
    }

    [Fact]
    public void A_pod_has_only_the_labels_of_its_template_and_a_long_name_keeps_its_index()
    {
        var job = new JobWorld(Indexed).Job;
        Assert.Equal(["app"], JobPods.Create(job, null).Labels.Keys);
        job = job with { Metadata = job.Metadata! with { Name = new string('a', 60) } };
        Assert.Equal(new string('a', 54) + "-12-", JobPods.Create(job, 12).Metadata!.GenerateName);
    }

    private static PodFailurePolicy On42(string action) =>
        new() { Rules = [new() { Action = action, OnExitCodes = new() { Operator = "In", Values = [42] } }] };

    private static PodStatus ExitedWith42() => new()
    {
        Phase = "Failed",
        ContainerStatuses = [new() { Name = "c", State = new() { Terminated = new() { ExitCode = 42, FinishedAt = Now } } }],
    };

    private static Pod Deleted(Pod pod, int grace, DateTimeOffset? at = null) => pod with
    {
        Metadata = pod.Metadata! with { DeletionTimestamp = (at ?? Now).AddSeconds(grace), DeletionGracePeriodSeconds = grace },
    };
}
