using MiniKube.ControllerManager.Tests.World;
using MiniKube.ControlPlane.ControllerManager;
using MiniKube.ControlPlane.ControllerManager.Controllers.Jobs;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Batch;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Controllers.Ownership;
using static MiniKube.ControllerManager.Tests.Scenario;

namespace MiniKube.ControllerManager.Tests.Controllers.Jobs;

public sealed class JobFlowTests
{
    [Fact]
    public async Task JobRunsToCompletionAndItsPodsAreCountedOnce()
    {
        await using var world = new ControllerWorld();
        var job = new Job
        {
            Metadata = new ObjectMeta { Namespace = "default", Name = "job" },
            Spec = new JobSpec
            {
                Completions = 2,
                Parallelism = 2,
                TtlSecondsAfterFinished = 0,
                Selector = new LabelSelector { MatchLabels = App },
                Template = Template("v1"),
            },
        };
        await world.CreateAsync(job);
        await world.Api.UntilAsync(() => world.Pods.Count == 2, "two pods");
        foreach (var pod in world.All<Pod>()) await world.PatchAsync(pod, """{"status":{"phase":"Succeeded"}}""", "status");
        await world.Api.UntilAsync(
            () => world.Api.Writes.Any(
                w => w.Contains("job-controller PUT", StringComparison.Ordinal) && w.Contains("\"Complete\"", StringComparison.Ordinal)
                    && w.Contains("\"succeeded\":2", StringComparison.Ordinal)), "the job complete");
        await world.Api.UntilAsync(() => world.Api.All("jobs").Count == 0 && world.Pods.Count == 0, "the job expired with its pods");
        const string Labels = "completion_mode=\"NonIndexed\",result=\"succeeded\"";
        await world.UntilMetricAsync($"job_controller_job_pods_finished_total{{{Labels}}} 2");
        await world.UntilMetricAsync($"job_controller_jobs_finished_total{{{Labels},reason=\"CompletionsReached\"}} 1");
    }

    [Fact]
    public async Task JobRunsInANamespaceThatIsNamedLikeAKind()
    {
        await using var world = new ControllerWorld();
        await world.CreateAsync(
            new Job
            {
                Metadata = new ObjectMeta { Namespace = "pod", Name = "job" },
                Spec = new JobSpec
                {
                    Completions = 1,
                    Parallelism = 1,
                    Selector = new LabelSelector { MatchLabels = App },
                    Template = Template("v1"),
                },
            });
        await world.Api.UntilAsync(() => world.Pods.Count == 1, "a pod");
    }

    [Fact]
    public async Task A_succeeded_pod_is_not_replaced_while_the_cache_has_the_old_status()
    {
        await using var world = new ControllerWorld(paused: true);
        var job = new Job
        {
            Metadata = new() { Namespace = "default", Name = "job" },
            Spec = new() { Completions = 1, Selector = new() { MatchLabels = App }, Template = Template("v1") },
        };
        job = await world.CreateAsync(job with { Status = JobPlan.For(job, [], new PodEndTimes(), settled: true, Now).Status });
        var tracked = new ObjectMeta { Namespace = "default", Name = "done", Finalizers = [JobPods.TrackingFinalizer] };
        var pod = WholePod("done", ready: false, phase: "Succeeded");
        await world.CreateAsync(pod with { Metadata = tracked with { Labels = App, OwnerReferences = [ControllerReference.To(job)] } });
        await world.UntilCachedAsync<Job>(_ => true);
        await world.UntilCachedAsync<Pod>(_ => true);
        await world.LagAsync("jobs");

        world.Resume();
        await UntilReleasedAsync("done");
        await world.CreateAsync(pod with { Metadata = tracked with { Name = "marker" } });
        await UntilReleasedAsync("marker");
        world.Api.Lagging = null;

        await world.UntilCachedAsync<Job>(j => j.Status?.Succeeded == 1);
        Assert.Equal(["done", "marker"], world.All<Pod>().Select(p => p.Name));

        Task UntilReleasedAsync(string name) => world.UntilCachedAsync<Pod>(p => p.Name == name && !JobPods.HasTrackingFinalizer(p));
    }

    [Fact]
    public async Task A_refused_pod_is_tried_again_after_a_second()
    {
        var time = new StoppedTime();
        var options = new ControllerManagerOptions { Process = new() { Controllers = ["job-controller"] } };
        await using var world = new ControllerWorld(options, time: time);
        world.Api.OnWrite = (type, _) => { if (type.Kind == "Pod") throw ApiErrors.BadRequest("refused"); };

        await world.CreateAsync(new Job
        {
            Metadata = new() { Namespace = "default", Name = "job" },
            Spec = new() { Completions = 1, Selector = new() { MatchLabels = App }, Template = Template("v1") },
        });

        Assert.Equal(1, (await time.FirstDelay.Task).TotalSeconds, precision: 1);
    }

    [Fact]
    public async Task The_deadline_is_kept_while_pods_are_refused()
    {
        var time = new StoppedTime();
        await using var world = new ControllerWorld(new() { Process = new() { Controllers = ["job-controller"] } }, time: time);
        world.Api.OnWrite = (type, _) => { if (type.Kind == "Pod") throw ApiErrors.BadRequest("refused"); };

        await world.CreateAsync(new Job
        {
            Metadata = new() { Namespace = "default", Name = "job" },
            Spec = new() { ActiveDeadlineSeconds = 40, Selector = new() { MatchLabels = App }, Template = Template("v1") },
        });

        // The first timer is that of the deadline, not that of the retry.
        Assert.Equal(40, (await time.FirstDelay.Task).TotalSeconds, precision: 1);
    }

    [Fact]
    public async Task A_finished_Job_adopts_no_pod()
    {
        await using var world = new ControllerWorld(new() { Process = new() { Controllers = ["job-controller"] } }, paused: true);
        var job = await world.CreateAsync(new Job
        {
            Metadata = new() { Namespace = "default", Name = "job" },
            Spec = new() { Selector = new() { MatchLabels = App }, Template = Template("v1") },
            Status = new() { Conditions = [new() { Type = "Complete", Status = "True" }] },
        });
        var tracked = new ObjectMeta { Namespace = "default", Labels = App, Finalizers = [JobPods.TrackingFinalizer] };
        await world.CreateAsync(WholePod("orphan") with { Metadata = tracked with { Name = "orphan" } });
        var own = tracked with { Name = "own", OwnerReferences = [ControllerReference.To(job)] };
        await world.CreateAsync(WholePod("own") with { Metadata = own });
        await world.UntilCachedAsync<Pod>(p => p.Name == "own");

        world.Resume();

        await world.Api.UntilAsync(() => !world.All<Pod>().Any(JobPods.HasTrackingFinalizer), "the release of both pods");
        Assert.Null(world.All<Pod>()[0].ControllerRef);
    }

    [Fact]
    public async Task The_pod_of_a_ReplicaSet_keeps_the_tracking_finalizer()
    {
        await using var world = new ControllerWorld(new() { Process = new() { Controllers = ["job-controller"] } });
        var tracked = new ObjectMeta { Namespace = "default", Finalizers = [JobPods.TrackingFinalizer] };
        var owner = new OwnerReference { ApiVersion = "apps/v1", Kind = "ReplicaSet", Name = "web", Uid = "web", Controller = true };

        var owned = await world.CreateAsync(WholePod("a") with { Metadata = tracked with { Name = "a", OwnerReferences = [owner] } });
        await world.CreateAsync(WholePod("orphan") with { Metadata = tracked with { Name = "orphan" } });

        await world.UntilCachedAsync<Pod>(p => p.Name == "orphan" && !JobPods.HasTrackingFinalizer(p));
        Assert.False(JobPods.HasTrackingFinalizer(owned));
        Assert.Equal([JobPods.TrackingFinalizer], world.All<Pod>()[0].Metadata!.Finalizers);
    }

    /// <summary>Its timers never fire. It records the first delay that one of them is changed to.</summary>
    private sealed class StoppedTime : TimeProvider
    {
        public TaskCompletionSource<TimeSpan> FirstDelay { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public override long GetTimestamp() => 0;

        public override DateTimeOffset GetUtcNow() => Now;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            new StoppedTimer(FirstDelay);

        private sealed class StoppedTimer(TaskCompletionSource<TimeSpan> delay) : ITimer
        {
            public bool Change(TimeSpan dueTime, TimeSpan period) => delay.TrySetResult(dueTime);

            public void Dispose()
            {
            }

            public ValueTask DisposeAsync() => ValueTask.CompletedTask;
        }
    }
}
