using MiniKube.ControlPlane.ControllerManager.Controllers.CronJobs;
using MiniKube.ControlPlane.ControllerManager.Controllers.Disruption;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Batch;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Policy;
using static MiniKube.ControllerManager.Tests.Scenario;

namespace MiniKube.ControllerManager.Tests.Controllers.CronJobs;

public sealed class CronJobPlanTests
{
    private static CronJob Cron(string policy = "Allow", DateTimeOffset? last = null, long? deadline = null) => new()
    {
        Metadata = new ObjectMeta { Namespace = "default", Name = "tick", Uid = "cron", CreationTimestamp = Now.AddMinutes(-30) },
        Spec = new CronJobSpec
        {
            Schedule = "*/10 * * * *",
            ConcurrencyPolicy = policy,
            StartingDeadlineSeconds = deadline,
            JobTemplate = new JobTemplateSpec { Spec = new JobSpec { Template = Template("v1") } },
        },
        Status = new CronJobStatus { LastScheduleTime = last },
    };

    private static Job Run(int minutesAgo, string? condition = null) => new()
    {
        Metadata = CronJobPlan.For(Cron(), [], Now).Create!.Metadata! with { Name = $"tick-{minutesAgo}", Uid = $"uid-{minutesAgo}" },
        Status = new JobStatus
        {
            StartTime = Now.AddMinutes(-minutesAgo),
            CompletionTime = condition is null ? null : Now.AddMinutes(-minutesAgo + 1),
            Conditions = condition is null ? null : [new JobCondition { Type = condition, Status = "True" }],
        },
    };

    private static CronJob Running(CronJob cron, Job job) =>
        cron with { Status = CronJobPlan.Started(new(), job, job.Status!.StartTime!.Value.Value) };

    [Fact]
    public void TheLatestMissedTimeStartsOneJob()
    {
        var plan = CronJobPlan.For(Cron(), [], Now);
        Assert.Equal($"tick-{Now.ToUnixTimeSeconds() / 60}", plan.Create!.Metadata!.Name);
        Assert.Equal(Now, plan.Due);
        Assert.Equal(Now.AddMinutes(10), plan.CheckAgainAt);
        Assert.Null(CronJobPlan.For(Cron(last: Now), [], Now.AddMinutes(1)).Create);
    }

    [Theory]
    [InlineData("@every 10m", null, 0)]
    [InlineData("@every 10m", 5L, 0)]
    [InlineData("@every 7m", 60L, null)]
    [InlineData("@every 7m", long.MaxValue, -2)]
    public void AnIntervalCountsFromTheLastTimeAndALateStartIsLeftOut(string schedule, long? deadline, int? minutes)
    {
        var cron = Cron(deadline: deadline);
        var plan = CronJobPlan.For(cron with { Spec = cron.Spec! with { Schedule = schedule } }, [], Now);
        Assert.Equal(minutes is { } m ? Now.AddMinutes(m) : (DateTimeOffset?)null, plan.Create is null ? null : plan.Due);
        Assert.Equal(schedule == "@every 7m" ? Now.AddMinutes(5) : Now.AddMinutes(10), plan.CheckAgainAt);
    }

    [Fact]
    public void YearsOfMissedMinutesAreOneEventAndOneJob()
    {
        var cron = Cron(last: Now.AddYears(-30));
        var plan = CronJobPlan.For(cron with { Spec = cron.Spec! with { Schedule = "@every 1s" } }, [], Now);
        Assert.Equal("TooManyMissedTimes", Assert.Single(plan.Events).Reason);
        Assert.Equal(Now, plan.Due);
    }

    [Theory]
    [InlineData(120, false)]
    [InlineData(86_400, true)]
    public void OnlyTimesWithinTheDeadlineCountAsMissed(long deadline, bool warns) =>
        Assert.Equal(warns, CronJobPlan.For(Cron(last: Now.AddDays(-2), deadline: deadline), [], Now).Events.Count > 0);

    [Theory]
    [InlineData(null, "2026-01-01T12:00:00Z")]
    [InlineData("Europe/London", "2026-01-01T12:00:00Z")]
    [InlineData("Asia/Tokyo", "2026-01-01T21:00:00+09:00")]
    public void TheScheduledTimeIsWrittenInTheTimeZone(string? zone, string expected)
    {
        var job = CronJobPlan.For(Cron() with { Spec = Cron().Spec! with { TimeZone = zone } }, [], Now).Create!;
        Assert.Equal(expected, job.Annotations["batch.kubernetes.io/cronjob-scheduled-timestamp"]);
    }

    [Fact]
    public void AChangeOfARunningJobDoesNotChangeTheStatus()
    {
        var cron = Running(Cron(), Run(0));
        var changed = Run(0) with { Metadata = Run(0).Metadata! with { ResourceVersion = "2" } };
        Assert.Equal(cron.Status!.Active, CronJobPlan.For(cron, [changed], Now).Status.Active);
    }

    [Fact]
    public void AJobThatIsNotInTheStatusIsReportedAndForbidsNothing()
    {
        var plan = CronJobPlan.For(Cron("Forbid", Now.AddMinutes(-10)), [Run(10)], Now);
        Assert.Equal("UnexpectedJob", Assert.Single(plan.Events).Reason);
        Assert.Null(plan.Status.Active);
        Assert.NotNull(plan.Create);
    }

    [Theory]
    [InlineData(0, null)]
    [InlineData(1, "Saw completed job: tick-0, condition: Complete")]
    public void AFinishedJobIsReportedUnlessItIsDeletedAtOnce(int limit, string? message)
    {
        var cron = Running(Cron(), Run(0));
        var plan = CronJobPlan.For(cron with { Spec = cron.Spec! with { SuccessfulJobsHistoryLimit = limit } }, [Run(0, "Complete")], Now);
        Assert.Equal(message, plan.Events.Select(e => e.Message).SingleOrDefault());
        Assert.Null(plan.Status.Active);
    }

    [Theory]
    [InlineData(100, false)]
    [InlineData(101, true)]
    public void MoreThanAHundredMissedTimesCauseAWarning(int missed, bool warns) =>
        Assert.Equal(warns, CronJobPlan.For(Cron(last: Now.AddMinutes(-10 * missed)), [], Now).Events.Count > 0);

    [Fact]
    public void AnIrregularScheduleSkipsTimesThatAreLongPast()
    {
        var cron = Cron(last: Now.AddMinutes(-30));
        var plan = CronJobPlan.For(cron with { Spec = cron.Spec! with { Schedule = "0,1 * * * *" } }, [], Now.AddMinutes(30));
        Assert.Equal((null, Now.AddHours(1)), (plan.Create, plan.CheckAgainAt));
    }

    [Theory]
    [InlineData("0 4 30 2 *", null, false, "invalid schedule: 0 4 30 2 * : time difference between two schedules is less than 1 second")]
    [InlineData("0 4 * * *", "Mars/Olympus", true, "invalid timeZone: \"Mars/Olympus\": unknown time zone Mars/Olympus")]
    public void AnInvalidScheduleIsReportedAndTheStatusIsStillKept(string schedule, string? zone, bool suspend, string message)
    {
        var spec = Cron().Spec! with { Schedule = schedule, TimeZone = zone, Suspend = suspend };
        var plan = CronJobPlan.For(Cron() with { Spec = spec }, [Run(10, "Complete")], Now);
        Assert.Equal(message, Assert.Single(plan.Events).Message);
        Assert.NotNull(plan.Status.LastSuccessfulTime);
    }

    [Fact]
    public void ForbidWaitsReplaceRemoves()
    {
        var forbid = CronJobPlan.For(Running(Cron("Forbid"), Run(10)), [Run(10)], Now);
        Assert.Null(forbid.Create);
        Assert.Equal("JobAlreadyActive", Assert.Single(forbid.Events).Reason);
        var replace = CronJobPlan.For(Running(Cron("Replace"), Run(10)), [Run(10)], Now);
        Assert.NotNull(replace.Create);
        Assert.Equal("tick-10", Assert.Single(replace.Replace).Metadata!.Name);
        var manual = Run(10) with { Metadata = new ObjectMeta { Namespace = "default", Name = "manual", Uid = "manual" } };
        Assert.Empty(CronJobPlan.For(Cron("Replace", Now.AddMinutes(-10)), [manual], Now).Replace);
    }

    [Fact]
    public void HistoryKeepsTheYoungestAndStatusTellsTheLastSuccess()
    {
        var plan = CronJobPlan.For(Cron(last: Now),
            [Run(50, "Complete"), Run(40, "Complete"), Run(30, "Complete"), Run(20, "Complete"), Run(15, "Failed"), Run(14, "Failed")],
            Now);
        Assert.Equal(["tick-50", "tick-15"], plan.Expired.Select(j => j.Metadata!.Name));
        Assert.Equal(Now.AddMinutes(-19), plan.Status.LastSuccessfulTime!.Value.Value);
    }

    [Fact]
    public void BudgetAllowsWhatIsHealthyAboveTheMinimum()
    {
        var budget = new PodDisruptionBudget
        {
            Metadata = new ObjectMeta { Generation = 1 },
            Spec = new PodDisruptionBudgetSpec { MaxUnavailable = 1 },
        };
        Pod[] pods = [Pod("a"), Pod("b"), Pod("c", ready: false)];
        var status = DisruptionPlan.Status(budget, pods, 3, Now);
        Assert.Equal((2, 2, 3, 0), (status.CurrentHealthy, status.DesiredHealthy, status.ExpectedPods, status.DisruptionsAllowed));
        var half = DisruptionPlan.Status(budget with { Spec = new PodDisruptionBudgetSpec { MinAvailable = "50%" } },
            [Pod("a"), Pod("b"), Pod("c")], 3, Now);
        Assert.Equal((3, 2, 1, "SufficientPods"),
            (half.CurrentHealthy, half.DesiredHealthy, half.DisruptionsAllowed, half.Conditions![0].Reason));
        var evicted =
            budget with
            {
                Status =
                new PodDisruptionBudgetStatus { DisruptedPods = new Dictionary<string, Time> { ["a"] = Now, ["gone"] = Now } }
            };
        Assert.Equal(["a"], DisruptionPlan.Status(evicted, pods, 3, Now).DisruptedPods!.Keys);
    }
}
