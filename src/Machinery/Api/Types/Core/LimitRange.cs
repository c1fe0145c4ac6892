using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;

namespace MiniKube.Machinery.Api.Types.Core;

[Doc("Bounds and defaults for resources of pods, containers and claims in a namespace.")]
[ApiType("io.k8s.api.core.v1.LimitRange")]
[ApiKind("", "v1", "LimitRange")]
public sealed partial record LimitRange : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ObjectMeta? Metadata { get; init; }

    [Doc("The bounds and defaults that are applied when objects are created in the namespace.")]
    [JsonPropertyName("spec"), Field(2, Zero = Zero.Implied)]
    public LimitRangeSpec? Spec { get; init; }
}

[Doc("The bounds and defaults of a LimitRange. Objects that already exist are not changed.")]
[ApiType("io.k8s.api.core.v1.LimitRangeSpec")]
public sealed partial record LimitRangeSpec : ApiRecord
{
    [Doc("One item per type of object.")]
    [JsonPropertyName("limits"), Field(1, Required = true, List = "atomic", Zero = Zero.Null)]
    public IReadOnlyList<LimitRangeItem> Limits { get => field ?? []; init; }
}

[ApiType("io.k8s.api.core.v1.LimitRangeList")]
[ApiKind("", "v1", "LimitRangeList")]
public sealed partial record LimitRangeList : ApiRecord, IKubeList<LimitRange>
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ListMeta? Metadata { get; init; }

    [JsonPropertyName("items"), Field(2, Required = true)]
    public IReadOnlyList<LimitRange> Items { get => field ?? []; init; }
}

[Doc("The bounds and defaults for each container, each pod or each claim.")]
[ApiType("io.k8s.api.core.v1.LimitRangeItem")]
public sealed partial record LimitRangeItem : ApiRecord
{
    [Doc("Container, Pod or PersistentVolumeClaim.")]
    [JsonPropertyName("type"), Field(1, Required = true, Zero = Zero.Implied)]
    public string Type { get => field ?? ""; init; }

    [Doc("The most that may be asked for.")]
    [JsonPropertyName("max"), Field(2)]
    public IReadOnlyDictionary<string, Quantity>? Max { get; init; }

    [Doc("The least that must be asked for.")]
    [JsonPropertyName("min"), Field(3)]
    public IReadOnlyDictionary<string, Quantity>? Min { get; init; }

    [Doc("Limits where none are given.")]
    [JsonPropertyName("default"), Field(4)]
    public IReadOnlyDictionary<string, Quantity>? Default { get; init; }

    [Doc("Requests where none are given.")]
    [JsonPropertyName("defaultRequest"), Field(5)]
    public IReadOnlyDictionary<string, Quantity>? DefaultRequest { get; init; }

    [Doc("The most a limit may exceed its request, as a factor.")]
    [JsonPropertyName("maxLimitRequestRatio"), Field(6)]
    public IReadOnlyDictionary<string, Quantity>? MaxLimitRequestRatio { get; init; }
}
