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

    [Doc("The health of the storage. It belongs to the feature gate CSIVolumeHealth, so a write drops its content.")]
    [JsonPropertyName("status"), Field(3)]
    public CSINodeStatus? Status { get; init; }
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

[Doc("Belongs to the feature gate CSIVolumeHealth, which MiniKube lacks.")]
[ApiType("io.k8s.api.storage.v1.CSINodeStatus")]
public sealed partial record CSINodeStatus : ApiRecord
{
    [Doc("Belongs to the feature gate CSIVolumeHealth, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("storageHealth"), Field(1, MergeKey = "name", Strategy = "merge", List = "map", Keys = ["name"])]
    public IReadOnlyList<StorageHealth>? StorageHealth { get; init; }
}

[Doc("Belongs to the feature gate CSIVolumeHealth, which MiniKube lacks.")]
[ApiType("io.k8s.api.storage.v1.StorageHealth")]
public sealed partial record StorageHealth : ApiRecord
{
    [Doc("Belongs to the feature gate CSIVolumeHealth, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("name"), Field(1, Required = true)]
    public string Name { get => field ?? ""; init; }

    [Doc("Belongs to the feature gate CSIVolumeHealth, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("healthConditions"), Field(2, List = "atomic")]
    public IReadOnlyList<StorageHealthCondition>? HealthConditions { get; init; }
}

[Doc("Belongs to the feature gate CSIVolumeHealth, which MiniKube lacks.")]
[ApiType("io.k8s.api.storage.v1.StorageHealthCondition")]
public sealed partial record StorageHealthCondition : ApiRecord
{
    [Doc("Belongs to the feature gate CSIVolumeHealth, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("status"), Field(1, Required = true)]
    public string Status { get => field ?? ""; init; }

    [Doc("Belongs to the feature gate CSIVolumeHealth, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("reason"), Field(2, Required = true)]
    public string Reason { get => field ?? ""; init; }

    [Doc("Belongs to the feature gate CSIVolumeHealth, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("message"), Field(3)]
    public string? Message { get; init; }

    [Doc("Belongs to the feature gate CSIVolumeHealth, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("accessMode"), Field(4, Zero = Zero.Kept)]
    public string? AccessMode { get; init; }

    [Doc("Belongs to the feature gate CSIVolumeHealth, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("volumeMode"), Field(5, Zero = Zero.Kept)]
    public string? VolumeMode { get; init; }

    [Doc("Belongs to the feature gate CSIVolumeHealth, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("lastTransitionTime"), Field(6, Zero = Zero.Null)]
    public Time? LastTransitionTime { get; init; }
}
