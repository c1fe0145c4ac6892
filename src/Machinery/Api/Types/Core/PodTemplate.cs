using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Api.Types.Core;

[Doc("A standalone template for pods.")]
[ApiType("io.k8s.api.core.v1.PodTemplate")]
[ApiKind("", "v1", "PodTemplate")]
public sealed partial record PodTemplate : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ObjectMeta? Metadata { get; init; }

    [Doc("The labels, annotations and spec for pods that are made from this object.")]
    [JsonPropertyName("template"), Field(2, Zero = Zero.Implied)]
    public PodTemplateSpec? Template { get; init; }
}

[Doc("Labels, annotations and spec that a controller gives the pods it creates.")]
[ApiType("io.k8s.api.core.v1.PodTemplateSpec")]
public sealed partial record PodTemplateSpec : ApiRecord
{
    [Doc("The labels and annotations that each pod gets. The labels must match the controller's selector.")]
    [JsonPropertyName("metadata"), Field(1, Zero = Zero.Implied)]
    public ObjectMeta? Metadata { get; init; }

    [Doc("The spec of the pods made from this template.")]
    [JsonPropertyName("spec"), Field(2, Zero = Zero.Implied)]
    public PodSpec? Spec { get; init; }
}

[ApiType("io.k8s.api.core.v1.PodTemplateList")]
[ApiKind("", "v1", "PodTemplateList")]
public sealed partial record PodTemplateList : ApiRecord, IKubeList<PodTemplate>
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ListMeta? Metadata { get; init; }

    [JsonPropertyName("items"), Field(2, Required = true)]
    public IReadOnlyList<PodTemplate> Items { get => field ?? []; init; }
}
