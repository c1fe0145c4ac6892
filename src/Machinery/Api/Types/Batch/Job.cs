using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Machinery.Api.Types.Batch;

[Doc("Runs pods until a number of them have succeeded.")]
[ApiType("io.k8s.api.batch.v1.Job")]
[ApiKind("batch", "v1", "Job")]
public sealed partial record Job : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ObjectMeta? Metadata { get; init; }

    [Doc("The pod to run, how often it must succeed, and when to give up.")]
    [JsonPropertyName("spec"), Field(2, Zero = Zero.Implied)]
    public JobSpec? Spec { get; init; }

    [Doc("How many pods are running, have succeeded and have failed, and whether the Job has finished.")]
    [JsonPropertyName("status"), Field(3)]
    public JobStatus? Status { get; init; }
}

[Doc("The pods that a Job runs, and the rules by which it completes or fails.")]
[ApiType("io.k8s.api.batch.v1.JobSpec")]
public sealed partial record JobSpec : ApiRecord
{
    [Doc("Pods that may run at the same time.")]
    [JsonPropertyName("parallelism"), Field(1)]
    public int? Parallelism { get; init; }

    [Doc("How many pods must succeed. If only parallelism is set, the Job completes once one pod has succeeded and all have ended.")]
    [JsonPropertyName("completions"), Field(2)]
    public int? Completions { get; init; }

    [Doc("Seconds after which the Job is stopped.")]
    [JsonPropertyName("activeDeadlineSeconds"), Field(3)]
    public long? ActiveDeadlineSeconds { get; init; }

    [Doc("The pods of the Job; made by the server unless manualSelector is set.")]
    [JsonPropertyName("selector"), Field(4)]
    public LabelSelector? Selector { get; init; }

    [Doc("If true, you provide the selector and the pods' labels; otherwise the server generates unique ones.")]
    [JsonPropertyName("manualSelector"), Field(5)]
    public bool? ManualSelector { get; init; }

    [Doc("The pod that the Job creates. Its restartPolicy must be Never or OnFailure.")]
    [JsonPropertyName("template"), Field(6, Required = true, Zero = Zero.Implied)]
    public PodTemplateSpec? Template { get; init; }

    [Doc("How often failed pods are retried before the Job fails; 6 by default, and unlimited with backoffLimitPerIndex.")]
    [JsonPropertyName("backoffLimit"), Field(7)]
    public int? BackoffLimit { get; init; }

    [Doc("Seconds after its end at which the Job is deleted.")]
    [JsonPropertyName("ttlSecondsAfterFinished"), Field(8)]
    public int? TtlSecondsAfterFinished { get; init; }

    [Doc("NonIndexed (the default) counts any pod that succeeds. Indexed gives each pod a number below completions, and each number must succeed.")]
    [Enum("NonIndexed", "Indexed")]
    [JsonPropertyName("completionMode"), Field(9, Zero = Zero.Kept)]
    public string? CompletionMode { get; init; }

    [Doc("If true, the Job creates no pods and deletes its running ones, until it is resumed.")]
    [JsonPropertyName("suspend"), Field(10)]
    public bool? Suspend { get; init; }

    [Doc("How failures of pods are judged.")]
    [JsonPropertyName("podFailurePolicy"), Field(11)]
    public PodFailurePolicy? PodFailurePolicy { get; init; }

    [Doc("How often each index of an Indexed Job is retried before that index has failed; the other indexes go on.")]
    [JsonPropertyName("backoffLimitPerIndex"), Field(12)]
    public int? BackoffLimitPerIndex { get; init; }

    [Doc("The Job is stopped and fails when more indexes than this have failed. Needs backoffLimitPerIndex.")]
    [JsonPropertyName("maxFailedIndexes"), Field(13)]
    public int? MaxFailedIndexes { get; init; }

    [Doc("When a failing pod is replaced.")]
    [Enum("Failed", "TerminatingOrFailed")]
    [JsonPropertyName("podReplacementPolicy"), Field(14, Zero = Zero.Kept)]
    public string? PodReplacementPolicy { get; init; }

    [Doc("Hands the Job to another controller, such as example.com/queue. The built-in controller runs it only if this is unset or kubernetes.io/job-controller.")]
    [JsonPropertyName("managedBy"), Field(15, Zero = Zero.Kept)]
    public string? ManagedBy { get; init; }

    [Doc("Lets an Indexed Job succeed before all indexes have; its remaining pods are then stopped.")]
    [JsonPropertyName("successPolicy"), Field(16)]
    public SuccessPolicy? SuccessPolicy { get; init; }

    [Doc("Belongs to the feature gate WorkloadWithJob, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("scheduling"), Field(17)]
    public JobSchedulingConfiguration? Scheduling { get; init; }
}

[Doc("The controller's counts of a Job's pods, and the outcome of the Job.")]
[ApiType("io.k8s.api.batch.v1.JobStatus")]
public sealed partial record JobStatus : ApiRecord
{
    [Doc("Complete, Failed or Suspended.")]
    [JsonPropertyName("conditions"), Field(1, MergeKey = "type", Strategy = "merge", List = "atomic")]
    public IReadOnlyList<JobCondition>? Conditions { get; init; }

    [Doc("When the controller started the Job, or last resumed it.")]
    [JsonPropertyName("startTime"), Field(2)]
    public Time? StartTime { get; init; }

    [Doc("When the Job succeeded; never set for a Job that failed.")]
    [JsonPropertyName("completionTime"), Field(3)]
    public Time? CompletionTime { get; init; }

    [Doc("Pods that are running or waiting to.")]
    [JsonPropertyName("active"), Field(4, Zero = Zero.Omitted)]
    public int? Active { get; init; }

    [Doc("How many pods have ended successfully.")]
    [JsonPropertyName("succeeded"), Field(5, Zero = Zero.Omitted)]
    public int? Succeeded { get; init; }

    [Doc("How many pods have ended in failure.")]
    [JsonPropertyName("failed"), Field(6, Zero = Zero.Omitted)]
    public int? Failed { get; init; }

    [Doc("The indexes of an Indexed Job that have succeeded, as numbers and ranges, such as 0,2-4.")]
    [JsonPropertyName("completedIndexes"), Field(7)]
    public string? CompletedIndexes { get; init; }

    [Doc("Pods that have ended but are not yet included in succeeded or failed.")]
    [JsonPropertyName("uncountedTerminatedPods"), Field(8)]
    public UncountedTerminatedPods? UncountedTerminatedPods { get; init; }

    [Doc("How many of the active pods are ready.")]
    [JsonPropertyName("ready"), Field(9)]
    public int? Ready { get; init; }

    [Doc("The indexes that have failed for good under backoffLimitPerIndex, as numbers and ranges, such as 1,5-7.")]
    [JsonPropertyName("failedIndexes"), Field(10, Zero = Zero.Kept)]
    public string? FailedIndexes { get; init; }

    [Doc("How many pods are being deleted but have not stopped yet.")]
    [JsonPropertyName("terminating"), Field(11)]
    public int? Terminating { get; init; }
}

[Doc("One aspect of a Job's state, such as whether it has completed or failed.")]
[ApiType("io.k8s.api.batch.v1.JobCondition")]
public sealed partial record JobCondition : ApiRecord
{
    [Doc("The aspect: Complete, Failed or Suspended. SuccessCriteriaMet and FailureTarget announce the outcome while pods are still stopping.")]
    [JsonPropertyName("type"), Field(1, Required = true)]
    public string Type { get => field ?? ""; init; }

    [JsonPropertyName("status"), Field(2, Required = true)]
    public string Status { get => field ?? ""; init; }

    [JsonPropertyName("lastProbeTime"), Field(3, Zero = Zero.Null)]
    public Time? LastProbeTime { get; init; }

    [JsonPropertyName("lastTransitionTime"), Field(4, Zero = Zero.Null)]
    public Time? LastTransitionTime { get; init; }

    [JsonPropertyName("reason"), Field(5)]
    public string? Reason { get; init; }

    [JsonPropertyName("message"), Field(6)]
    public string? Message { get; init; }
}

[ApiType("io.k8s.api.batch.v1.JobList")]
[ApiKind("batch", "v1", "JobList")]
public sealed partial record JobList : ApiRecord, IKubeList<Job>
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ListMeta? Metadata { get; init; }

    [JsonPropertyName("items"), Field(2, Required = true)]
    public IReadOnlyList<Job> Items { get => field ?? []; init; }
}

[Doc("The Job controller's note of ended pods, which makes sure that each is counted exactly once.")]
[ApiType("io.k8s.api.batch.v1.UncountedTerminatedPods")]
public sealed partial record UncountedTerminatedPods : ApiRecord
{
    [Doc("The uids of pods that are about to be added to status.succeeded.")]
    [JsonPropertyName("succeeded"), Field(1, List = "set")]
    public IReadOnlyList<string>? Succeeded { get; init; }

    [Doc("The uids of pods that are about to be added to status.failed.")]
    [JsonPropertyName("failed"), Field(2, List = "set")]
    public IReadOnlyList<string>? Failed { get; init; }
}

[Doc("Belongs to the feature gate WorkloadWithJob, which MiniKube lacks.")]
[ApiType("io.k8s.api.batch.v1.JobSchedulingConfiguration")]
public sealed partial record JobSchedulingConfiguration : ApiRecord
{
    [Doc("Belongs to the feature gate WorkloadWithJob, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("schedulingPolicy"), Field(1)]
    public WorkloadPodGroupSchedulingPolicy? SchedulingPolicy { get; init; }

    [Doc("Belongs to the feature gate WorkloadWithJob, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("schedulingConstraints"), Field(2)]
    public WorkloadPodGroupSchedulingConstraints? SchedulingConstraints { get; init; }

    [Doc("Belongs to the feature gate WorkloadWithJob, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("disruptionMode"), Field(3)]
    public WorkloadPodGroupDisruptionMode? DisruptionMode { get; init; }

    [Doc("Belongs to the feature gate WorkloadWithJob, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("resourceClaims"), Field(4, MergeKey = "name", Strategy = "merge", List = "map", Keys = ["name"])]
    public IReadOnlyList<WorkloadPodGroupResourceClaim>? ResourceClaims { get; init; }
}

[Doc("Belongs to the feature gate WorkloadWithJob, which MiniKube lacks.")]
[ApiType("io.k8s.api.scheduling.v1alpha3.WorkloadPodGroupSchedulingPolicy")]
public sealed partial record WorkloadPodGroupSchedulingPolicy : ApiRecord
{
    [Doc("Belongs to the feature gate WorkloadWithJob, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("basic"), Field(1)]
    public WorkloadPodGroupBasicSchedulingPolicy? Basic { get; init; }

    [Doc("Belongs to the feature gate WorkloadWithJob, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("gang"), Field(2)]
    public WorkloadPodGroupGangSchedulingPolicy? Gang { get; init; }
}

[Doc("Belongs to the feature gate WorkloadWithJob, which MiniKube lacks.")]
[ApiType("io.k8s.api.scheduling.v1alpha3.WorkloadPodGroupBasicSchedulingPolicy")]
public sealed partial record WorkloadPodGroupBasicSchedulingPolicy : ApiRecord;

[Doc("Belongs to the feature gate WorkloadWithJob, which MiniKube lacks.")]
[ApiType("io.k8s.api.scheduling.v1alpha3.WorkloadPodGroupGangSchedulingPolicy")]
public sealed partial record WorkloadPodGroupGangSchedulingPolicy : ApiRecord
{
    [Doc("Belongs to the feature gate WorkloadWithJob, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("minCount"), Field(1)]
    public int? MinCount { get; init; }
}

[Doc("Belongs to the feature gate WorkloadWithJob, which MiniKube lacks.")]
[ApiType("io.k8s.api.scheduling.v1alpha3.WorkloadPodGroupSchedulingConstraints")]
public sealed partial record WorkloadPodGroupSchedulingConstraints : ApiRecord
{
    [Doc("Belongs to the feature gate WorkloadWithJob, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("topology"), Field(1, List = "atomic")]
    public IReadOnlyList<TopologyConstraint>? Topology { get; init; }
}

[Doc("Belongs to the feature gate WorkloadWithJob, which MiniKube lacks.")]
[ApiType("io.k8s.api.scheduling.v1alpha3.TopologyConstraint")]
public sealed partial record TopologyConstraint : ApiRecord
{
    [Doc("Belongs to the feature gate WorkloadWithJob, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("key"), Field(1, Required = true)]
    public string Key { get => field ?? ""; init; }
}

[Doc("Belongs to the feature gate WorkloadWithJob, which MiniKube lacks.")]
[ApiType("io.k8s.api.scheduling.v1alpha3.WorkloadPodGroupDisruptionMode")]
public sealed partial record WorkloadPodGroupDisruptionMode : ApiRecord
{
    [Doc("Belongs to the feature gate WorkloadWithJob, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("single"), Field(1)]
    public WorkloadPodGroupSingleDisruptionMode? Single { get; init; }

    [Doc("Belongs to the feature gate WorkloadWithJob, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("all"), Field(2)]
    public WorkloadPodGroupAllDisruptionMode? All { get; init; }
}

[Doc("Belongs to the feature gate WorkloadWithJob, which MiniKube lacks.")]
[ApiType("io.k8s.api.scheduling.v1alpha3.WorkloadPodGroupSingleDisruptionMode")]
public sealed partial record WorkloadPodGroupSingleDisruptionMode : ApiRecord;

[Doc("Belongs to the feature gate WorkloadWithJob, which MiniKube lacks.")]
[ApiType("io.k8s.api.scheduling.v1alpha3.WorkloadPodGroupAllDisruptionMode")]
public sealed partial record WorkloadPodGroupAllDisruptionMode : ApiRecord;

[Doc("Belongs to the feature gate WorkloadWithJob, which MiniKube lacks.")]
[ApiType("io.k8s.api.scheduling.v1alpha3.WorkloadPodGroupResourceClaim")]
public sealed partial record WorkloadPodGroupResourceClaim : ApiRecord
{
    [Doc("Belongs to the feature gate WorkloadWithJob, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("name"), Field(1, Required = true)]
    public string Name { get => field ?? ""; init; }

    [Doc("Belongs to the feature gate WorkloadWithJob, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("resourceClaimName"), Field(2, Zero = Zero.Kept)]
    public string? ResourceClaimName { get; init; }

    [Doc("Belongs to the feature gate WorkloadWithJob, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("resourceClaimTemplateName"), Field(3, Zero = Zero.Kept)]
    public string? ResourceClaimTemplateName { get; init; }
}
