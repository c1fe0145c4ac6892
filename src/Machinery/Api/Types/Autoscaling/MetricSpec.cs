using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;

namespace MiniKube.Machinery.Api.Types.Autoscaling;

[Doc("One metric by which an autoscaler scales, with the value to aim for.")]
[ApiType("io.k8s.api.autoscaling.v2.MetricSpec")]
public sealed partial record MetricSpec : ApiRecord
{
    [Doc("Resource, ContainerResource, Pods, Object or External: the name of the member that is set.")]
    [JsonPropertyName("type"), Field(1, Required = true)]
    public string Type { get => field ?? ""; init; }

    [Doc("A metric of one other object, such as the requests per second of an Ingress; set if type is Object.")]
    [JsonPropertyName("object"), Field(2)]
    public ObjectMetricSource? Object { get; init; }

    [Doc("A custom metric that each pod reports, averaged over the pods; set if type is Pods.")]
    [JsonPropertyName("pods"), Field(3)]
    public PodsMetricSource? Pods { get; init; }

    [Doc("The CPU or memory use of the pods; set if type is Resource.")]
    [JsonPropertyName("resource"), Field(4)]
    public ResourceMetricSource? Resource { get; init; }

    [Doc("A metric from outside the cluster, such as the length of a queue; set if type is External.")]
    [JsonPropertyName("external"), Field(5)]
    public ExternalMetricSource? External { get; init; }

    [Doc("The CPU or memory use of one container in each pod; set if type is ContainerResource.")]
    [JsonPropertyName("containerResource"), Field(7)]
    public ContainerResourceMetricSource? ContainerResource { get; init; }
}

[Doc("A metric of one object, such as an Ingress.")]
[ApiType("io.k8s.api.autoscaling.v2.ObjectMetricSource")]
public sealed partial record ObjectMetricSource : ApiRecord
{
    [Doc("The object that the metric is about, in the autoscaler's namespace.")]
    [JsonPropertyName("describedObject"), Field(1, Required = true, Zero = Zero.Implied)]
    public ScaleTargetReference? DescribedObject { get; init; }

    [Doc("The value that the autoscaler tries to hold by adding or removing pods.")]
    [JsonPropertyName("target"), Field(2, Required = true, Zero = Zero.Implied)]
    public MetricTarget? Target { get; init; }

    [Doc("Which metric is read from the API custom.metrics.k8s.io.")]
    [JsonPropertyName("metric"), Field(3, Required = true, Zero = Zero.Implied)]
    public MetricIdentifier? Metric { get; init; }
}

[Doc("A metric of each pod.")]
[ApiType("io.k8s.api.autoscaling.v2.PodsMetricSource")]
public sealed partial record PodsMetricSource : ApiRecord
{
    [Doc("Which metric is read from the API custom.metrics.k8s.io.")]
    [JsonPropertyName("metric"), Field(1, Required = true, Zero = Zero.Implied)]
    public MetricIdentifier? Metric { get; init; }

    [Doc("The value that the autoscaler tries to hold by adding or removing pods.")]
    [JsonPropertyName("target"), Field(2, Required = true, Zero = Zero.Implied)]
    public MetricTarget? Target { get; init; }
}

[Doc("CPU or memory of each pod.")]
[ApiType("io.k8s.api.autoscaling.v2.ResourceMetricSource")]
public sealed partial record ResourceMetricSource : ApiRecord
{
    [Doc("The resource that is measured: cpu or memory.")]
    [JsonPropertyName("name"), Field(1, Required = true)]
    public string Name { get => field ?? ""; init; }

    [Doc("The value that the autoscaler tries to hold by adding or removing pods.")]
    [JsonPropertyName("target"), Field(2, Required = true, Zero = Zero.Implied)]
    public MetricTarget? Target { get; init; }
}

[Doc("CPU or memory of one container of each pod.")]
[ApiType("io.k8s.api.autoscaling.v2.ContainerResourceMetricSource")]
public sealed partial record ContainerResourceMetricSource : ApiRecord
{
    [Doc("The resource that is measured: cpu or memory.")]
    [JsonPropertyName("name"), Field(1, Required = true)]
    public string Name { get => field ?? ""; init; }

    [Doc("The value that the autoscaler tries to hold by adding or removing pods.")]
    [JsonPropertyName("target"), Field(2, Required = true, Zero = Zero.Implied)]
    public MetricTarget? Target { get; init; }

    [Doc("Which container of each pod is measured; the others are ignored.")]
    [JsonPropertyName("container"), Field(3, Required = true)]
    public string Container { get => field ?? ""; init; }
}

[Doc("A metric that does not belong to an object of the cluster.")]
[ApiType("io.k8s.api.autoscaling.v2.ExternalMetricSource")]
public sealed partial record ExternalMetricSource : ApiRecord
{
    [Doc("Which metric is read from the API external.metrics.k8s.io.")]
    [JsonPropertyName("metric"), Field(1, Required = true, Zero = Zero.Implied)]
    public MetricIdentifier? Metric { get; init; }

    [Doc("The value that the autoscaler tries to hold by adding or removing pods.")]
    [JsonPropertyName("target"), Field(2, Required = true, Zero = Zero.Implied)]
    public MetricTarget? Target { get; init; }
}

[Doc("Picks a custom or external metric by its name and labels.")]
[ApiType("io.k8s.api.autoscaling.v2.MetricIdentifier")]
public sealed partial record MetricIdentifier : ApiRecord
{
    [Doc("The name under which the metrics API offers the metric, such as requests_per_second.")]
    [JsonPropertyName("name"), Field(1, Required = true)]
    public string Name { get => field ?? ""; init; }

    [Doc("Narrows the metric to the series with these labels; all series if unset.")]
    [JsonPropertyName("selector"), Field(2)]
    public LabelSelector? Selector { get; init; }
}

[Doc("The value of a metric that an autoscaler aims for. Set the member that type names.")]
[ApiType("io.k8s.api.autoscaling.v2.MetricTarget")]
public sealed partial record MetricTarget : ApiRecord
{
    [Doc("Utilization, Value or AverageValue.")]
    [JsonPropertyName("type"), Field(1, Required = true)]
    public string Type { get => field ?? ""; init; }

    [Doc("The total to aim for, regardless of the number of pods.")]
    [JsonPropertyName("value"), Field(2)]
    public Quantity? Value { get; init; }

    [Doc("The average of all pods.")]
    [JsonPropertyName("averageValue"), Field(3)]
    public Quantity? AverageValue { get; init; }

    [Doc("The average of all pods, in percent of their requests.")]
    [JsonPropertyName("averageUtilization"), Field(4)]
    public int? AverageUtilization { get; init; }
}
