using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Api.Types.Core;

[Doc("Ties a pod to a node.")]
[ApiType("io.k8s.api.core.v1.Binding")]
[ApiKind("", "v1", "Binding")]
public sealed partial record Binding : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [Doc("The name and namespace of the pod to bind.")]
    [JsonPropertyName("metadata"), Field(1)]
    public ObjectMeta? Metadata { get; init; }

    [Doc("The node that the pod is assigned to; its name becomes the pod's spec.nodeName.")]
    [JsonPropertyName("target"), Field(2, Required = true, Zero = Zero.Implied)]
    public ObjectReference? Target { get; init; }
}
