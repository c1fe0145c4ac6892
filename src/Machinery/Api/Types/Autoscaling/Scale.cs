using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Api.Types.Autoscaling;

[Doc("The number of replicas of a workload, wanted and present.")]
[ApiType("io.k8s.api.autoscaling.v1.Scale")]
[ApiKind("autoscaling", "v1", "Scale")]
public sealed partial record Scale : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ObjectMeta? Metadata { get; init; }

    [Doc("The number of replicas that is wanted. Changing it scales the workload.")]
    [JsonPropertyName("spec"), Field(2, Zero = Zero.Implied)]
    public ScaleSpec? Spec { get; init; }

    [Doc("The number of replicas that exist, and how to find them.")]
    [JsonPropertyName("status"), Field(3)]
    public ScaleStatus? Status { get; init; }
}

[Doc("The wanted size of a workload, as kubectl scale and autoscalers set it.")]
[ApiType("io.k8s.api.autoscaling.v1.ScaleSpec")]
public sealed partial record ScaleSpec : ApiRecord
{
    [Doc("How many pods the workload should have.")]
    [JsonPropertyName("replicas"), Field(1, Zero = Zero.Omitted)]
    public int? Replicas { get; init; }
}

[Doc("The present size of a workload.")]
[ApiType("io.k8s.api.autoscaling.v1.ScaleStatus")]
public sealed partial record ScaleStatus : ApiRecord
{
    [Doc("How many pods the workload has now.")]
    [JsonPropertyName("replicas"), Field(1, Required = true)]
    public int Replicas { get; init; }

    [Doc("The label selector of the workload's pods as text, such as app=web.")]
    [JsonPropertyName("selector"), Field(2)]
    public string? Selector { get; init; }
}
