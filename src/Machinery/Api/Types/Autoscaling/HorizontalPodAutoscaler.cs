using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Machinery.Api.Types.Autoscaling;

[Doc("Adjusts the number of replicas to the load.")]
[ApiType("io.k8s.api.autoscaling.v2.HorizontalPodAutoscaler")]
[ApiKind("autoscaling", "v2", "HorizontalPodAutoscaler")]
public sealed partial record HorizontalPodAutoscaler : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ObjectMeta? Metadata { get; init; }

    [JsonPropertyName("spec"), Field(2, Required = true, Zero = Zero.Implied)]
    public HorizontalPodAutoscalerSpec? Spec { get; init; }

    [JsonPropertyName("status"), Field(3)]
    public HorizontalPodAutoscalerStatus? Status { get; init; }
}

[ApiType("io.k8s.api.autoscaling.v2.HorizontalPodAutoscalerSpec")]
public sealed partial record HorizontalPodAutoscalerSpec : ApiRecord
{
    [Doc("What is scaled.")]
    [JsonPropertyName("scaleTargetRef"), Field(1, Required = true, Zero = Zero.Implied)]
    public ScaleTargetReference? ScaleTargetRef { get; init; }

    [Doc("The lowest number of replicas.")]
    [Default("1")]
    [JsonPropertyName("minReplicas"), Field(2)]
    public int? MinReplicas { get; init; }

    [Doc("The highest number of replicas.")]
    [JsonPropertyName("maxReplicas"), Field(3, Required = true)]
    public int MaxReplicas { get; init; }

    [Doc("What the number of replicas is computed from. The highest result counts.")]
    [JsonPropertyName("metrics"), Field(4, List = "atomic")]
    public IReadOnlyList<MetricSpec>? Metrics { get; init; }

    [Doc("How fast the target is scaled.")]
    [JsonPropertyName("behavior"), Field(5)]
    public HorizontalPodAutoscalerBehavior? Behavior { get; init; }
}

[ApiType("io.k8s.api.autoscaling.v2.CrossVersionObjectReference")]
public sealed partial record ScaleTargetReference : ApiRecord
{
    [JsonPropertyName("apiVersion"), Field(3)]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind"), Field(1, Required = true)]
    public string Kind { get => field ?? ""; init; }

    [JsonPropertyName("name"), Field(2, Required = true)]
    public string Name { get => field ?? ""; init; }
}

[ApiType("io.k8s.api.autoscaling.v2.HorizontalPodAutoscalerBehavior")]
public sealed partial record HorizontalPodAutoscalerBehavior : ApiRecord
{
    [JsonPropertyName("scaleUp"), Field(1)]
    public HPAScalingRules? ScaleUp { get; init; }

    [JsonPropertyName("scaleDown"), Field(2)]
    public HPAScalingRules? ScaleDown { get; init; }
}

[ApiType("io.k8s.api.autoscaling.v2.HPAScalingRules")]
public sealed partial record HPAScalingRules : ApiRecord
{
    [Doc("Which policy counts: Max, Min or Disabled.")]
    [JsonPropertyName("selectPolicy"), Field(1, Zero = Zero.Kept)]
    public string? SelectPolicy { get; init; }

    [JsonPropertyName("policies"), Field(2, List = "atomic", Zero = Zero.Kept)]
    public IReadOnlyList<HPAScalingPolicy>? Policies { get; init; }

    [Doc("How long earlier recommendations count, so that the number of replicas does not go up and down.")]
    [JsonPropertyName("stabilizationWindowSeconds"), Field(3)]
    public int? StabilizationWindowSeconds { get; init; }

    [Doc("The deviation from the target that is ignored, as a fraction of it.")]
    [JsonPropertyName("tolerance"), Field(4)]
    public Quantity? Tolerance { get; init; }
}

[Doc("A limit for the change within a period.")]
[ApiType("io.k8s.api.autoscaling.v2.HPAScalingPolicy")]
public sealed partial record HPAScalingPolicy : ApiRecord
{
    [Doc("Pods or Percent.")]
    [JsonPropertyName("type"), Field(1, Required = true)]
    public string Type { get => field ?? ""; init; }

    [JsonPropertyName("value"), Field(2, Required = true)]
    public int Value { get; init; }

    [JsonPropertyName("periodSeconds"), Field(3, Required = true)]
    public int PeriodSeconds { get; init; }
}

[ApiType("io.k8s.api.autoscaling.v2.HorizontalPodAutoscalerStatus")]
public sealed partial record HorizontalPodAutoscalerStatus : ApiRecord
{
    [JsonPropertyName("observedGeneration"), Field(1)]
    public long? ObservedGeneration { get; init; }

    [JsonPropertyName("lastScaleTime"), Field(2)]
    public Time? LastScaleTime { get; init; }

    [JsonPropertyName("currentReplicas"), Field(3, Zero = Zero.Omitted)]
    public int? CurrentReplicas { get; init; }

    [JsonPropertyName("desiredReplicas"), Field(4, Required = true)]
    public int DesiredReplicas { get; init; }

    [JsonPropertyName("currentMetrics"), Field(5, List = "atomic", Zero = Zero.Null)]
    public IReadOnlyList<MetricStatus>? CurrentMetrics { get; init; }

    [JsonPropertyName("conditions"), Field(6, MergeKey = "type", Strategy = "merge", List = "map", Keys = ["type"])]
    public IReadOnlyList<HorizontalPodAutoscalerCondition>? Conditions { get; init; }
}

[Doc("AbleToScale, ScalingActive or ScalingLimited.")]
[ApiType("io.k8s.api.autoscaling.v2.HorizontalPodAutoscalerCondition")]
public sealed partial record HorizontalPodAutoscalerCondition : ApiRecord
{
    [JsonPropertyName("type"), Field(1, Required = true)]
    public string Type { get => field ?? ""; init; }

    [JsonPropertyName("status"), Field(2, Required = true)]
    public string Status { get => field ?? ""; init; }

    [JsonPropertyName("lastTransitionTime"), Field(3, Zero = Zero.Null)]
    public Time? LastTransitionTime { get; init; }

    [JsonPropertyName("reason"), Field(4)]
    public string? Reason { get; init; }

    [JsonPropertyName("message"), Field(5)]
    public string? Message { get; init; }
}

[ApiType("io.k8s.api.autoscaling.v2.HorizontalPodAutoscalerList")]
[ApiKind("autoscaling", "v2", "HorizontalPodAutoscalerList")]
public sealed partial record HorizontalPodAutoscalerList : ApiRecord, IKubeList<HorizontalPodAutoscaler>
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ListMeta? Metadata { get; init; }

    [JsonPropertyName("items"), Field(2, Required = true)]
    public IReadOnlyList<HorizontalPodAutoscaler> Items { get => field ?? []; init; }
}
