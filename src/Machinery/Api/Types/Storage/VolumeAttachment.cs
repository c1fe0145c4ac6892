using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Machinery.Api.Types.Storage;

[Doc("A volume that is, or is to be, attached to a node.")]
[ApiType("io.k8s.api.storage.v1.VolumeAttachment")]
[ApiKind("storage.k8s.io", "v1", "VolumeAttachment")]
public sealed partial record VolumeAttachment : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ObjectMeta? Metadata { get; init; }

    [Doc("The volume, the node to attach it to, and the driver that does so.")]
    [JsonPropertyName("spec"), Field(2, Required = true, Zero = Zero.Implied)]
    public VolumeAttachmentSpec? Spec { get; init; }

    [Doc("Whether the driver has attached the volume, and any error.")]
    [JsonPropertyName("status"), Field(3)]
    public VolumeAttachmentStatus? Status { get; init; }
}

[Doc("Asks a CSI driver to attach a volume to a node. Deleting the VolumeAttachment asks it to detach the volume.")]
[ApiType("io.k8s.api.storage.v1.VolumeAttachmentSpec")]
public sealed partial record VolumeAttachmentSpec : ApiRecord
{
    [Doc("The CSI driver that must attach the volume.")]
    [JsonPropertyName("attacher"), Field(1, Required = true)]
    public string Attacher { get => field ?? ""; init; }

    [Doc("Which volume is to be attached.")]
    [JsonPropertyName("source"), Field(2, Required = true, Zero = Zero.Implied)]
    public VolumeAttachmentSource? Source { get; init; }

    [Doc("The node that needs the volume for one of its pods.")]
    [JsonPropertyName("nodeName"), Field(3, Required = true, Zero = Zero.Implied)]
    public string NodeName { get => field ?? ""; init; }
}

[Doc("What a CSI driver reports about attaching a volume.")]
[ApiType("io.k8s.api.storage.v1.VolumeAttachmentStatus")]
public sealed partial record VolumeAttachmentStatus : ApiRecord
{
    [Doc("True once the volume is attached, so that the kubelet can mount it.")]
    [JsonPropertyName("attached"), Field(1, Required = true)]
    public bool Attached { get; init; }

    [Doc("What the driver needs on the node to mount the volume, such as the path of the device.")]
    [JsonPropertyName("attachmentMetadata"), Field(2)]
    public IReadOnlyDictionary<string, string>? AttachmentMetadata { get; init; }

    [Doc("Why the last attempt to attach the volume failed.")]
    [JsonPropertyName("attachError"), Field(3)]
    public VolumeError? AttachError { get; init; }

    [Doc("Why the last attempt to detach the volume failed.")]
    [JsonPropertyName("detachError"), Field(4)]
    public VolumeError? DetachError { get; init; }
}

[ApiType("io.k8s.api.storage.v1.VolumeAttachmentList")]
[ApiKind("storage.k8s.io", "v1", "VolumeAttachmentList")]
public sealed partial record VolumeAttachmentList : ApiRecord, IKubeList<VolumeAttachment>
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ListMeta? Metadata { get; init; }

    [JsonPropertyName("items"), Field(2, Required = true)]
    public IReadOnlyList<VolumeAttachment> Items { get => field ?? []; init; }
}

[Doc("The volume of a VolumeAttachment. Exactly one of the members is set.")]
[ApiType("io.k8s.api.storage.v1.VolumeAttachmentSource")]
public sealed partial record VolumeAttachmentSource : ApiRecord
{
    [Doc("The PersistentVolume that is to be attached.")]
    [JsonPropertyName("persistentVolumeName"), Field(1, Zero = Zero.Kept)]
    public string? PersistentVolumeName { get; init; }

    [Doc("A volume of a deprecated built-in type from a pod's spec, translated for the CSI driver that has replaced the type.")]
    [JsonPropertyName("inlineVolumeSpec"), Field(2)]
    public PersistentVolumeSpec? InlineVolumeSpec { get; init; }
}

[Doc("A failure to attach or detach a volume.")]
[ApiType("io.k8s.api.storage.v1.VolumeError")]
public sealed partial record VolumeError : ApiRecord
{
    [Doc("When the attempt failed.")]
    [JsonPropertyName("time"), Field(1, Zero = Zero.Null)]
    public Time? Time { get; init; }

    [Doc("What went wrong, in the driver's words.")]
    [JsonPropertyName("message"), Field(2)]
    public string? Message { get; init; }

    [Doc("The gRPC status code of the driver's answer, such as 8 for a node that can take no more volumes.")]
    [JsonPropertyName("errorCode"), Field(3)]
    public int? ErrorCode { get; init; }
}
