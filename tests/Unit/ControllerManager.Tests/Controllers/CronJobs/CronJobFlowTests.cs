using Microsoft.Extensions.Time.Testing;
using MiniKube.ControllerManager.Tests.World;
using MiniKube.ControlPlane.ControllerManager.Controllers.CronJobs;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Batch;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Controllers.Ownership;
using static MiniKube.ControllerManager.Tests.Scenario;

namespace MiniKube.ControllerManager.Tests.Controllers.CronJobs;

public sealed class CronJobFlowTests
{
    private static readonly DateTimeOffset LastStart = Now.AddHours(-9);

    /// <summary>The clock must move, because the names of events are made from the time.</summary>
    private readonly FakeTimeProvider _time = new(Now.AddMinutes(20)) { AutoAdvanceAmount = TimeSpan.FromTicks(1) };

    [Fact]
    public async Task An_old_job_that_cannot_be_deleted_does_not_stop_the_schedule()
    {
        await using var world = new ControllerWorld(paused: true, time: _time);
        var cron = await world.CreateAsync(Cron("backup", "0 * * * *"));
        // The finalizer turns the deletion into a write, which can be refused.
        await world.CreateAsync(CompletedJob(cron, "example.com/keep"));
        world.Api.OnWrite = (_, o) =>
        {
            if (o["metadata"]!["deletionTimestamp"] is not null) throw ApiErrors.InternalError("the webhook is down");
        };

        world.Resume();

        await world.UntilCachedAsync<CronJob>(c => c.Status?.LastScheduleTime?.Value == Now);
        await UntilJobAsync(world, cron, Now);
        await UntilEventAsync(world, "FailedDelete");
        await world.UntilMetricAsync("cronjob_controller_job_creation_skew_duration_seconds_count 1");
        await world.UntilMetricAsync("cronjob_controller_job_creation_skew_duration_seconds_bucket{le=\"512\"} 0");
    }

    [Fact]
    public async Task A_refused_job_stops_neither_the_status_nor_the_deletion_of_old_jobs()
    {
        await using var world = new ControllerWorld(paused: true, time: _time);
        await world.CreateAsync(CompletedJob(await world.CreateAsync(Cron("backup", "0 * * * *"))));
        world.Api.OnWrite = (kind, _) =>
        {
            if (kind.Kind == "Job") throw ApiErrors.InternalError("the webhook is down");
        };

        world.Resume();

        await world.UntilCachedAsync<CronJob>(c => c.Status?.LastSuccessfulTime is not null);
        await UntilEventAsync(world, "SuccessfulDelete");
        Assert.Empty(world.All<Job>());
        Assert.Equal(LastStart, world.All<CronJob>()[0].Status!.LastScheduleTime?.Value);
    }

    [Fact]
    public async Task A_change_of_the_schedule_does_not_itself_start_a_job()
    {
        await using var world = new ControllerWorld(paused: true, time: _time);
        // An invalid schedule causes an event and no write, which shows that the controller is idle.
        var cron = await world.CreateAsync(Cron("backup", "invalid"));
        await world.UntilCachedAsync<CronJob>(_ => true);
        world.Resume();
        await UntilEventAsync(world, "UnparseableSchedule");

        await world.PatchAsync(cron, """{"spec":{"schedule":"0 */2 * * *"}}""");
        await world.CreateAsync(Cron("marker", "invalid"));
        await world.Api.UntilAsync(() => world.All<Event>().Any(e => e.InvolvedObject?.Name == "marker"), "the reconcile of the marker");
        _time.SetUtcNow(Now.AddHours(2).AddSeconds(1));

        await UntilJobAsync(world, cron, Now.AddHours(2));
        Assert.Single(world.All<Job>(), j => j.IsControlledBy(cron));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_job_that_exists_already_becomes_active_only_if_the_CronJob_owns_it(bool isOwned)
    {
        await using var world = new ControllerWorld(new() { Process = new() { Controllers = ["cronjob-controller"] } }, true, _time);
        var cron = await world.CreateAsync(Cron("backup", "0 * * * *"));
        await world.CreateAsync(CompletedJob(cron));
        var job = CronJobPlan.For(cron, [], Now).Create!;
        job = await world.CreateAsync(isOwned ? job : job with { Metadata = job.Metadata! with { OwnerReferences = null } });
        await UntilJobAsync(world, cron, Now);

        world.Resume();

        await world.UntilCachedAsync<CronJob>(c => c.Status?.LastSuccessfulTime is not null);
        var status = world.All<CronJob>()[0].Status!;
        Assert.Equal(isOwned ? (job.Uid, Now) : (null, LastStart), (status.Active?.Single().Uid, status.LastScheduleTime!.Value.Value));
    }

    private static Task UntilJobAsync(ControllerWorld world, CronJob cron, DateTimeOffset due) =>
        world.UntilCachedAsync<Job>(j => j.Name == CronJobPlan.JobName(cron, due));

    private static Task UntilEventAsync(ControllerWorld world, string reason) =>
        world.Api.UntilAsync(() => world.All<Event>().Any(e => e.Reason == reason), reason);

    private static CronJob Cron(string name, string schedule) => new()
    {
        Metadata = new() { Namespace = "default", Name = name },
        Spec = new() { Schedule = schedule, SuccessfulJobsHistoryLimit = 0 },
        Status = new() { LastScheduleTime = LastStart },
    };

    private static Job CompletedJob(CronJob cron, params string[] finalizers) => new()
    {
        Metadata = new() { Namespace = "default", Name = "old", OwnerReferences = [ControllerReference.To(cron)], Finalizers = finalizers },
        Status = new() { CompletionTime = LastStart, Conditions = [new() { Type = "Complete", Status = "True" }] },
    };
}
