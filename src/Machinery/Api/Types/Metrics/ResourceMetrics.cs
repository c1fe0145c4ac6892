using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;

namespace MiniKube.Machinery.Api.Types.Metrics;

/// <summary>The use of CPU and memory by a node: <c>metrics.k8s.io/v1beta1</c>, which an aggregated API server serves.</summary>
public sealed partial record NodeMetrics : ApiRecord
{
    public const string ApiVersion = "metrics.k8s.io/v1beta1";

    [JsonPropertyName("metadata")]
    public ObjectMeta? Metadata { get; init; }

    /// <summary>The end of the interval in which the use was measured.</summary>
    [JsonPropertyName("timestamp")]
    public Time? Timestamp { get; init; }

    /// <summary>The length of the interval, as <c>15s</c>.</summary>
    [JsonPropertyName("window")]
    public string? Window { get; init; }

    [JsonPropertyName("usage")]
    public IReadOnlyDictionary<string, Quantity>? Usage { get; init; }
}

/// <summary>The use of CPU and memory by the containers of a pod.</summary>
public sealed partial record PodMetrics : ApiRecord
{
    [JsonPropertyName("metadata")]
    public ObjectMeta? Metadata { get; init; }

    [JsonPropertyName("timestamp")]
    public Time? Timestamp { get; init; }

    [JsonPropertyName("window")]
    public string? Window { get; init; }

    [JsonPropertyName("containers")]
    public IReadOnlyList<ContainerMetrics> Containers { get => field ?? []; init; }
}

public sealed partial record ContainerMetrics : ApiRecord
{
    [JsonPropertyName("name")]
    public string Name { get => field ?? ""; init; }

    [JsonPropertyName("usage")]
    public IReadOnlyDictionary<string, Quantity>? Usage { get; init; }
}

/// <summary>A list of either kind.</summary>
public sealed partial record MetricsList<T> : ApiRecord
{
    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("metadata")]
    public ListMeta? Metadata { get; init; }

    [JsonPropertyName("items")]
    public IReadOnlyList<T> Items { get => field ?? []; init; }
}
