using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Machinery.Api.Types.Batch;

[ApiType("io.k8s.api.batch.v1.PodFailurePolicy")]
public sealed partial record PodFailurePolicy : ApiRecord
{
    [JsonPropertyName("rules"), Field(1, Required = true, List = "atomic", Zero = Zero.Null)]
    public IReadOnlyList<PodFailurePolicyRule> Rules { get => field ?? []; init; }
}

[ApiType("io.k8s.api.batch.v1.PodFailurePolicyRule")]
public sealed partial record PodFailurePolicyRule : ApiRecord
{
    [Doc("What a match means.")]
    [Enum("Count", "FailIndex", "FailJob", "Ignore")]
    [JsonPropertyName("action"), Field(1, Required = true)]
    public string Action { get => field ?? ""; init; }

    [JsonPropertyName("onExitCodes"), Field(2)]
    public PodFailurePolicyOnExitCodesRequirement? OnExitCodes { get; init; }

    [JsonPropertyName("onPodConditions"), Field(3, List = "atomic")]
    public IReadOnlyList<PodFailurePolicyOnPodConditionsPattern>? OnPodConditions { get; init; }
}

[ApiType("io.k8s.api.batch.v1.PodFailurePolicyOnExitCodesRequirement")]
public sealed partial record PodFailurePolicyOnExitCodesRequirement : ApiRecord
{
    [JsonPropertyName("containerName"), Field(1, Zero = Zero.Kept)]
    public string? ContainerName { get; init; }

    [Doc("How the exit code relates to the values.")]
    [Enum("In", "NotIn")]
    [JsonPropertyName("operator"), Field(2, Required = true)]
    public string Operator { get => field ?? ""; init; }

    [JsonPropertyName("values"), Field(3, Required = true, List = "set")]
    public IReadOnlyList<int> Values { get => field ?? []; init; }
}

[ApiType("io.k8s.api.batch.v1.PodFailurePolicyOnPodConditionsPattern")]
public sealed partial record PodFailurePolicyOnPodConditionsPattern : ApiRecord
{
    [JsonPropertyName("type"), Field(1, Required = true, Zero = Zero.Implied)]
    public string Type { get => field ?? ""; init; }

    [Default("\"True\"")]
    [JsonPropertyName("status"), Field(2)]
    public string? Status { get; init; }
}

[ApiType("io.k8s.api.batch.v1.SuccessPolicy")]
public sealed partial record SuccessPolicy : ApiRecord
{
    [JsonPropertyName("rules"), Field(1, Required = true, List = "atomic")]
    public IReadOnlyList<SuccessPolicyRule> Rules { get => field ?? []; init; }
}

[ApiType("io.k8s.api.batch.v1.SuccessPolicyRule")]
public sealed partial record SuccessPolicyRule : ApiRecord
{
    [JsonPropertyName("succeededIndexes"), Field(1, Zero = Zero.Kept)]
    public string? SucceededIndexes { get; init; }

    [JsonPropertyName("succeededCount"), Field(2)]
    public int? SucceededCount { get; init; }
}
