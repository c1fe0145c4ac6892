using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Schema;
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

    [JsonPropertyName("spec"), Field(2, Required = true, Zero = Zero.Implied)]
    public VolumeAttachmentSpec? Spec { get; init; }

    [JsonPropertyName("status"), Field(3)]
    public VolumeAttachmentStatus? Status { get; init; }
}

[ApiType("io.k8s.api.storage.v1.VolumeAttachmentSpec")]
public sealed partial record VolumeAttachmentSpec : ApiRecord
{
    [JsonPropertyName("attacher"), Field(1, Required = true)]
    public string Attacher { get => field ?? ""; init; }

    [JsonPropertyName("source"), Field(2, Required = true, Zero = Zero.Implied)]
    public VolumeAttachmentSource? Source { get; init; }

    [JsonPropertyName("nodeName"), Field(3, Required = true, Zero = Zero.Implied)]
    public string NodeName { get => field ?? ""; init; }
}

[ApiType("io.k8s.api.storage.v1.VolumeAttachmentStatus")]
public sealed partial record VolumeAttachmentStatus : ApiRecord
{
    [JsonPropertyName("attached"), Field(1, Required = true)]
    public bool Attached { get; init; }

    [JsonPropertyName("attachmentMetadata"), Field(2)]
    public IReadOnlyDictionary<string, string>? AttachmentMetadata { get; init; }

    [JsonPropertyName("attachError"), Field(3)]
    public VolumeError? AttachError { get; init; }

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

[ApiType("io.k8s.api.storage.v1.VolumeAttachmentSource")]
public sealed partial record VolumeAttachmentSource : ApiRecord
{
    [JsonPropertyName("persistentVolumeName"), Field(1, Zero = Zero.Kept)]
    public string? PersistentVolumeName { get; init; }

    [JsonPropertyName("inlineVolumeSpec"), Field(2)]
    public PersistentVolumeSpec? InlineVolumeSpec { get; init; }
}

[ApiType("io.k8s.api.storage.v1.VolumeError")]
public sealed partial record VolumeError : ApiRecord
{
    [JsonPropertyName("time"), Field(1, Zero = Zero.Null)]
    public Time? Time { get; init; }

    [JsonPropertyName("message"), Field(2)]
    public string? Message { get; init; }

    [JsonPropertyName("errorCode"), Field(3)]
    public int? ErrorCode { get; init; }
}
