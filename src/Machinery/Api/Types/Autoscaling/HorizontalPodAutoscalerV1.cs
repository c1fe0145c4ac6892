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

    [Doc("The workload to scale, its bounds, and the load to aim for.")]
    [JsonPropertyName("spec"), Field(2, Required = true, Zero = Zero.Implied)]
    public HorizontalPodAutoscalerSpecV1? Spec { get; init; }

    [Doc("The load that was last measured, and the number of replicas that follows from it.")]
    [JsonPropertyName("status"), Field(3)]
    public HorizontalPodAutoscalerStatusV1? Status { get; init; }
}

[Doc("The workload that an autoscaler scales, and the CPU use that it aims for.")]
[ApiType("io.k8s.api.autoscaling.v1.HorizontalPodAutoscalerSpec")]
public sealed partial record HorizontalPodAutoscalerSpecV1 : ApiRecord
{
    [Doc("The workload whose replicas are adjusted, such as a Deployment. It must have a scale subresource.")]
    [JsonPropertyName("scaleTargetRef"), Field(1, Required = true, Zero = Zero.Implied)]
    public CrossVersionObjectReference? ScaleTargetRef { get; init; }

    [Doc("The autoscaler does not scale below this number of replicas; 1 by default.")]
    [Default("1")]
    [JsonPropertyName("minReplicas"), Field(2)]
    public int? MinReplicas { get; init; }

    [Doc("The autoscaler does not scale above this number of replicas.")]
    [JsonPropertyName("maxReplicas"), Field(3, Required = true)]
    public int MaxReplicas { get; init; }

    [Doc("The average CPU use to aim for, in percent of the pods' CPU requests; 80 if unset.")]
    [JsonPropertyName("targetCPUUtilizationPercentage"), Field(4)]
    public int? TargetCPUUtilizationPercentage { get; init; }
}

[Doc("What an autoscaler last measured and decided.")]
[ApiType("io.k8s.api.autoscaling.v1.HorizontalPodAutoscalerStatus")]
public sealed partial record HorizontalPodAutoscalerStatusV1 : ApiRecord
{
    [JsonPropertyName("observedGeneration"), Field(1)]
    public long? ObservedGeneration { get; init; }

    [Doc("When the autoscaler last changed the number of replicas.")]
    [JsonPropertyName("lastScaleTime"), Field(2)]
    public Time? LastScaleTime { get; init; }

    [Doc("How many replicas the workload had at the last check.")]
    [JsonPropertyName("currentReplicas"), Field(3, Required = true)]
    public int CurrentReplicas { get; init; }

    [Doc("How many replicas the autoscaler last decided on.")]
    [JsonPropertyName("desiredReplicas"), Field(4, Required = true)]
    public int DesiredReplicas { get; init; }

    [Doc("The average CPU use that was last measured, in percent of the pods' CPU requests.")]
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

[Doc("Names an object in the autoscaler's namespace.")]
[ApiType("io.k8s.api.autoscaling.v1.CrossVersionObjectReference", MapType = "atomic")]
public sealed partial record CrossVersionObjectReference : ApiRecord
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
