using static MiniKube.Twins.Tests.Controllers.Stories.Manifests;

namespace MiniKube.Twins.Tests.Controllers.Stories;

internal sealed partial class StoryWriter
{
    /// <summary>The pods are bound from the start. An unbound one that is deleted waits for a collector with a period of its own.</summary>
    private static object JobTemplate(string restartPolicy) =>
        Template(new PodOptions { RestartPolicy = restartPolicy, NodeName = Story.SharedNode });

    private void Job()
    {
        var isIndexed = Chance(55);
        var restarts = Chance(12);
        var countsPerIndex = isIndexed && !restarts && Chance(40);
        var policy = !restarts && Chance(45) ? FailurePolicy(countsPerIndex) : null;
        var isManual = Chance(20);
        var spec = new
        {
            template = JobTemplate(restarts ? "OnFailure" : "Never"),
            manualSelector = isManual,
            selector = isManual ? Selector : null,
            parallelism = Between(1, 3),
            completions = isIndexed ? Between(3, 5) : OneOf<int?>(null, 3, 5),
            completionMode = isIndexed ? "Indexed" : null,
            backoffLimit = countsPerIndex ? OneOf<int?>(null, 4) : OneOf(1, 2, 4, 6),
            backoffLimitPerIndex = countsPerIndex ? Between(0, 2) : (int?)null,
            maxFailedIndexes = countsPerIndex ? OneOf<int?>(null, 1) : null,
            podFailurePolicy = policy,
            podReplacementPolicy = policy is null ? OneOf(null, "Failed") : null,
            successPolicy = isIndexed && Chance(25) ? SuccessPolicy() : null,
            activeDeadlineSeconds = OneOf<int?>(null, null, null, 32, 56),
            ttlSecondsAfterFinished = OneOf<int?>(null, null, null, 13),
            suspend = Chance(8),
        };
        var create = Request.Create("jobs", new { metadata = Metadata, spec });
        var isSuspended = spec.suspend;
        Choices(3, Act.Succeed, Act.Delete, Act.Stop);
        Choices(2, Act.Progress, Act.ProgressAll, Act.Fail);
        Choices(1, Act.FailWith42, Act.ForceDelete, Act.Evict, Act.Reject, Act.BecomeUnready);
        Choice(3, () => Add(Act.Nothing, Between(1, 3)));
        Choice(2, () => Send(Spec("jobs", new { parallelism = Between(0, 4) })));
        Choice(isSuspended ? 6 : 2, () => Send(Spec("jobs", new { suspend = isSuspended = !isSuspended })));
        if (restarts) Choices(5, Act.Restart);
        if (isIndexed) Choice(1, () => Send(Resize(Between(1, 4))));
        MaybeBudget(15);
        MaybeRefusals();
        MaybeDeletion("jobs", create);
        Begin(create);
        Add(Act.ProgressAll);
        DrawSteps();

        static Request Resize(int size) => Spec("jobs", new { parallelism = size, completions = size });
    }

    private object SuccessPolicy() => new
    {
        rules = new[]
        {
            OneOf<object>(new { succeededCount = 2 }, new { succeededIndexes = "0" }, new { succeededIndexes = "0-2", succeededCount = 1 }),
        },
    };

    private object FailurePolicy(bool countsPerIndex)
    {
        var action = OneOf("Ignore", "FailJob", countsPerIndex ? "FailIndex" : "Count");
        object onExit = new { action, onExitCodes = new { @operator = "In", values = new[] { 42, 137 } } };
        object onDisruption = new
        {
            action = OneOf("Ignore", "Ignore", "FailJob"),
            onPodConditions = new[] { new { type = "DisruptionTarget" } },
        };
        return new { rules = OneOf<object[]>([onExit], [onDisruption], [onDisruption, onExit]) };
    }

    /// <summary>The story lasts for three scheduled times.</summary>
    private void CronJob()
    {
        var job = new { template = JobTemplate("Never"), backoffLimit = 0, activeDeadlineSeconds = OneOf<int?>(null, null, 24) };
        var spec = new
        {
            schedule = "* * * * *",
            timeZone = OneOf(null, "Etc/UTC"),
            concurrencyPolicy = OneOf("Allow", "Forbid", "Replace"),
            startingDeadlineSeconds = OneOf<int?>(null, null, 12, 30),
            successfulJobsHistoryLimit = OneOf(0, 1, 3),
            failedJobsHistoryLimit = OneOf(0, 1),
            suspend = Chance(15),
            jobTemplate = new { metadata = new { labels = Labels, annotations = new { note = "n" } }, spec = job },
        };
        var isSuspended = spec.suspend;
        MaybeRefusals();
        Begin(Request.Create("cronjobs", new { metadata = Metadata, spec }));
        if (Chance(20)) Send(Request.Patch("cronjobs/a/status", new { status = new { lastScheduleTime = Story.LongAgo } }));
        Choice(3, () => Add(Act.Nothing, 3));
        foreach (var act in (Act[])[Act.ProgressAll, Act.ProgressAll, Act.Succeed, Act.Succeed, Act.Fail, Act.Delete])
            Choice(1, () => Add(act, 2));
        Choice(isSuspended ? 4 : 1, () => Add(Act.Nothing, 2, Spec("cronjobs", new { suspend = isSuspended = !isSuspended })));
        Choice(1, () => Send(Spec("cronjobs", new { concurrencyPolicy = OneOf("Allow", "Forbid", "Replace") })));
        DrawSteps(24);
    }
}
