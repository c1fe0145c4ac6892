using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;

namespace MiniKube.Machinery.Api.Types.Storage;

[Doc("Room left for a class of storage in a part of the cluster.")]
[ApiType("io.k8s.api.storage.v1.CSIStorageCapacity")]
[ApiKind("storage.k8s.io", "v1", "CSIStorageCapacity")]
public sealed partial record CSIStorageCapacity : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ObjectMeta? Metadata { get; init; }

    [Doc("The labels of the nodes that can reach this storage; {} for all nodes, and none if unset.")]
    [JsonPropertyName("nodeTopology"), Field(2)]
    public LabelSelector? NodeTopology { get; init; }

    [Doc("The StorageClass whose volumes this room is for; cannot change.")]
    [JsonPropertyName("storageClassName"), Field(3, Required = true)]
    public string StorageClassName { get => field ?? ""; init; }

    [Doc("How much room is left in all, in bytes, such as 500Gi.")]
    [JsonPropertyName("capacity"), Field(4)]
    public Quantity? Capacity { get; init; }

    [Doc("The largest single volume that can still be created. If set, the scheduler uses it instead of capacity.")]
    [JsonPropertyName("maximumVolumeSize"), Field(5)]
    public Quantity? MaximumVolumeSize { get; init; }
}

[ApiType("io.k8s.api.storage.v1.CSIStorageCapacityList")]
[ApiKind("storage.k8s.io", "v1", "CSIStorageCapacityList")]
public sealed partial record CSIStorageCapacityList : ApiRecord, IKubeList<CSIStorageCapacity>
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ListMeta? Metadata { get; init; }

    [JsonPropertyName("items"), Field(2, Required = true)]
    public IReadOnlyList<CSIStorageCapacity> Items { get => field ?? []; init; }
}
