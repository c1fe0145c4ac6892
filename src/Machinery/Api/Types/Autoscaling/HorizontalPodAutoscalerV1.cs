using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Machinery.Api.Types.Autoscaling;

[Doc("The earlier form of a HorizontalPodAutoscaler, which has a target for CPU only.")]
[ApiType("io.k8s.api.autoscaling.v1.HorizontalPodAutoscaler")]
[ApiKind("autoscaling", "v1", "HorizontalPodAutoscaler")]
public sealed partial record HorizontalPodAutoscalerV1 : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ObjectMeta? Metadata { get; init; }

    [JsonPropertyName("spec"), Field(2, Required = true, Zero = Zero.Implied)]
    public HorizontalPodAutoscalerSpecV1? Spec { get; init; }

    [JsonPropertyName("status"), Field(3)]
    public HorizontalPodAutoscalerStatusV1? Status { get; init; }
}

[ApiType("io.k8s.api.autoscaling.v1.HorizontalPodAutoscalerSpec")]
public sealed partial record HorizontalPodAutoscalerSpecV1 : ApiRecord
{
    [Doc("What is scaled.")]
    [JsonPropertyName("scaleTargetRef"), Field(1, Required = true, Zero = Zero.Implied)]
    public CrossVersionObjectReference? ScaleTargetRef { get; init; }

    [Doc("The least number of replicas.")]
    [Default("1")]
    [JsonPropertyName("minReplicas"), Field(2)]
    public int? MinReplicas { get; init; }

    [Doc("The most replicas.")]
    [JsonPropertyName("maxReplicas"), Field(3, Required = true)]
    public int MaxReplicas { get; init; }

    [JsonPropertyName("targetCPUUtilizationPercentage"), Field(4)]
    public int? TargetCPUUtilizationPercentage { get; init; }
}

[ApiType("io.k8s.api.autoscaling.v1.HorizontalPodAutoscalerStatus")]
public sealed partial record HorizontalPodAutoscalerStatusV1 : ApiRecord
{
    [JsonPropertyName("observedGeneration"), Field(1)]
    public long? ObservedGeneration { get; init; }

    [JsonPropertyName("lastScaleTime"), Field(2)]
    public Time? LastScaleTime { get; init; }

    [JsonPropertyName("currentReplicas"), Field(3, Required = true)]
    public int CurrentReplicas { get; init; }

    [JsonPropertyName("desiredReplicas"), Field(4, Required = true)]
    public int DesiredReplicas { get; init; }

    [JsonPropertyName("currentCPUUtilizationPercentage"), Field(5)]
    public int? CurrentCPUUtilizationPercentage { get; init; }
}

[ApiType("io.k8s.api.autoscaling.v1.HorizontalPodAutoscalerList")]
[ApiKind("autoscaling", "v1", "HorizontalPodAutoscalerList")]
public sealed partial record HorizontalPodAutoscalerListV1 : ApiRecord, IKubeList<HorizontalPodAutoscalerV1>
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ListMeta? Metadata { get; init; }

    [JsonPropertyName("items"), Field(2, Required = true)]
    public IReadOnlyList<HorizontalPodAutoscalerV1> Items { get => field ?? []; init; }
}

[ApiType("io.k8s.api.autoscaling.v1.CrossVersionObjectReference", MapType = "atomic")]
public sealed partial record CrossVersionObjectReference : ApiRecord
{
    [JsonPropertyName("apiVersion"), Field(3)]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind"), Field(1, Required = true)]
    public string Kind { get => field ?? ""; init; }

    [JsonPropertyName("name"), Field(2, Required = true)]
    public string Name { get => field ?? ""; init; }
}
