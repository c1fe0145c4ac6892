using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Machinery.Api.Types.Autoscaling;

[ApiType("io.k8s.api.autoscaling.v2.MetricSpec")]
public sealed partial record MetricSpec : ApiRecord
{
    [Doc("Resource, ContainerResource, Pods, Object or External: the name of the member that is set.")]
    [JsonPropertyName("type"), Field(1, Required = true)]
    public string Type { get => field ?? ""; init; }

    [JsonPropertyName("object"), Field(2)]
    public ObjectMetricSource? Object { get; init; }

    [JsonPropertyName("pods"), Field(3)]
    public PodsMetricSource? Pods { get; init; }

    [JsonPropertyName("resource"), Field(4)]
    public ResourceMetricSource? Resource { get; init; }

    [JsonPropertyName("external"), Field(5)]
    public ExternalMetricSource? External { get; init; }

    [JsonPropertyName("containerResource"), Field(7)]
    public ContainerResourceMetricSource? ContainerResource { get; init; }
}

[Doc("A metric of one object, such as an Ingress.")]
[ApiType("io.k8s.api.autoscaling.v2.ObjectMetricSource")]
public sealed partial record ObjectMetricSource : ApiRecord
{
    [JsonPropertyName("describedObject"), Field(1, Required = true, Zero = Zero.Implied)]
    public ScaleTargetReference? DescribedObject { get; init; }

    [JsonPropertyName("target"), Field(2, Required = true, Zero = Zero.Implied)]
    public MetricTarget? Target { get; init; }

    [JsonPropertyName("metric"), Field(3, Required = true, Zero = Zero.Implied)]
    public MetricIdentifier? Metric { get; init; }
}

[Doc("A metric of each pod.")]
[ApiType("io.k8s.api.autoscaling.v2.PodsMetricSource")]
public sealed partial record PodsMetricSource : ApiRecord
{
    [JsonPropertyName("metric"), Field(1, Required = true, Zero = Zero.Implied)]
    public MetricIdentifier? Metric { get; init; }

    [JsonPropertyName("target"), Field(2, Required = true, Zero = Zero.Implied)]
    public MetricTarget? Target { get; init; }
}

[Doc("CPU or memory of each pod.")]
[ApiType("io.k8s.api.autoscaling.v2.ResourceMetricSource")]
public sealed partial record ResourceMetricSource : ApiRecord
{
    [JsonPropertyName("name"), Field(1, Required = true)]
    public string Name { get => field ?? ""; init; }

    [JsonPropertyName("target"), Field(2, Required = true, Zero = Zero.Implied)]
    public MetricTarget? Target { get; init; }
}

[Doc("CPU or memory of one container of each pod.")]
[ApiType("io.k8s.api.autoscaling.v2.ContainerResourceMetricSource")]
public sealed partial record ContainerResourceMetricSource : ApiRecord
{
    [JsonPropertyName("name"), Field(1, Required = true)]
    public string Name { get => field ?? ""; init; }

    [JsonPropertyName("target"), Field(2, Required = true, Zero = Zero.Implied)]
    public MetricTarget? Target { get; init; }

    [JsonPropertyName("container"), Field(3, Required = true)]
    public string Container { get => field ?? ""; init; }
}

[Doc("A metric that does not belong to an object of the cluster.")]
[ApiType("io.k8s.api.autoscaling.v2.ExternalMetricSource")]
public sealed partial record ExternalMetricSource : ApiRecord
{
    [JsonPropertyName("metric"), Field(1, Required = true, Zero = Zero.Implied)]
    public MetricIdentifier? Metric { get; init; }

    [JsonPropertyName("target"), Field(2, Required = true, Zero = Zero.Implied)]
    public MetricTarget? Target { get; init; }
}

[ApiType("io.k8s.api.autoscaling.v2.MetricIdentifier")]
public sealed partial record MetricIdentifier : ApiRecord
{
    [JsonPropertyName("name"), Field(1, Required = true)]
    public string Name { get => field ?? ""; init; }

    [JsonPropertyName("selector"), Field(2)]
    public LabelSelector? Selector { get; init; }
}

[ApiType("io.k8s.api.autoscaling.v2.MetricTarget")]
public sealed partial record MetricTarget : ApiRecord
{
    [Doc("Utilization, Value or AverageValue.")]
    [JsonPropertyName("type"), Field(1, Required = true)]
    public string Type { get => field ?? ""; init; }

    [JsonPropertyName("value"), Field(2)]
    public Quantity? Value { get; init; }

    [Doc("The average of all pods.")]
    [JsonPropertyName("averageValue"), Field(3)]
    public Quantity? AverageValue { get; init; }

    [Doc("The average of all pods, in percent of their requests.")]
    [JsonPropertyName("averageUtilization"), Field(4)]
    public int? AverageUtilization { get; init; }
}
