using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Api.Types.Core;

[Doc("A directory of an NFS server. Many pods can write to it at once, and its files outlive them.")]
[ApiType("io.k8s.api.core.v1.NFSVolumeSource")]
public sealed partial record NFSVolumeSource : ApiRecord
{
    [Doc("The machine that exports the directory, by name or address. The node must be able to reach it.")]
    [JsonPropertyName("server"), Field(1, Required = true)]
    public string Server { get => field ?? ""; init; }

    [Doc("The absolute path that the server exports, such as /exports/data.")]
    [JsonPropertyName("path"), Field(2, Required = true)]
    public string Path { get => field ?? ""; init; }

    [JsonPropertyName("readOnly"), Field(3, Zero = Zero.Omitted)]
    public bool? ReadOnly { get; init; }
}

[Doc("An iSCSI disk that the node connects to and mounts for a pod.")]
[ApiType("io.k8s.api.core.v1.ISCSIVolumeSource")]
public sealed partial record ISCSIVolumeSource : ApiRecord
{
    [Doc("The address of the storage server, as IP or IP:PORT; the port is 3260 if left out.")]
    [JsonPropertyName("targetPortal"), Field(1, Required = true)]
    public string TargetPortal { get => field ?? ""; init; }

    [Doc("The iSCSI name of the target, such as iqn.2026-04.com.example:storage.")]
    [JsonPropertyName("iqn"), Field(2, Required = true)]
    public string Iqn { get => field ?? ""; init; }

    [Doc("Which disk of the target to use, by its logical unit number from 0 to 255.")]
    [JsonPropertyName("lun"), Field(3, Required = true)]
    public int Lun { get; init; }

    [Doc("The node's iSCSI interface to connect through; the one named default, which uses TCP, if unset.")]
    [Default("\"default\"")]
    [JsonPropertyName("iscsiInterface"), Field(4)]
    public string? IscsiInterface { get; init; }

    [JsonPropertyName("fsType"), Field(5)]
    public string? FsType { get; init; }

    [JsonPropertyName("readOnly"), Field(6, Zero = Zero.Omitted)]
    public bool? ReadOnly { get; init; }

    [Doc("Further addresses of the same target, for multipath.")]
    [JsonPropertyName("portals"), Field(7, List = "atomic")]
    public IReadOnlyList<string>? Portals { get; init; }

    [Doc("If true, the node authenticates with CHAP when it discovers the target.")]
    [JsonPropertyName("chapAuthDiscovery"), Field(8, Zero = Zero.Omitted)]
    public bool? ChapAuthDiscovery { get; init; }

    [Doc("The Secret with the user names and passwords for CHAP.")]
    [JsonPropertyName("secretRef"), Field(10)]
    public LocalObjectReference? SecretRef { get; init; }

    [Doc("If true, the node authenticates with CHAP when it logs in to the target.")]
    [JsonPropertyName("chapAuthSession"), Field(11, Zero = Zero.Omitted)]
    public bool? ChapAuthSession { get; init; }

    [Doc("The iSCSI name under which the node connects, in place of its own.")]
    [JsonPropertyName("initiatorName"), Field(12, Zero = Zero.Kept)]
    public string? InitiatorName { get; init; }
}

[Doc("An iSCSI disk behind a PersistentVolume.")]
[ApiType("io.k8s.api.core.v1.ISCSIPersistentVolumeSource")]
public sealed partial record ISCSIPersistentVolumeSource : ApiRecord
{
    [Doc("The address of the storage server, as IP or IP:PORT; the port is 3260 if left out.")]
    [JsonPropertyName("targetPortal"), Field(1, Required = true)]
    public string TargetPortal { get => field ?? ""; init; }

    [Doc("The iSCSI name of the target, such as iqn.2026-04.com.example:storage.")]
    [JsonPropertyName("iqn"), Field(2, Required = true)]
    public string Iqn { get => field ?? ""; init; }

    [Doc("Which disk of the target to use, by its logical unit number from 0 to 255.")]
    [JsonPropertyName("lun"), Field(3, Required = true)]
    public int Lun { get; init; }

    [Doc("The node's iSCSI interface to connect through; the one named default, which uses TCP, if unset.")]
    [Default("\"default\"")]
    [JsonPropertyName("iscsiInterface"), Field(4)]
    public string? IscsiInterface { get; init; }

    [JsonPropertyName("fsType"), Field(5)]
    public string? FsType { get; init; }

    [JsonPropertyName("readOnly"), Field(6, Zero = Zero.Omitted)]
    public bool? ReadOnly { get; init; }

    [Doc("Further addresses of the same target, for multipath.")]
    [JsonPropertyName("portals"), Field(7, List = "atomic")]
    public IReadOnlyList<string>? Portals { get; init; }

    [Doc("If true, the node authenticates with CHAP when it discovers the target.")]
    [JsonPropertyName("chapAuthDiscovery"), Field(8, Zero = Zero.Omitted)]
    public bool? ChapAuthDiscovery { get; init; }

    [Doc("The Secret with the user names and passwords for CHAP.")]
    [JsonPropertyName("secretRef"), Field(10)]
    public SecretReference? SecretRef { get; init; }

    [Doc("If true, the node authenticates with CHAP when it logs in to the target.")]
    [JsonPropertyName("chapAuthSession"), Field(11, Zero = Zero.Omitted)]
    public bool? ChapAuthSession { get; init; }

    [Doc("The iSCSI name under which the node connects, in place of its own.")]
    [JsonPropertyName("initiatorName"), Field(12, Zero = Zero.Kept)]
    public string? InitiatorName { get; init; }
}

[Doc("A Fibre Channel disk, found either by targetWWNs and lun or by wwids.")]
[ApiType("io.k8s.api.core.v1.FCVolumeSource")]
public sealed partial record FCVolumeSource : ApiRecord
{
    [Doc("The World Wide Names of the storage ports that offer the disk; needs lun.")]
    [JsonPropertyName("targetWWNs"), Field(1, List = "atomic")]
    public IReadOnlyList<string>? TargetWWNs { get; init; }

    [Doc("Which disk of the target to use, by its logical unit number from 0 to 255.")]
    [JsonPropertyName("lun"), Field(2)]
    public int? Lun { get; init; }

    [JsonPropertyName("fsType"), Field(3)]
    public string? FsType { get; init; }

    [JsonPropertyName("readOnly"), Field(4, Zero = Zero.Omitted)]
    public bool? ReadOnly { get; init; }

    [Doc("The World Wide Identifiers of the disk itself, in place of targetWWNs and lun.")]
    [JsonPropertyName("wwids"), Field(5, List = "atomic")]
    public IReadOnlyList<string>? Wwids { get; init; }
}

[Doc("A GlusterFS volume for a pod. Kubernetes can no longer mount it.")]
[ApiType("io.k8s.api.core.v1.GlusterfsVolumeSource")]
public sealed partial record GlusterfsVolumeSource : ApiRecord
{
    [Doc("The Endpoints object that lists the GlusterFS servers.")]
    [JsonPropertyName("endpoints"), Field(1, Required = true)]
    public string Endpoints { get => field ?? ""; init; }

    [Doc("Which volume of the GlusterFS servers to mount.")]
    [JsonPropertyName("path"), Field(2, Required = true)]
    public string Path { get => field ?? ""; init; }

    [JsonPropertyName("readOnly"), Field(3, Zero = Zero.Omitted)]
    public bool? ReadOnly { get; init; }
}

[Doc("A GlusterFS volume behind a PersistentVolume. Kubernetes can no longer mount it.")]
[ApiType("io.k8s.api.core.v1.GlusterfsPersistentVolumeSource")]
public sealed partial record GlusterfsPersistentVolumeSource : ApiRecord
{
    [Doc("The Endpoints object that lists the GlusterFS servers.")]
    [JsonPropertyName("endpoints"), Field(1, Required = true)]
    public string Endpoints { get => field ?? ""; init; }

    [Doc("Which volume of the GlusterFS servers to mount.")]
    [JsonPropertyName("path"), Field(2, Required = true)]
    public string Path { get => field ?? ""; init; }

    [JsonPropertyName("readOnly"), Field(3, Zero = Zero.Omitted)]
    public bool? ReadOnly { get; init; }

    [Doc("The namespace of the Endpoints object; the claim's namespace if unset.")]
    [JsonPropertyName("endpointsNamespace"), Field(4, Zero = Zero.Kept)]
    public string? EndpointsNamespace { get; init; }
}

[Doc("A clone of a Git repository. Kubernetes no longer makes it; clone into an emptyDir with an init container instead.")]
[ApiType("io.k8s.api.core.v1.GitRepoVolumeSource")]
public sealed partial record GitRepoVolumeSource : ApiRecord
{
    [Doc("The URL that is given to git clone.")]
    [JsonPropertyName("repository"), Field(1, Required = true)]
    public string Repository { get => field ?? ""; init; }

    [Doc("The commit to check out after cloning.")]
    [JsonPropertyName("revision"), Field(2)]
    public string? Revision { get; init; }

    [Doc("The directory in the volume to clone into: . for the volume itself, or one named after the repository if unset.")]
    [JsonPropertyName("directory"), Field(3)]
    public string? Directory { get; init; }
}
