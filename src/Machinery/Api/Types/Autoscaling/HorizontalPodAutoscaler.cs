using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;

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

    [Doc("The workload to scale, its bounds, and the load to aim for.")]
    [JsonPropertyName("spec"), Field(2, Required = true, Zero = Zero.Implied)]
    public HorizontalPodAutoscalerSpec? Spec { get; init; }

    [Doc("The load that was last measured, and the number of replicas that follows from it.")]
    [JsonPropertyName("status"), Field(3)]
    public HorizontalPodAutoscalerStatus? Status { get; init; }
}

[Doc("The workload that an autoscaler scales, and the metrics by which it does so.")]
[ApiType("io.k8s.api.autoscaling.v2.HorizontalPodAutoscalerSpec")]
public sealed partial record HorizontalPodAutoscalerSpec : ApiRecord
{
    [Doc("The workload whose replicas are adjusted, such as a Deployment. It must have a scale subresource.")]
    [JsonPropertyName("scaleTargetRef"), Field(1, Required = true, Zero = Zero.Implied)]
    public ScaleTargetReference? ScaleTargetRef { get; init; }

    [Doc("The autoscaler does not scale below this number of replicas; 1 by default.")]
    [Default("1")]
    [JsonPropertyName("minReplicas"), Field(2)]
    public int? MinReplicas { get; init; }

    [Doc("The autoscaler does not scale above this number of replicas.")]
    [JsonPropertyName("maxReplicas"), Field(3, Required = true)]
    public int MaxReplicas { get; init; }

    [Doc("What the number of replicas is computed from. The highest result counts.")]
    [JsonPropertyName("metrics"), Field(4, List = "atomic")]
    public IReadOnlyList<MetricSpec>? Metrics { get; init; }

    [Doc("How fast the target is scaled.")]
    [JsonPropertyName("behavior"), Field(5)]
    public HorizontalPodAutoscalerBehavior? Behavior { get; init; }
}

[Doc("Names an object in the autoscaler's namespace.")]
[ApiType("io.k8s.api.autoscaling.v2.CrossVersionObjectReference")]
public sealed partial record ScaleTargetReference : ApiRecord
{
    [Doc("The group and version of the object, such as apps/v1.")]
    [JsonPropertyName("apiVersion"), Field(3)]
    public string? ApiVersion { get; init; }

    [Doc("The kind of the object, such as Deployment.")]
    [JsonPropertyName("kind"), Field(1, Required = true)]
    public string Kind { get => field ?? ""; init; }

    [Doc("The object's metadata.name.")]
    [JsonPropertyName("name"), Field(2, Required = true)]
    public string Name { get => field ?? ""; init; }
}

[Doc("Limits the speed of scaling, separately for each direction.")]
[ApiType("io.k8s.api.autoscaling.v2.HorizontalPodAutoscalerBehavior")]
public sealed partial record HorizontalPodAutoscalerBehavior : ApiRecord
{
    [Doc("The limits for adding pods. By default, every 15 seconds the replicas may double or grow by 4, whichever is more.")]
    [JsonPropertyName("scaleUp"), Field(1)]
    public HPAScalingRules? ScaleUp { get; init; }

    [Doc("The limits for removing pods. By default, any number may go once the load has been low for 300 seconds.")]
    [JsonPropertyName("scaleDown"), Field(2)]
    public HPAScalingRules? ScaleDown { get; init; }
}

[Doc("How fast, and after how long, an autoscaler scales in one direction.")]
[ApiType("io.k8s.api.autoscaling.v2.HPAScalingRules")]
public sealed partial record HPAScalingRules : ApiRecord
{
    [Doc("Which policy counts: Max, Min or Disabled.")]
    [JsonPropertyName("selectPolicy"), Field(1, Zero = Zero.Kept)]
    public string? SelectPolicy { get; init; }

    [Doc("Limits for the change within a period; selectPolicy chooses among them.")]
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

    [Doc("The largest change within the period, in pods or in percent according to type; above 0.")]
    [JsonPropertyName("value"), Field(2, Required = true)]
    public int Value { get; init; }

    [Doc("The length of the period in seconds, from 1 to 1800.")]
    [JsonPropertyName("periodSeconds"), Field(3, Required = true)]
    public int PeriodSeconds { get; init; }
}

[Doc("What an autoscaler last measured and decided.")]
[ApiType("io.k8s.api.autoscaling.v2.HorizontalPodAutoscalerStatus")]
public sealed partial record HorizontalPodAutoscalerStatus : ApiRecord
{
    [JsonPropertyName("observedGeneration"), Field(1)]
    public long? ObservedGeneration { get; init; }

    [Doc("When the autoscaler last changed the number of replicas.")]
    [JsonPropertyName("lastScaleTime"), Field(2)]
    public Time? LastScaleTime { get; init; }

    [Doc("How many replicas the workload had at the last check.")]
    [JsonPropertyName("currentReplicas"), Field(3, Zero = Zero.Omitted)]
    public int? CurrentReplicas { get; init; }

    [Doc("How many replicas the autoscaler last decided on.")]
    [JsonPropertyName("desiredReplicas"), Field(4, Required = true)]
    public int DesiredReplicas { get; init; }

    [Doc("The latest value of each metric in the spec.")]
    [JsonPropertyName("currentMetrics"), Field(5, List = "atomic", Zero = Zero.Null)]
    public IReadOnlyList<MetricStatus>? CurrentMetrics { get; init; }

    [Doc("Whether the autoscaler can scale, whether it gets its metrics, and whether a bound holds it back.")]
    [JsonPropertyName("conditions"), Field(6, MergeKey = "type", Strategy = "merge", List = "map", Keys = ["type"])]
    public IReadOnlyList<HorizontalPodAutoscalerCondition>? Conditions { get; init; }
}

[Doc("One aspect of an autoscaler's state, such as whether it gets its metrics.")]
[ApiType("io.k8s.api.autoscaling.v2.HorizontalPodAutoscalerCondition")]
public sealed partial record HorizontalPodAutoscalerCondition : ApiRecord
{
    [Doc("The aspect, such as AbleToScale, ScalingActive or ScalingLimited.")]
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

    [Doc("The generation of the autoscaler for which the condition was set.")]
    [JsonPropertyName("observedGeneration"), Field(6)]
    public long? ObservedGeneration { get; init; }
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
