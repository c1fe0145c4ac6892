using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Machinery.Api.Types.Batch;

[Doc("Starts Jobs by the clock.")]
[ApiType("io.k8s.api.batch.v1.CronJob")]
[ApiKind("batch", "v1", "CronJob")]
public sealed partial record CronJob : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ObjectMeta? Metadata { get; init; }

    [Doc("The schedule, and the Job to create each time.")]
    [JsonPropertyName("spec"), Field(2, Required = true, Zero = Zero.Implied)]
    public CronJobSpec? Spec { get; init; }

    [Doc("The Jobs that are running, and when the last one started and succeeded.")]
    [JsonPropertyName("status"), Field(3)]
    public CronJobStatus? Status { get; init; }
}

[Doc("When a CronJob creates Jobs, what they run, and how many finished ones it keeps.")]
[ApiType("io.k8s.api.batch.v1.CronJobSpec")]
public sealed partial record CronJobSpec : ApiRecord
{
    [Doc("When Jobs start, in cron's five fields: minute, hour, day of month, month and day of week. For example, 0 3 * * * is daily at 03:00.")]
    [JsonPropertyName("schedule"), Field(1, Required = true)]
    public string Schedule { get => field ?? ""; init; }

    [Doc("Seconds by which a start may be late.")]
    [JsonPropertyName("startingDeadlineSeconds"), Field(2)]
    public long? StartingDeadlineSeconds { get; init; }

    [Doc("What happens if the previous Job is still running: Allow (the default) runs both, Forbid starts no new one meanwhile, and Replace deletes the old one.")]
    [Default("\"Allow\""), Enum("Allow", "Forbid", "Replace")]
    [JsonPropertyName("concurrencyPolicy"), Field(3)]
    public string? ConcurrencyPolicy { get; init; }

    [Doc("If true, no new Jobs are created; those that have started keep running.")]
    [Default("false")]
    [JsonPropertyName("suspend"), Field(4)]
    public bool? Suspend { get; init; }

    [Doc("The Job to create at each scheduled time.")]
    [JsonPropertyName("jobTemplate"), Field(5, Required = true, Zero = Zero.Implied)]
    public JobTemplateSpec? JobTemplate { get; init; }

    [Doc("How many successful Jobs are kept before the oldest is deleted; 3 by default.")]
    [Default("3")]
    [JsonPropertyName("successfulJobsHistoryLimit"), Field(6)]
    public int? SuccessfulJobsHistoryLimit { get; init; }

    [Doc("How many failed Jobs are kept before the oldest is deleted; 1 by default.")]
    [Default("1")]
    [JsonPropertyName("failedJobsHistoryLimit"), Field(7)]
    public int? FailedJobsHistoryLimit { get; init; }

    [Doc("The time zone in which the schedule is read, such as Europe/Berlin; the controller manager's own if unset.")]
    [JsonPropertyName("timeZone"), Field(8, Zero = Zero.Kept)]
    public string? TimeZone { get; init; }
}

[Doc("The Jobs that a CronJob has started.")]
[ApiType("io.k8s.api.batch.v1.CronJobStatus")]
public sealed partial record CronJobStatus : ApiRecord
{
    [Doc("The Jobs of this CronJob that have not finished yet.")]
    [JsonPropertyName("active"), Field(1, List = "atomic")]
    public IReadOnlyList<ObjectReference>? Active { get; init; }

    [Doc("The scheduled time for which a Job was last created.")]
    [JsonPropertyName("lastScheduleTime"), Field(4)]
    public Time? LastScheduleTime { get; init; }

    [Doc("When a Job of this CronJob last finished successfully.")]
    [JsonPropertyName("lastSuccessfulTime"), Field(5)]
    public Time? LastSuccessfulTime { get; init; }
}

[ApiType("io.k8s.api.batch.v1.CronJobList")]
[ApiKind("batch", "v1", "CronJobList")]
public sealed partial record CronJobList : ApiRecord, IKubeList<CronJob>
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ListMeta? Metadata { get; init; }

    [JsonPropertyName("items"), Field(2, Required = true)]
    public IReadOnlyList<CronJob> Items { get => field ?? []; init; }
}

[Doc("The Job that a CronJob creates at each scheduled time.")]
[ApiType("io.k8s.api.batch.v1.JobTemplateSpec")]
public sealed partial record JobTemplateSpec : ApiRecord
{
    [Doc("The labels and annotations that each Job gets.")]
    [JsonPropertyName("metadata"), Field(1, Zero = Zero.Implied)]
    public ObjectMeta? Metadata { get; init; }

    [Doc("What each Job runs, and when it counts as complete or failed.")]
    [JsonPropertyName("spec"), Field(2, Zero = Zero.Implied)]
    public JobSpec? Spec { get; init; }
}
