using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Machinery.Api.Types.Core;

[Doc("Points to an object of any kind, or to a part of it.")]
[ApiType("io.k8s.api.core.v1.ObjectReference", MapType = "atomic")]
public sealed partial record ObjectReference : ApiRecord
{
    [Doc("The group and version of the object, such as apps/v1.")]
    [JsonPropertyName("apiVersion"), Field(5)]
    public string? ApiVersion { get; init; }

    [Doc("The kind of the object, such as Pod.")]
    [JsonPropertyName("kind"), Field(1)]
    public string? Kind { get; init; }

    [Doc("The namespace that the object is in; empty if its kind has none.")]
    [JsonPropertyName("namespace"), Field(2)]
    public string? Namespace { get; init; }

    [Doc("The object's metadata.name.")]
    [JsonPropertyName("name"), Field(3)]
    public string? Name { get; init; }

    [Doc("Tells the object apart from an earlier or later one with the same name.")]
    [JsonPropertyName("uid"), Field(4)]
    public string? Uid { get; init; }

    [Doc("The version that the object had when the reference was made.")]
    [JsonPropertyName("resourceVersion"), Field(6)]
    public string? ResourceVersion { get; init; }

    [Doc("The part of the object that is meant, such as spec.containers{web} for one container.")]
    [JsonPropertyName("fieldPath"), Field(7)]
    public string? FieldPath { get; init; }
}

[Doc("Points to an object in the same namespace, whose kind follows from the field that holds the reference.")]
[ApiType("io.k8s.api.core.v1.LocalObjectReference", MapType = "atomic")]
public sealed partial record LocalObjectReference : ApiRecord
{
    [Doc("Name of an object in the same namespace.")]
    [JsonPropertyName("name"), Field(1)]
    public string? Name { get; init; }
}

[Doc("Points to an object in the same namespace by its group, kind and name.")]
[ApiType("io.k8s.api.core.v1.TypedLocalObjectReference", MapType = "atomic")]
public sealed partial record TypedLocalObjectReference : ApiRecord
{
    [Doc("The kind of the object, such as VolumeSnapshot.")]
    [JsonPropertyName("kind"), Field(2, Required = true)]
    public string Kind { get => field ?? ""; init; }

    [Doc("The API group of the kind, such as snapshot.storage.k8s.io; unset for the core group.")]
    [JsonPropertyName("apiGroup"), Field(1, Zero = Zero.Kept)]
    public string? ApiGroup { get; init; }

    [Doc("The object's metadata.name.")]
    [JsonPropertyName("name"), Field(3, Required = true)]
    public string Name { get => field ?? ""; init; }
}

[Doc("Points to an object by its group, kind and name, optionally in another namespace.")]
[ApiType("io.k8s.api.core.v1.TypedObjectReference")]
public sealed partial record TypedObjectReference : ApiRecord
{
    [Doc("The kind of the object, such as VolumeSnapshot.")]
    [JsonPropertyName("kind"), Field(2, Required = true)]
    public string Kind { get => field ?? ""; init; }

    [Doc("The API group of the kind, such as snapshot.storage.k8s.io; unset for the core group.")]
    [JsonPropertyName("apiGroup"), Field(1, Zero = Zero.Kept)]
    public string? ApiGroup { get; init; }

    [Doc("The object's metadata.name.")]
    [JsonPropertyName("name"), Field(3, Required = true)]
    public string Name { get => field ?? ""; init; }

    [Doc("The object's namespace, if it is another one; a ReferenceGrant there must allow the reference. Alpha.")]
    [JsonPropertyName("namespace"), Field(4, Zero = Zero.Kept)]
    public string? Namespace { get; init; }
}

[Doc("Points to a Secret in any namespace.")]
[ApiType("io.k8s.api.core.v1.SecretReference", MapType = "atomic")]
public sealed partial record SecretReference : ApiRecord
{
    [Doc("The Secret's metadata.name.")]
    [JsonPropertyName("name"), Field(1)]
    public string? Name { get; init; }

    [Doc("The namespace that the Secret is in.")]
    [JsonPropertyName("namespace"), Field(2)]
    public string? Namespace { get; init; }
}
