using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;

namespace MiniKube.Machinery.Api.Types.Core;

[Doc("A user's request for storage.")]
[ApiType("io.k8s.api.core.v1.PersistentVolumeClaim")]
[ApiKind("", "v1", "PersistentVolumeClaim")]
public sealed partial record PersistentVolumeClaim : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ObjectMeta? Metadata { get; init; }

    [Doc("The requested storage.")]
    [JsonPropertyName("spec"), Field(2, Zero = Zero.Implied)]
    public PersistentVolumeClaimSpec? Spec { get; init; }

    [Doc("Whether the claim is bound, and the size and access modes that it got.")]
    [JsonPropertyName("status"), Field(3)]
    public PersistentVolumeClaimStatus? Status { get; init; }
}

[Doc("The size, class and access modes of the storage that a claim asks for.")]
[ApiType("io.k8s.api.core.v1.PersistentVolumeClaimSpec")]
public sealed partial record PersistentVolumeClaimSpec : ApiRecord
{
    [Doc("How the volume must be mountable: ReadWriteOnce by one node, ReadOnlyMany or ReadWriteMany by many, or ReadWriteOncePod by one pod.")]
    [JsonPropertyName("accessModes"), Field(1, List = "atomic")]
    public IReadOnlyList<string>? AccessModes { get; init; }

    [Doc("How large the volume must be at least, as requests.storage.")]
    [JsonPropertyName("resources"), Field(2, Zero = Zero.Implied)]
    public VolumeResourceRequirements? Resources { get; init; }

    [Doc("The volume bound to the claim.")]
    [JsonPropertyName("volumeName"), Field(3)]
    public string? VolumeName { get; init; }

    [Doc("Labels that the volume must have.")]
    [JsonPropertyName("selector"), Field(4)]
    public LabelSelector? Selector { get; init; }

    [Doc("The StorageClass of the volume. If unset, the default class is used; an empty string asks for a volume without a class.")]
    [JsonPropertyName("storageClassName"), Field(5, Zero = Zero.Kept)]
    public string? StorageClassName { get; init; }

    [Doc("Filesystem (the default) mounts the volume as a directory; Block gives it to the container as a raw device.")]
    [Default("\"Filesystem\""), Enum("Block", "Filesystem")]
    [JsonPropertyName("volumeMode"), Field(6, Zero = Zero.Kept)]
    public string? VolumeMode { get; init; }

    [Doc("A VolumeSnapshot or another claim in this namespace whose data the new volume starts with.")]
    [JsonPropertyName("dataSource"), Field(7)]
    public TypedLocalObjectReference? DataSource { get; init; }

    [Doc("Like dataSource, but it can also name a custom resource from which a populator fills the volume.")]
    [JsonPropertyName("dataSourceRef"), Field(8)]
    public TypedObjectReference? DataSourceRef { get; init; }

    [Doc("The VolumeAttributesClass with settings such as throughput. Changing it modifies the existing volume.")]
    [JsonPropertyName("volumeAttributesClassName"), Field(9, Zero = Zero.Kept)]
    public string? VolumeAttributesClassName { get; init; }
}

[Doc("The volume that a claim has got, and the progress of changes to it.")]
[ApiType("io.k8s.api.core.v1.PersistentVolumeClaimStatus")]
public sealed partial record PersistentVolumeClaimStatus : ApiRecord
{
    [Doc("Pending, Bound or Lost.")]
    [JsonPropertyName("phase"), Field(1)]
    public string? Phase { get; init; }

    [Doc("The ways in which the bound volume can be mounted.")]
    [JsonPropertyName("accessModes"), Field(2, List = "atomic")]
    public IReadOnlyList<string>? AccessModes { get; init; }

    [Doc("The real size of the bound volume, which can exceed the request.")]
    [JsonPropertyName("capacity"), Field(3)]
    public IReadOnlyDictionary<string, Quantity>? Capacity { get; init; }

    [Doc("The progress of a resize or modification of the volume.")]
    [JsonPropertyName("conditions"), Field(4, MergeKey = "type", Strategy = "merge", List = "map", Keys = ["type"])]
    public IReadOnlyList<PersistentVolumeClaimCondition>? Conditions { get; init; }

    [Doc("The size that the volume has or is being expanded to. Quotas count the larger of this and the request.")]
    [JsonPropertyName("allocatedResources"), Field(5)]
    public IReadOnlyDictionary<string, Quantity>? AllocatedResources { get; init; }

    [Doc("The step that an expansion has reached, such as storage: NodeResizePending; empty when none is under way.")]
    [JsonPropertyName("allocatedResourceStatuses"), Field(7, Map = "granular")]
    public IReadOnlyDictionary<string, string>? AllocatedResourceStatuses { get; init; }

    [Doc("The VolumeAttributesClass whose settings are in effect now.")]
    [JsonPropertyName("currentVolumeAttributesClassName"), Field(8, Zero = Zero.Kept)]
    public string? CurrentVolumeAttributesClassName { get; init; }

    [Doc("The progress of a change to another VolumeAttributesClass; unset when none is under way.")]
    [JsonPropertyName("modifyVolumeStatus"), Field(9)]
    public ModifyVolumeStatus? ModifyVolumeStatus { get; init; }

    [Doc("Belongs to the feature gate CSIVolumeHealth, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("healthStatus"), Field(10)]
    public VolumeHealthStatus? HealthStatus { get; init; }
}

[Doc("One aspect of a claim's state, such as a resize in progress.")]
[ApiType("io.k8s.api.core.v1.PersistentVolumeClaimCondition")]
public sealed partial record PersistentVolumeClaimCondition : ApiRecord
{
    [Doc("The aspect, such as Resizing, FileSystemResizePending or ModifyingVolume.")]
    [JsonPropertyName("type"), Field(1, Required = true)]
    public string Type { get => field ?? ""; init; }

    [JsonPropertyName("status"), Field(2, Required = true)]
    public string Status { get => field ?? ""; init; }

    [JsonPropertyName("lastProbeTime"), Field(3, Zero = Zero.Null)]
    public Time? LastProbeTime { get; init; }

    [JsonPropertyName("lastTransitionTime"), Field(4, Zero = Zero.Null)]
    public Time? LastTransitionTime { get; init; }

    [JsonPropertyName("reason"), Field(5)]
    public string? Reason { get; init; }

    [JsonPropertyName("message"), Field(6)]
    public string? Message { get; init; }
}

[ApiType("io.k8s.api.core.v1.PersistentVolumeClaimList")]
[ApiKind("", "v1", "PersistentVolumeClaimList")]
public sealed partial record PersistentVolumeClaimList : ApiRecord, IKubeList<PersistentVolumeClaim>
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ListMeta? Metadata { get; init; }

    [JsonPropertyName("items"), Field(2, Required = true)]
    public IReadOnlyList<PersistentVolumeClaim> Items { get => field ?? []; init; }
}

[Doc("The size of the volume that a claim asks for.")]
[ApiType("io.k8s.api.core.v1.VolumeResourceRequirements")]
public sealed partial record VolumeResourceRequirements : ApiRecord
{
    [Doc("An upper bound for the size, under the key storage. Binding ignores it.")]
    [JsonPropertyName("limits"), Field(1)]
    public IReadOnlyDictionary<string, Quantity>? Limits { get; init; }

    [Doc("The least size of the volume, such as storage: 10Gi. Raising it expands the volume, if its class allows that.")]
    [JsonPropertyName("requests"), Field(2)]
    public IReadOnlyDictionary<string, Quantity>? Requests { get; init; }
}

[Doc("The progress of moving a volume to another VolumeAttributesClass.")]
[ApiType("io.k8s.api.core.v1.ModifyVolumeStatus")]
public sealed partial record ModifyVolumeStatus : ApiRecord
{
    [Doc("The class whose settings are being applied.")]
    [JsonPropertyName("targetVolumeAttributesClassName"), Field(1)]
    public string? TargetVolumeAttributesClassName { get; init; }

    [Doc("Pending while something is missing, such as the class; InProgress; or Infeasible if the driver has refused the settings.")]
    [JsonPropertyName("status"), Field(2, Required = true)]
    public string Status { get => field ?? ""; init; }
}

[Doc("Belongs to the feature gate CSIVolumeHealth, which MiniKube lacks.")]
[ApiType("io.k8s.api.core.v1.VolumeHealthStatus")]
public sealed partial record VolumeHealthStatus : ApiRecord
{
    [Doc("Belongs to the feature gate CSIVolumeHealth, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("healthConditions"), Field(1, MergeKey = "status", Strategy = "merge", List = "map", Keys = ["status", "reason"])]
    public IReadOnlyList<VolumeHealthCondition>? HealthConditions { get; init; }

    [Doc("Belongs to the feature gate CSIVolumeHealth, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("lastTransitionTime"), Field(2, Zero = Zero.Null)]
    public Time? LastTransitionTime { get; init; }
}

[Doc("Belongs to the feature gate CSIVolumeHealth, which MiniKube lacks.")]
[ApiType("io.k8s.api.core.v1.VolumeHealthCondition")]
public sealed partial record VolumeHealthCondition : ApiRecord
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
}
