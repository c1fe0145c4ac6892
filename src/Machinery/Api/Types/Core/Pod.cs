using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;

namespace MiniKube.Machinery.Api.Types.Core;

[Doc("A group of one or more containers that run together on one node and share its network address and volumes.")]
[ApiType("io.k8s.api.core.v1.Pod")]
[ApiKind("", "v1", "Pod")]
public sealed partial record Pod : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ObjectMeta? Metadata { get; init; }

    [Doc("What should run: containers, volumes, and where and how the pod is scheduled.")]
    [JsonPropertyName("spec"), Field(2, Zero = Zero.Implied)]
    public PodSpec? Spec { get; init; }

    [Doc("What the kubelet last saw of the pod.")]
    [JsonPropertyName("status"), Field(3)]
    public PodStatus? Status { get; init; }
}

[ApiType("io.k8s.api.core.v1.PodList")]
[ApiKind("", "v1", "PodList")]
public sealed partial record PodList : ApiRecord, IKubeList<Pod>
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ListMeta? Metadata { get; init; }

    [JsonPropertyName("items"), Field(2, Required = true)]
    public IReadOnlyList<Pod> Items { get => field ?? []; init; }
}
