using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Api.Types.Storage;

[Doc("The CSI drivers of a node.")]
[ApiType("io.k8s.api.storage.v1.CSINode")]
[ApiKind("storage.k8s.io", "v1", "CSINode")]
public sealed partial record CSINode : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ObjectMeta? Metadata { get; init; }

    [Doc("The drivers on the node that has the same name as this object.")]
    [JsonPropertyName("spec"), Field(2, Required = true, Zero = Zero.Implied)]
    public CSINodeSpec? Spec { get; init; }
}

[Doc("The CSI drivers that have registered with a node's kubelet.")]
[ApiType("io.k8s.api.storage.v1.CSINodeSpec")]
public sealed partial record CSINodeSpec : ApiRecord
{
    [Doc("The drivers that have registered themselves. Clients send null for none.")]
    [Default("[]")]
    [JsonPropertyName("drivers"),
        Field(1, Required = true, MergeKey = "name", Strategy = "merge", List = "map", Keys = ["name"], Zero = Zero.Null)]
    public IReadOnlyList<CSINodeDriver> Drivers { get => field ?? []; init; }
}

[ApiType("io.k8s.api.storage.v1.CSINodeList")]
[ApiKind("storage.k8s.io", "v1", "CSINodeList")]
public sealed partial record CSINodeList : ApiRecord, IKubeList<CSINode>
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ListMeta? Metadata { get; init; }

    [JsonPropertyName("items"), Field(2, Required = true)]
    public IReadOnlyList<CSINode> Items { get => field ?? []; init; }
}

[Doc("What one CSI driver reports about a node.")]
[ApiType("io.k8s.api.storage.v1.CSINodeDriver")]
public sealed partial record CSINodeDriver : ApiRecord
{
    [Doc("The driver, as PersistentVolumes and StorageClasses name it.")]
    [JsonPropertyName("name"), Field(1, Required = true)]
    public string Name { get => field ?? ""; init; }

    [Doc("The id by which the storage system knows the node; volumes are attached to this id.")]
    [JsonPropertyName("nodeID"), Field(2, Required = true)]
    public string NodeID { get => field ?? ""; init; }

    [Doc("The node labels by which the driver says where volumes can be reached, such as a label for the zone.")]
    [JsonPropertyName("topologyKeys"), Field(3, List = "atomic", Zero = Zero.Null)]
    public IReadOnlyList<string>? TopologyKeys { get; init; }

    [Doc("How many volumes of this driver the node can take.")]
    [JsonPropertyName("allocatable"), Field(4)]
    public VolumeNodeResources? Allocatable { get; init; }
}

[Doc("The limit for one driver's volumes on a node.")]
[ApiType("io.k8s.api.storage.v1.VolumeNodeResources")]
public sealed partial record VolumeNodeResources : ApiRecord
{
    [Doc("The most volumes that can be in use on the node at once; no limit if unset.")]
    [JsonPropertyName("count"), Field(1)]
    public int? Count { get; init; }
}
