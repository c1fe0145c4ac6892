using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Machinery.Api.Types.Autoscaling;

[Doc("The current value of a metric.")]
[ApiType("io.k8s.api.autoscaling.v2.MetricStatus")]
public sealed partial record MetricStatus : ApiRecord
{
    [JsonPropertyName("type"), Field(1, Required = true)]
    public string Type { get => field ?? ""; init; }

    [JsonPropertyName("object"), Field(2)]
    public ObjectMetricStatus? Object { get; init; }

    [JsonPropertyName("pods"), Field(3)]
    public PodsMetricStatus? Pods { get; init; }

    [JsonPropertyName("resource"), Field(4)]
    public ResourceMetricStatus? Resource { get; init; }

    [JsonPropertyName("external"), Field(5)]
    public ExternalMetricStatus? External { get; init; }

    [JsonPropertyName("containerResource"), Field(7)]
    public ContainerResourceMetricStatus? ContainerResource { get; init; }
}

[ApiType("io.k8s.api.autoscaling.v2.ObjectMetricStatus")]
public sealed partial record ObjectMetricStatus : ApiRecord
{
    [JsonPropertyName("metric"), Field(1, Required = true, Zero = Zero.Implied)]
    public MetricIdentifier? Metric { get; init; }

    [JsonPropertyName("current"), Field(2, Required = true, Zero = Zero.Implied)]
    public MetricValueStatus? Current { get; init; }

    [JsonPropertyName("describedObject"), Field(3, Required = true, Zero = Zero.Implied)]
    public ScaleTargetReference? DescribedObject { get; init; }
}

[ApiType("io.k8s.api.autoscaling.v2.PodsMetricStatus")]
public sealed partial record PodsMetricStatus : ApiRecord
{
    [JsonPropertyName("metric"), Field(1, Required = true, Zero = Zero.Implied)]
    public MetricIdentifier? Metric { get; init; }

    [JsonPropertyName("current"), Field(2, Required = true, Zero = Zero.Implied)]
    public MetricValueStatus? Current { get; init; }
}

[ApiType("io.k8s.api.autoscaling.v2.ResourceMetricStatus")]
public sealed partial record ResourceMetricStatus : ApiRecord
{
    [JsonPropertyName("name"), Field(1, Required = true)]
    public string Name { get => field ?? ""; init; }

    [JsonPropertyName("current"), Field(2, Required = true, Zero = Zero.Implied)]
    public MetricValueStatus? Current { get; init; }
}

[ApiType("io.k8s.api.autoscaling.v2.ContainerResourceMetricStatus")]
public sealed partial record ContainerResourceMetricStatus : ApiRecord
{
    [JsonPropertyName("name"), Field(1, Required = true)]
    public string Name { get => field ?? ""; init; }

    [JsonPropertyName("current"), Field(2, Required = true, Zero = Zero.Implied)]
    public MetricValueStatus? Current { get; init; }

    [JsonPropertyName("container"), Field(3, Required = true)]
    public string Container { get => field ?? ""; init; }
}

[ApiType("io.k8s.api.autoscaling.v2.ExternalMetricStatus")]
public sealed partial record ExternalMetricStatus : ApiRecord
{
    [JsonPropertyName("metric"), Field(1, Required = true, Zero = Zero.Implied)]
    public MetricIdentifier? Metric { get; init; }

    [JsonPropertyName("current"), Field(2, Required = true, Zero = Zero.Implied)]
    public MetricValueStatus? Current { get; init; }
}

[ApiType("io.k8s.api.autoscaling.v2.MetricValueStatus")]
public sealed partial record MetricValueStatus : ApiRecord
{
    [JsonPropertyName("value"), Field(1)]
    public Quantity? Value { get; init; }

    [JsonPropertyName("averageValue"), Field(2)]
    public Quantity? AverageValue { get; init; }

    [JsonPropertyName("averageUtilization"), Field(3)]
    public int? AverageUtilization { get; init; }
}
