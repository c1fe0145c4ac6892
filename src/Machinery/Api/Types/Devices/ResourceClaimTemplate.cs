using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Api.Types.Devices;

[Doc("A description from which a claim is created for each pod that refers to it.")]
[ApiType("io.k8s.api.resource.v1.ResourceClaimTemplate")]
[ApiKind("resource.k8s.io", "v1", "ResourceClaimTemplate")]
public sealed partial record ResourceClaimTemplate : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ObjectMeta? Metadata { get; init; }

    [Doc("The claim to create. It cannot be changed.")]
    [JsonPropertyName("spec"), Field(2, Zero = Zero.Implied)]
    public ResourceClaimTemplateSpec? Spec { get; init; }
}

[Doc("The ResourceClaim that is created for each pod that refers to the template.")]
[ApiType("io.k8s.api.resource.v1.ResourceClaimTemplateSpec")]
public sealed partial record ResourceClaimTemplateSpec : ApiRecord
{
    [Doc("Labels and annotations of the claim.")]
    [JsonPropertyName("metadata"), Field(1, Zero = Zero.Implied)]
    public ObjectMeta? Metadata { get; init; }

    [Doc("The devices that each claim asks for.")]
    [JsonPropertyName("spec"), Field(2, Zero = Zero.Implied)]
    public ResourceClaimSpec? Spec { get; init; }
}

[ApiType("io.k8s.api.resource.v1.ResourceClaimTemplateList")]
[ApiKind("resource.k8s.io", "v1", "ResourceClaimTemplateList")]
public sealed partial record ResourceClaimTemplateList : ApiRecord, IKubeList<ResourceClaimTemplate>
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ListMeta? Metadata { get; init; }

    [JsonPropertyName("items"), Field(2, Required = true)]
    public IReadOnlyList<ResourceClaimTemplate> Items { get => field ?? []; init; }
}
