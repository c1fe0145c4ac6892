using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Api.Types.Core;

[Doc("Lets a pod run on nodes with a matching taint.")]
[ApiType("io.k8s.api.core.v1.Toleration")]
public sealed partial record Toleration : ApiRecord
{
    [Doc("Key of the taint; empty with operator Exists matches every taint.")]
    [JsonPropertyName("key"), Field(1)]
    public string? Key { get; init; }

    [Doc("How key and value are compared; Equal if unset.")]
    [Enum("Equal", "Exists")]
    [JsonPropertyName("operator"), Field(2)]
    public string? Operator { get; init; }

    [Doc("The value that the taint must have, if operator is Equal; empty for Exists.")]
    [JsonPropertyName("value"), Field(3)]
    public string? Value { get; init; }

    [Doc("The effect of the taints to tolerate: NoSchedule, PreferNoSchedule or NoExecute; empty for all.")]
    [Enum("NoSchedule", "PreferNoSchedule", "NoExecute")]
    [JsonPropertyName("effect"), Field(4)]
    public string? Effect { get; init; }

    [Doc("Seconds for which the pod may stay after a matching NoExecute taint is added; forever if unset.")]
    [JsonPropertyName("tolerationSeconds"), Field(5)]
    public long? TolerationSeconds { get; init; }
}
