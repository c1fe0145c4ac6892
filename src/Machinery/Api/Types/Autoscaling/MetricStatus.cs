using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;

namespace MiniKube.Machinery.Api.Types.Autoscaling;

[Doc("The current value of a metric.")]
[ApiType("io.k8s.api.autoscaling.v2.MetricStatus")]
public sealed partial record MetricStatus : ApiRecord
{
    [Doc("Resource, ContainerResource, Pods, Object or External: the name of the member that is set.")]
    [JsonPropertyName("type"), Field(1, Required = true)]
    public string Type { get => field ?? ""; init; }

    [Doc("A metric of one other object, such as the requests per second of an Ingress; set if type is Object.")]
    [JsonPropertyName("object"), Field(2)]
    public ObjectMetricStatus? Object { get; init; }

    [Doc("A custom metric that each pod reports, averaged over the pods; set if type is Pods.")]
    [JsonPropertyName("pods"), Field(3)]
    public PodsMetricStatus? Pods { get; init; }

    [Doc("The CPU or memory use of the pods; set if type is Resource.")]
    [JsonPropertyName("resource"), Field(4)]
    public ResourceMetricStatus? Resource { get; init; }

    [Doc("A metric from outside the cluster, such as the length of a queue; set if type is External.")]
    [JsonPropertyName("external"), Field(5)]
    public ExternalMetricStatus? External { get; init; }

    [Doc("The CPU or memory use of one container in each pod; set if type is ContainerResource.")]
    [JsonPropertyName("containerResource"), Field(7)]
    public ContainerResourceMetricStatus? ContainerResource { get; init; }
}

[Doc("The latest value of a metric of one object.")]
[ApiType("io.k8s.api.autoscaling.v2.ObjectMetricStatus")]
public sealed partial record ObjectMetricStatus : ApiRecord
{
    [Doc("Which metric is read from the API custom.metrics.k8s.io.")]
    [JsonPropertyName("metric"), Field(1, Required = true, Zero = Zero.Implied)]
    public MetricIdentifier? Metric { get; init; }

    [Doc("The value that the autoscaler last read.")]
    [JsonPropertyName("current"), Field(2, Required = true, Zero = Zero.Implied)]
    public MetricValueStatus? Current { get; init; }

    [Doc("The object that the metric is about, in the autoscaler's namespace.")]
    [JsonPropertyName("describedObject"), Field(3, Required = true, Zero = Zero.Implied)]
    public ScaleTargetReference? DescribedObject { get; init; }
}

[Doc("The latest average of a metric that each pod reports.")]
[ApiType("io.k8s.api.autoscaling.v2.PodsMetricStatus")]
public sealed partial record PodsMetricStatus : ApiRecord
{
    [Doc("Which metric is read from the API custom.metrics.k8s.io.")]
    [JsonPropertyName("metric"), Field(1, Required = true, Zero = Zero.Implied)]
    public MetricIdentifier? Metric { get; init; }

    [Doc("The value that the autoscaler last read.")]
    [JsonPropertyName("current"), Field(2, Required = true, Zero = Zero.Implied)]
    public MetricValueStatus? Current { get; init; }
}

[Doc("The latest CPU or memory use of the pods.")]
[ApiType("io.k8s.api.autoscaling.v2.ResourceMetricStatus")]
public sealed partial record ResourceMetricStatus : ApiRecord
{
    [Doc("The resource that is measured: cpu or memory.")]
    [JsonPropertyName("name"), Field(1, Required = true)]
    public string Name { get => field ?? ""; init; }

    [Doc("The value that the autoscaler last read.")]
    [JsonPropertyName("current"), Field(2, Required = true, Zero = Zero.Implied)]
    public MetricValueStatus? Current { get; init; }
}

[Doc("The latest CPU or memory use of one container in each pod.")]
[ApiType("io.k8s.api.autoscaling.v2.ContainerResourceMetricStatus")]
public sealed partial record ContainerResourceMetricStatus : ApiRecord
{
    [Doc("The resource that is measured: cpu or memory.")]
    [JsonPropertyName("name"), Field(1, Required = true)]
    public string Name { get => field ?? ""; init; }

    [Doc("The value that the autoscaler last read.")]
    [JsonPropertyName("current"), Field(2, Required = true, Zero = Zero.Implied)]
    public MetricValueStatus? Current { get; init; }

    [Doc("Which container of each pod is measured; the others are ignored.")]
    [JsonPropertyName("container"), Field(3, Required = true)]
    public string Container { get => field ?? ""; init; }
}

[Doc("The latest value of a metric from outside the cluster.")]
[ApiType("io.k8s.api.autoscaling.v2.ExternalMetricStatus")]
public sealed partial record ExternalMetricStatus : ApiRecord
{
    [Doc("Which metric is read from the API external.metrics.k8s.io.")]
    [JsonPropertyName("metric"), Field(1, Required = true, Zero = Zero.Implied)]
    public MetricIdentifier? Metric { get; init; }

    [Doc("The value that the autoscaler last read.")]
    [JsonPropertyName("current"), Field(2, Required = true, Zero = Zero.Implied)]
    public MetricValueStatus? Current { get; init; }
}

[Doc("A measured value, as a total or for each pod.")]
[ApiType("io.k8s.api.autoscaling.v2.MetricValueStatus")]
public sealed partial record MetricValueStatus : ApiRecord
{
    [Doc("The total that was measured, regardless of the number of pods.")]
    [JsonPropertyName("value"), Field(1)]
    public Quantity? Value { get; init; }

    [Doc("The measured value for each pod, on average.")]
    [JsonPropertyName("averageValue"), Field(2)]
    public Quantity? AverageValue { get; init; }

    [Doc("The pods' average use of a resource, in percent of their requests.")]
    [JsonPropertyName("averageUtilization"), Field(3)]
    public int? AverageUtilization { get; init; }
}
