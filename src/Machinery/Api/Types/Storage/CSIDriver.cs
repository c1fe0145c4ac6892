using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Api.Types.Storage;

[Doc("A CSI driver on the cluster and what it needs.")]
[ApiType("io.k8s.api.storage.v1.CSIDriver")]
[ApiKind("storage.k8s.io", "v1", "CSIDriver")]
public sealed partial record CSIDriver : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ObjectMeta? Metadata { get; init; }

    [Doc("What the driver supports, and what Kubernetes must do for it.")]
    [JsonPropertyName("spec"), Field(2, Required = true, Zero = Zero.Implied)]
    public CSIDriverSpec? Spec { get; init; }
}

[Doc("Tells Kubernetes how to work with a CSI driver.")]
[ApiType("io.k8s.api.storage.v1.CSIDriverSpec")]
public sealed partial record CSIDriverSpec : ApiRecord
{
    [Doc("If true (the default), a volume is attached to the node through a VolumeAttachment before it is mounted.")]
    [Default("true")]
    [JsonPropertyName("attachRequired"), Field(1)]
    public bool? AttachRequired { get; init; }

    [Doc("If true, the driver is told the name, namespace, uid and service account of the pod that it mounts a volume for.")]
    [Default("false")]
    [JsonPropertyName("podInfoOnMount"), Field(2)]
    public bool? PodInfoOnMount { get; init; }

    [Doc("How the driver can be used: Persistent (the default) through PersistentVolumes, and Ephemeral directly in a pod's spec.")]
    [Default("[\"Persistent\"]")]
    [JsonPropertyName("volumeLifecycleModes"), Field(3, List = "set")]
    public IReadOnlyList<string>? VolumeLifecycleModes { get; init; }

    [Doc("If true, the scheduler uses the driver's CSIStorageCapacity objects to pick a node with room for new volumes.")]
    [Default("false")]
    [JsonPropertyName("storageCapacity"), Field(4)]
    public bool? StorageCapacity { get; init; }

    [Doc("When the kubelet gives a volume's files to the pod's fsGroup: File always, None never, and ReadWriteOnceWithFSType (the default) for ReadWriteOnce volumes with an fsType.")]
    [Default("\"ReadWriteOnceWithFSType\""), Enum("File", "None", "ReadWriteOnceWithFSType")]
    [JsonPropertyName("fsGroupPolicy"), Field(5, Zero = Zero.Kept)]
    public string? FsGroupPolicy { get; init; }

    [Doc("Tokens of the pod's service account that the driver gets with each mount, one for each audience.")]
    [JsonPropertyName("tokenRequests"), Field(6, List = "atomic")]
    public IReadOnlyList<TokenRequest>? TokenRequests { get; init; }

    [Doc("If true, the kubelet repeats the mount call periodically, so that the driver can refresh the volume's content.")]
    [Default("false")]
    [JsonPropertyName("requiresRepublish"), Field(7)]
    public bool? RequiresRepublish { get; init; }

    [Doc("True if the driver can mount each volume with its own SELinux context, which saves relabeling every file.")]
    [Default("false")]
    [JsonPropertyName("seLinuxMount"), Field(8)]
    public bool? SeLinuxMount { get; init; }

    [Doc("Seconds between the kubelet's questions to the driver about how many volumes the node can take: at least 10. If unset, it asks only once.")]
    [JsonPropertyName("nodeAllocatableUpdatePeriodSeconds"), Field(9)]
    public long? NodeAllocatableUpdatePeriodSeconds { get; init; }

    [Doc("If true, the driver gets the tokens of tokenRequests among the secrets of the mount call, not in the volume context, which may be logged.")]
    [JsonPropertyName("serviceAccountTokenInSecrets"), Field(10)]
    public bool? ServiceAccountTokenInSecrets { get; init; }

    [Doc("If true, pods with this driver's volumes are scheduled only on nodes where the driver has registered. Alpha.")]
    [JsonPropertyName("preventPodSchedulingIfMissing"), Field(11)]
    public bool? PreventPodSchedulingIfMissing { get; init; }
}

[ApiType("io.k8s.api.storage.v1.CSIDriverList")]
[ApiKind("storage.k8s.io", "v1", "CSIDriverList")]
public sealed partial record CSIDriverList : ApiRecord, IKubeList<CSIDriver>
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ListMeta? Metadata { get; init; }

    [JsonPropertyName("items"), Field(2, Required = true)]
    public IReadOnlyList<CSIDriver> Items { get => field ?? []; init; }
}

[Doc("A token of the pod's service account that a CSI driver needs to mount a volume.")]
[ApiType("io.k8s.api.storage.v1.TokenRequest")]
public sealed partial record TokenRequest : ApiRecord
{
    [Doc("The service that the token is meant for; empty for the API server.")]
    [JsonPropertyName("audience"), Field(1, Required = true, Zero = Zero.Implied)]
    public string Audience { get => field ?? ""; init; }

    [Doc("Seconds for which the token is valid: at least 600, and 3600 by default.")]
    [JsonPropertyName("expirationSeconds"), Field(2)]
    public long? ExpirationSeconds { get; init; }
}
