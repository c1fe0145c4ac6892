using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Api.Types.Policy;

[Doc("Asks to remove a pod within the limits of its budget.")]
[ApiType("io.k8s.api.policy.v1.Eviction")]
[ApiKind("policy", "v1", "Eviction")]
public sealed partial record Eviction : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [Doc("The name and namespace of the pod to evict.")]
    [JsonPropertyName("metadata"), Field(1)]
    public ObjectMeta? Metadata { get; init; }

    [Doc("How the pod is deleted if the eviction is allowed, such as its grace period.")]
    [JsonPropertyName("deleteOptions"), Field(2)]
    public DeleteOptions? DeleteOptions { get; init; }
}
