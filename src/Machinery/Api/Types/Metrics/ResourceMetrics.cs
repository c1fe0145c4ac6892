using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;

namespace MiniKube.Machinery.Api.Types.Metrics;

/// <summary>The use of CPU and memory by a node: <c>metrics.k8s.io/v1beta1</c>, which an aggregated API server serves.</summary>
[Doc("How much CPU and memory a node uses, as kubectl top node shows it.")]
public sealed partial record NodeMetrics : ApiRecord
{
    public const string ApiVersion = "metrics.k8s.io/v1beta1";

    [Doc("The name of the node that was measured.")]
    [JsonPropertyName("metadata")]
    public ObjectMeta? Metadata { get; init; }

    [Doc("The end of the interval in which the use was measured.")]
    [JsonPropertyName("timestamp")]
    public Time? Timestamp { get; init; }

    [Doc("The length of the interval in which the use was measured, such as 15s.")]
    [JsonPropertyName("window")]
    public string? Window { get; init; }

    [Doc("The node's average cpu use during the window, in cores, and its working set of memory, in bytes.")]
    [JsonPropertyName("usage")]
    public IReadOnlyDictionary<string, Quantity>? Usage { get; init; }
}

[Doc("How much CPU and memory the containers of a pod use, as kubectl top pod and autoscalers read it.")]
public sealed partial record PodMetrics : ApiRecord
{
    [Doc("The name and namespace of the pod that was measured.")]
    [JsonPropertyName("metadata")]
    public ObjectMeta? Metadata { get; init; }

    [Doc("The end of the interval in which the use was measured.")]
    [JsonPropertyName("timestamp")]
    public Time? Timestamp { get; init; }

    [Doc("The length of the interval in which the use was measured, such as 15s.")]
    [JsonPropertyName("window")]
    public string? Window { get; init; }

    [Doc("One entry for each running container of the pod.")]
    [JsonPropertyName("containers")]
    public IReadOnlyList<ContainerMetrics> Containers { get => field ?? []; init; }
}

[Doc("How much CPU and memory one container uses.")]
public sealed partial record ContainerMetrics : ApiRecord
{
    [Doc("The container, as the pod's spec names it.")]
    [JsonPropertyName("name")]
    public string Name { get => field ?? ""; init; }

    [Doc("The container's average cpu use during the window, in cores, and its working set of memory, in bytes.")]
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
