using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Api.Types.Batch;

[Doc("Decides from a failed pod's exit codes or conditions whether the Job retries or fails.")]
[ApiType("io.k8s.api.batch.v1.PodFailurePolicy")]
public sealed partial record PodFailurePolicy : ApiRecord
{
    [Doc("The first rule that matches a failed pod decides. If none does, the failure counts toward backoffLimit.")]
    [JsonPropertyName("rules"), Field(1, Required = true, List = "atomic", Zero = Zero.Null)]
    public IReadOnlyList<PodFailurePolicyRule> Rules { get => field ?? []; init; }
}

[Doc("What a Job does about one sort of pod failure.")]
[ApiType("io.k8s.api.batch.v1.PodFailurePolicyRule")]
public sealed partial record PodFailurePolicyRule : ApiRecord
{
    [Doc("What happens on a match: FailJob or FailIndex gives up, Ignore retries without counting, and Count counts toward the backoff limit.")]
    [Enum("Count", "FailIndex", "FailJob", "Ignore")]
    [JsonPropertyName("action"), Field(1, Required = true)]
    public string Action { get => field ?? ""; init; }

    [Doc("Matches by the exit codes of the pod's containers. Set either this or onPodConditions.")]
    [JsonPropertyName("onExitCodes"), Field(2)]
    public PodFailurePolicyOnExitCodesRequirement? OnExitCodes { get; init; }

    [Doc("Matches if the pod has one of these conditions. Set either this or onExitCodes.")]
    [JsonPropertyName("onPodConditions"), Field(3, List = "atomic")]
    public IReadOnlyList<PodFailurePolicyOnPodConditionsPattern>? OnPodConditions { get; init; }
}

[Doc("Matches a failed pod by the exit code of a container. Containers that exited with 0 are not considered.")]
[ApiType("io.k8s.api.batch.v1.PodFailurePolicyOnExitCodesRequirement")]
public sealed partial record PodFailurePolicyOnExitCodesRequirement : ApiRecord
{
    [Doc("The only container to look at; all containers if unset.")]
    [JsonPropertyName("containerName"), Field(1, Zero = Zero.Kept)]
    public string? ContainerName { get; init; }

    [Doc("How the exit code relates to the values.")]
    [Enum("In", "NotIn")]
    [JsonPropertyName("operator"), Field(2, Required = true)]
    public string Operator { get => field ?? ""; init; }

    [Doc("The exit codes to compare with, in ascending order; 0 is not allowed with In.")]
    [JsonPropertyName("values"), Field(3, Required = true, List = "set")]
    public IReadOnlyList<int> Values { get => field ?? []; init; }
}

[Doc("Matches a failed pod by one of its conditions.")]
[ApiType("io.k8s.api.batch.v1.PodFailurePolicyOnPodConditionsPattern")]
public sealed partial record PodFailurePolicyOnPodConditionsPattern : ApiRecord
{
    [Doc("The condition to look for, such as DisruptionTarget for a pod that was evicted or preempted.")]
    [JsonPropertyName("type"), Field(1, Required = true, Zero = Zero.Implied)]
    public string Type { get => field ?? ""; init; }

    [Doc("The status that the condition must have; True by default.")]
    [Default("\"True\"")]
    [JsonPropertyName("status"), Field(2)]
    public string? Status { get; init; }
}

[Doc("Says which indexes, or how many, are enough for an Indexed Job to succeed.")]
[ApiType("io.k8s.api.batch.v1.SuccessPolicy")]
public sealed partial record SuccessPolicy : ApiRecord
{
    [Doc("The Job succeeds as soon as one of these rules is met; at most 20.")]
    [JsonPropertyName("rules"), Field(1, Required = true, List = "atomic")]
    public IReadOnlyList<SuccessPolicyRule> Rules { get => field ?? []; init; }
}

[Doc("One way for an Indexed Job to succeed early.")]
[ApiType("io.k8s.api.batch.v1.SuccessPolicyRule")]
public sealed partial record SuccessPolicyRule : ApiRecord
{
    [Doc("The indexes that must succeed, as numbers and ranges, such as 0,2-4.")]
    [JsonPropertyName("succeededIndexes"), Field(1, Zero = Zero.Kept)]
    public string? SucceededIndexes { get; init; }

    [Doc("How many indexes must succeed. With succeededIndexes, only those are counted, and this many of them are enough.")]
    [JsonPropertyName("succeededCount"), Field(2)]
    public int? SucceededCount { get; init; }
}
