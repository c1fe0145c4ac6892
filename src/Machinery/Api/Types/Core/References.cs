using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Machinery.Api.Types.Core;

[ApiType("io.k8s.api.core.v1.ObjectReference", MapType = "atomic")]
public sealed partial record ObjectReference : ApiRecord
{
    [JsonPropertyName("apiVersion"), Field(5)]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind"), Field(1)]
    public string? Kind { get; init; }

    [JsonPropertyName("namespace"), Field(2)]
    public string? Namespace { get; init; }

    [JsonPropertyName("name"), Field(3)]
    public string? Name { get; init; }

    [JsonPropertyName("uid"), Field(4)]
    public string? Uid { get; init; }

    [JsonPropertyName("resourceVersion"), Field(6)]
    public string? ResourceVersion { get; init; }

    [JsonPropertyName("fieldPath"), Field(7)]
    public string? FieldPath { get; init; }
}

[ApiType("io.k8s.api.core.v1.LocalObjectReference", MapType = "atomic")]
public sealed partial record LocalObjectReference : ApiRecord
{
    [Doc("Name of an object in the same namespace.")]
    [JsonPropertyName("name"), Field(1)]
    public string? Name { get; init; }
}

[ApiType("io.k8s.api.core.v1.TypedLocalObjectReference", MapType = "atomic")]
public sealed partial record TypedLocalObjectReference : ApiRecord
{
    [JsonPropertyName("kind"), Field(2, Required = true)]
    public string Kind { get => field ?? ""; init; }

    [JsonPropertyName("apiGroup"), Field(1, Zero = Zero.Kept)]
    public string? ApiGroup { get; init; }

    [JsonPropertyName("name"), Field(3, Required = true)]
    public string Name { get => field ?? ""; init; }
}

[ApiType("io.k8s.api.core.v1.TypedObjectReference")]
public sealed partial record TypedObjectReference : ApiRecord
{
    [JsonPropertyName("kind"), Field(2, Required = true)]
    public string Kind { get => field ?? ""; init; }

    [JsonPropertyName("apiGroup"), Field(1, Zero = Zero.Kept)]
    public string? ApiGroup { get; init; }

    [JsonPropertyName("name"), Field(3, Required = true)]
    public string Name { get => field ?? ""; init; }

    [JsonPropertyName("namespace"), Field(4, Zero = Zero.Kept)]
    public string? Namespace { get; init; }
}

[ApiType("io.k8s.api.core.v1.SecretReference", MapType = "atomic")]
public sealed partial record SecretReference : ApiRecord
{
    [JsonPropertyName("name"), Field(1)]
    public string? Name { get; init; }

    [JsonPropertyName("namespace"), Field(2)]
    public string? Namespace { get; init; }
}
