using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Node.Kubelet.Model;

namespace MiniKube.Node.Kubelet.Volumes.Claims;

/// <summary>What a volume of a pod stands for: the source in the pod or, if that is a claim, the PersistentVolume bound to it.</summary>
/// <param name="Volume">The volume as the pod names it.</param>
/// <param name="Persistent">Null if the pod contains the source.</param>
public sealed record ResolvedVolume(Volume Volume, PersistentVolume? Persistent = null)
{
    public string Name => Volume.Name;

    /// <summary>The name that messages and folders use: the PersistentVolume's, if there is one.</summary>
    public string SpecName => Persistent?.Name ?? Volume.Name;

    /// <summary>The field that has the source, such as <c>iscsi</c>.</summary>
    public string SourceField => (Persistent?.Spec is { } spec
        ? ApiJson.ToDocument(spec with { Capacity = null, ClaimRef = null, NodeAffinity = null })
        : ApiJson.ToDocument(Volume)).AsObject().FirstOrDefault(member => member.Value is JsonObject).Key ?? "unknown";

    /// <summary>Whether the pod may only read it.</summary>
    public bool IsReadOnly => Volume.PersistentVolumeClaim?.ReadOnly == true;

    /// <summary>Whether containers get a device instead of a directory.</summary>
    public bool IsBlock => Persistent?.Spec?.VolumeMode == "Block";

    /// <summary>Whether the volume's folder holds an image of a file system. For folders that are not from our provisioner, <c>fsType</c>
    /// has no effect, as in Kubernetes.</summary>
    public bool IsDiskImage => !IsBlock && Persistent is { Spec.Local.FsType: "ext4" } persistent
        && persistent.Annotations.GetValueOrDefault(VolumeAnnotations.ProvisionedBy) == VolumeAnnotations.LocalProvisioner;

    /// <summary>How many bytes may be in the volume, if it is a folder that a provisioner has created for the claim. Null for any other,
    /// such as a disk of the node, which has a size of its own.</summary>
    public long? FolderLimit => !IsBlock && !IsDiskImage && Persistent is { Spec.Local: not null } persistent
        && persistent.Annotations.ContainsKey(VolumeAnnotations.ProvisionedBy) ? Amount.Units(persistent.Spec.Capacity, "storage") : null;

    /// <summary>Whether only a single pod may use it.</summary>
    public bool IsForOnePod => Persistent?.Spec?.AccessModes is ["ReadWriteOncePod"];
}
