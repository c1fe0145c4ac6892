using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Machinery.Api.Meta;

[Doc("An object that another belongs to.")]
[ApiType("io.k8s.apimachinery.pkg.apis.meta.v1.OwnerReference", MapType = "atomic")]
public sealed partial record OwnerReference : ApiRecord
{
    [Doc("The group and version of the owner, such as apps/v1.")]
    [JsonPropertyName("apiVersion"), Field(5, Required = true)]
    public string ApiVersion { get => field ?? ""; init; }

    [Doc("The kind of the owner, such as ReplicaSet.")]
    [JsonPropertyName("kind"), Field(1, Required = true)]
    public string Kind { get => field ?? ""; init; }

    [Doc("The owner's metadata.name. It must be in the same namespace, or belong to the whole cluster.")]
    [JsonPropertyName("name"), Field(3, Required = true)]
    public string Name { get => field ?? ""; init; }

    [Doc("The owner's metadata.uid; a new object with the same name is not the owner.")]
    [JsonPropertyName("uid"), Field(4, Required = true)]
    public string Uid { get => field ?? ""; init; }

    [Doc("Whether the owner controls this object; at most one does.")]
    [JsonPropertyName("controller"), Field(6)]
    public bool? Controller { get; init; }

    [Doc("Whether the owner, deleted in the foreground, waits for this object.")]
    [JsonPropertyName("blockOwnerDeletion"), Field(7)]
    public bool? BlockOwnerDeletion { get; init; }
}
