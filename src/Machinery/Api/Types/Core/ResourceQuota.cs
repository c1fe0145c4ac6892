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

    [Doc("The limits, and the objects that count toward them.")]
    [JsonPropertyName("spec"), Field(2, Zero = Zero.Implied)]
    public ResourceQuotaSpec? Spec { get; init; }

    [Doc("The cap in force and what is used.")]
    [JsonPropertyName("status"), Field(3)]
    public ResourceQuotaStatus? Status { get; init; }
}

[Doc("Limits for the sum of resources and the number of objects in a namespace. A request that would exceed one is refused.")]
[ApiType("io.k8s.api.core.v1.ResourceQuotaSpec")]
public sealed partial record ResourceQuotaSpec : ApiRecord
{
    [Doc("The cap for each named resource.")]
    [JsonPropertyName("hard"), Field(1)]
    public IReadOnlyDictionary<string, Quantity>? Hard { get; init; }

    [Doc("Which objects are counted.")]
    [JsonPropertyName("scopes"), Field(2, List = "atomic")]
    public IReadOnlyList<string>? Scopes { get; init; }

    [Doc("Counts only the objects that match, such as the pods of one PriorityClass.")]
    [JsonPropertyName("scopeSelector"), Field(3)]
    public ScopeSelector? ScopeSelector { get; init; }
}

[Doc("The limits of a quota beside what the namespace uses now.")]
[ApiType("io.k8s.api.core.v1.ResourceQuotaStatus")]
public sealed partial record ResourceQuotaStatus : ApiRecord
{
    [Doc("The limits that are being enforced, which the controller copies from the spec.")]
    [JsonPropertyName("hard"), Field(1)]
    public IReadOnlyDictionary<string, Quantity>? Hard { get; init; }

    [Doc("How much of each limited resource the namespace uses now.")]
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

[Doc("Chooses the objects that count toward a quota.")]
[ApiType("io.k8s.api.core.v1.ScopeSelector", MapType = "atomic")]
public sealed partial record ScopeSelector : ApiRecord
{
    [Doc("Tests that an object must all pass to be counted.")]
    [JsonPropertyName("matchExpressions"), Field(1, List = "atomic")]
    public IReadOnlyList<ScopedResourceSelectorRequirement>? MatchExpressions { get; init; }
}

[Doc("One test of whether an object counts toward a quota.")]
[ApiType("io.k8s.api.core.v1.ScopedResourceSelectorRequirement")]
public sealed partial record ScopedResourceSelectorRequirement : ApiRecord
{
    [Doc("The property to test, such as PriorityClass, BestEffort or Terminating.")]
    [JsonPropertyName("scopeName"), Field(1, Required = true)]
    public string ScopeName { get => field ?? ""; init; }

    [Doc("How the scope relates to the values.")]
    [Enum("DoesNotExist", "Exists", "In", "NotIn")]
    [JsonPropertyName("operator"), Field(2, Required = true)]
    public string Operator { get => field ?? ""; init; }

    [Doc("The names of the classes to compare with, for In and NotIn; empty for Exists and DoesNotExist.")]
    [JsonPropertyName("values"), Field(3, List = "atomic")]
    public IReadOnlyList<string>? Values { get; init; }
}
