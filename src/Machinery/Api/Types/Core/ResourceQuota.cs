using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Machinery.Api.Types.Core;

[Doc("A cap on what a namespace may use in all.")]
[ApiType("io.k8s.api.core.v1.ResourceQuota")]
[ApiKind("", "v1", "ResourceQuota")]
public sealed partial record ResourceQuota : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ObjectMeta? Metadata { get; init; }

    [Doc("The cap.")]
    [JsonPropertyName("spec"), Field(2, Zero = Zero.Implied)]
    public ResourceQuotaSpec? Spec { get; init; }

    [Doc("The cap in force and what is used.")]
    [JsonPropertyName("status"), Field(3)]
    public ResourceQuotaStatus? Status { get; init; }
}

[ApiType("io.k8s.api.core.v1.ResourceQuotaSpec")]
public sealed partial record ResourceQuotaSpec : ApiRecord
{
    [Doc("The cap for each named resource.")]
    [JsonPropertyName("hard"), Field(1)]
    public IReadOnlyDictionary<string, Quantity>? Hard { get; init; }

    [Doc("Which objects are counted.")]
    [JsonPropertyName("scopes"), Field(2, List = "atomic")]
    public IReadOnlyList<string>? Scopes { get; init; }

    [JsonPropertyName("scopeSelector"), Field(3)]
    public ScopeSelector? ScopeSelector { get; init; }
}

[ApiType("io.k8s.api.core.v1.ResourceQuotaStatus")]
public sealed partial record ResourceQuotaStatus : ApiRecord
{
    [JsonPropertyName("hard"), Field(1)]
    public IReadOnlyDictionary<string, Quantity>? Hard { get; init; }

    [JsonPropertyName("used"), Field(2)]
    public IReadOnlyDictionary<string, Quantity>? Used { get; init; }
}

[ApiType("io.k8s.api.core.v1.ResourceQuotaList")]
[ApiKind("", "v1", "ResourceQuotaList")]
public sealed partial record ResourceQuotaList : ApiRecord, IKubeList<ResourceQuota>
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ListMeta? Metadata { get; init; }

    [JsonPropertyName("items"), Field(2, Required = true)]
    public IReadOnlyList<ResourceQuota> Items { get => field ?? []; init; }
}

[ApiType("io.k8s.api.core.v1.ScopeSelector", MapType = "atomic")]
public sealed partial record ScopeSelector : ApiRecord
{
    [JsonPropertyName("matchExpressions"), Field(1, List = "atomic")]
    public IReadOnlyList<ScopedResourceSelectorRequirement>? MatchExpressions { get; init; }
}

[ApiType("io.k8s.api.core.v1.ScopedResourceSelectorRequirement")]
public sealed partial record ScopedResourceSelectorRequirement : ApiRecord
{
    [JsonPropertyName("scopeName"), Field(1, Required = true)]
    public string ScopeName { get => field ?? ""; init; }

    [Doc("How the scope relates to the values.")]
    [Enum("DoesNotExist", "Exists", "In", "NotIn")]
    [JsonPropertyName("operator"), Field(2, Required = true)]
    public string Operator { get => field ?? ""; init; }

    [JsonPropertyName("values"), Field(3, List = "atomic")]
    public IReadOnlyList<string>? Values { get; init; }
}
