using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Api.Types.Core;

[Doc("Storage for a pod that a FlexVolume program on the node mounts. Deprecated: use a CSI driver.")]
[ApiType("io.k8s.api.core.v1.FlexVolumeSource")]
public sealed partial record FlexVolumeSource : ApiRecord
{
    [Doc("The program that mounts the volume, as VENDOR/NAME. It must be installed on the node.")]
    [JsonPropertyName("driver"), Field(1, Required = true)]
    public string Driver { get => field ?? ""; init; }

    [JsonPropertyName("fsType"), Field(2)]
    public string? FsType { get; init; }

    [Doc("A Secret whose values are passed to the program.")]
    [JsonPropertyName("secretRef"), Field(3)]
    public LocalObjectReference? SecretRef { get; init; }

    [JsonPropertyName("readOnly"), Field(4, Zero = Zero.Omitted)]
    public bool? ReadOnly { get; init; }

    [Doc("Settings that are passed to the program, which defines their meaning.")]
    [JsonPropertyName("options"), Field(5)]
    public IReadOnlyDictionary<string, string>? Options { get; init; }
}

[Doc("Storage behind a PersistentVolume that a FlexVolume program on the node mounts. Deprecated: use a CSI driver.")]
[ApiType("io.k8s.api.core.v1.FlexPersistentVolumeSource")]
public sealed partial record FlexPersistentVolumeSource : ApiRecord
{
    [Doc("The program that mounts the volume, as VENDOR/NAME. It must be installed on the node.")]
    [JsonPropertyName("driver"), Field(1, Required = true)]
    public string Driver { get => field ?? ""; init; }

    [JsonPropertyName("fsType"), Field(2)]
    public string? FsType { get; init; }

    [Doc("A Secret whose values are passed to the program.")]
    [JsonPropertyName("secretRef"), Field(3)]
    public SecretReference? SecretRef { get; init; }

    [JsonPropertyName("readOnly"), Field(4, Zero = Zero.Omitted)]
    public bool? ReadOnly { get; init; }

    [Doc("Settings that are passed to the program, which defines their meaning.")]
    [JsonPropertyName("options"), Field(5)]
    public IReadOnlyDictionary<string, string>? Options { get; init; }
}

[Doc("A dataset of the Flocker volume manager. Kubernetes can no longer mount it.")]
[ApiType("io.k8s.api.core.v1.FlockerVolumeSource")]
public sealed partial record FlockerVolumeSource : ApiRecord
{
    [Doc("Finds the dataset by the name in its metadata. Set either this or datasetUUID.")]
    [JsonPropertyName("datasetName"), Field(1)]
    public string? DatasetName { get; init; }

    [Doc("Finds the dataset by its unique id. Set either this or datasetName.")]
    [JsonPropertyName("datasetUUID"), Field(2)]
    public string? DatasetUUID { get; init; }
}

[Doc("A volume of Portworx. Deprecated: Kubernetes passes it on to the CSI driver pxd.portworx.com.")]
[ApiType("io.k8s.api.core.v1.PortworxVolumeSource")]
public sealed partial record PortworxVolumeSource : ApiRecord
{
    [Doc("The id that Portworx has given the volume.")]
    [JsonPropertyName("volumeID"), Field(1, Required = true)]
    public string VolumeID { get => field ?? ""; init; }

    [JsonPropertyName("fsType"), Field(2)]
    public string? FsType { get; init; }

    [JsonPropertyName("readOnly"), Field(3, Zero = Zero.Omitted)]
    public bool? ReadOnly { get; init; }
}

[Doc("A volume of the Quobyte file system. Kubernetes can no longer mount it.")]
[ApiType("io.k8s.api.core.v1.QuobyteVolumeSource")]
public sealed partial record QuobyteVolumeSource : ApiRecord
{
    [Doc("The addresses of Quobyte's registry servers, as HOST:PORT with commas between them.")]
    [JsonPropertyName("registry"), Field(1, Required = true)]
    public string Registry { get => field ?? ""; init; }

    [Doc("The existing Quobyte volume to mount, by its name.")]
    [JsonPropertyName("volume"), Field(2, Required = true)]
    public string Volume { get => field ?? ""; init; }

    [JsonPropertyName("readOnly"), Field(3, Zero = Zero.Omitted)]
    public bool? ReadOnly { get; init; }

    [Doc("The Quobyte user as whom all files are accessed.")]
    [JsonPropertyName("user"), Field(4)]
    public string? User { get; init; }

    [Doc("The Quobyte group as which all files are accessed.")]
    [JsonPropertyName("group"), Field(5)]
    public string? Group { get; init; }

    [Doc("The Quobyte tenant that the volume belongs to.")]
    [JsonPropertyName("tenant"), Field(6)]
    public string? Tenant { get; init; }
}

[Doc("A volume of Dell's ScaleIO for a pod. Kubernetes can no longer mount it.")]
[ApiType("io.k8s.api.core.v1.ScaleIOVolumeSource")]
public sealed partial record ScaleIOVolumeSource : ApiRecord
{
    [Doc("Where the management API of ScaleIO is reached.")]
    [JsonPropertyName("gateway"), Field(1, Required = true)]
    public string Gateway { get => field ?? ""; init; }

    [Doc("Which storage system behind the gateway has the volume.")]
    [JsonPropertyName("system"), Field(2, Required = true)]
    public string System { get => field ?? ""; init; }

    [Doc("The Secret with the user name and password for the gateway.")]
    [JsonPropertyName("secretRef"), Field(3, Required = true)]
    public LocalObjectReference? SecretRef { get; init; }

    [Doc("If true, the connection to the gateway uses TLS.")]
    [JsonPropertyName("sslEnabled"), Field(4, Zero = Zero.Omitted)]
    public bool? SslEnabled { get; init; }

    [Doc("The group of ScaleIO servers that holds the storage pool.")]
    [JsonPropertyName("protectionDomain"), Field(5)]
    public string? ProtectionDomain { get; init; }

    [Doc("The group of disks on which the volume is stored.")]
    [JsonPropertyName("storagePool"), Field(6)]
    public string? StoragePool { get; init; }

    [Doc("ThinProvisioned (the default) takes space as data is written; ThickProvisioned reserves all of it at once.")]
    [Default("\"ThinProvisioned\"")]
    [JsonPropertyName("storageMode"), Field(7)]
    public string? StorageMode { get; init; }

    [Doc("The existing ScaleIO volume to mount.")]
    [JsonPropertyName("volumeName"), Field(8)]
    public string? VolumeName { get; init; }

    [Doc("The file system on the volume, such as ext4; xfs by default.")]
    [Default("\"xfs\"")]
    [JsonPropertyName("fsType"), Field(9)]
    public string? FsType { get; init; }

    [JsonPropertyName("readOnly"), Field(10, Zero = Zero.Omitted)]
    public bool? ReadOnly { get; init; }
}

[Doc("A volume of Dell's ScaleIO behind a PersistentVolume. Kubernetes can no longer mount it.")]
[ApiType("io.k8s.api.core.v1.ScaleIOPersistentVolumeSource")]
public sealed partial record ScaleIOPersistentVolumeSource : ApiRecord
{
    [Doc("Where the management API of ScaleIO is reached.")]
    [JsonPropertyName("gateway"), Field(1, Required = true)]
    public string Gateway { get => field ?? ""; init; }

    [Doc("Which storage system behind the gateway has the volume.")]
    [JsonPropertyName("system"), Field(2, Required = true)]
    public string System { get => field ?? ""; init; }

    [Doc("The Secret with the user name and password for the gateway.")]
    [JsonPropertyName("secretRef"), Field(3, Required = true)]
    public SecretReference? SecretRef { get; init; }

    [Doc("If true, the connection to the gateway uses TLS.")]
    [JsonPropertyName("sslEnabled"), Field(4, Zero = Zero.Omitted)]
    public bool? SslEnabled { get; init; }

    [Doc("The group of ScaleIO servers that holds the storage pool.")]
    [JsonPropertyName("protectionDomain"), Field(5)]
    public string? ProtectionDomain { get; init; }

    [Doc("The group of disks on which the volume is stored.")]
    [JsonPropertyName("storagePool"), Field(6)]
    public string? StoragePool { get; init; }

    [Doc("ThinProvisioned (the default) takes space as data is written; ThickProvisioned reserves all of it at once.")]
    [Default("\"ThinProvisioned\"")]
    [JsonPropertyName("storageMode"), Field(7)]
    public string? StorageMode { get; init; }

    [Doc("The existing ScaleIO volume to mount.")]
    [JsonPropertyName("volumeName"), Field(8)]
    public string? VolumeName { get; init; }

    [Doc("The file system on the volume, such as ext4; xfs by default.")]
    [Default("\"xfs\"")]
    [JsonPropertyName("fsType"), Field(9)]
    public string? FsType { get; init; }

    [JsonPropertyName("readOnly"), Field(10, Zero = Zero.Omitted)]
    public bool? ReadOnly { get; init; }
}

[Doc("A volume of StorageOS for a pod. Kubernetes can no longer mount it.")]
[ApiType("io.k8s.api.core.v1.StorageOSVolumeSource")]
public sealed partial record StorageOSVolumeSource : ApiRecord
{
    [Doc("What the volume is called within its StorageOS namespace.")]
    [JsonPropertyName("volumeName"), Field(1)]
    public string? VolumeName { get; init; }

    [Doc("The namespace within StorageOS; the same as the pod's namespace if unset.")]
    [JsonPropertyName("volumeNamespace"), Field(2)]
    public string? VolumeNamespace { get; init; }

    [JsonPropertyName("fsType"), Field(3)]
    public string? FsType { get; init; }

    [JsonPropertyName("readOnly"), Field(4, Zero = Zero.Omitted)]
    public bool? ReadOnly { get; init; }

    [Doc("The Secret with the address of and credentials for the StorageOS API.")]
    [JsonPropertyName("secretRef"), Field(5)]
    public LocalObjectReference? SecretRef { get; init; }
}

[Doc("A volume of StorageOS behind a PersistentVolume. Kubernetes can no longer mount it.")]
[ApiType("io.k8s.api.core.v1.StorageOSPersistentVolumeSource")]
public sealed partial record StorageOSPersistentVolumeSource : ApiRecord
{
    [Doc("What the volume is called within its StorageOS namespace.")]
    [JsonPropertyName("volumeName"), Field(1)]
    public string? VolumeName { get; init; }

    [Doc("The namespace within StorageOS; the same as the pod's namespace if unset.")]
    [JsonPropertyName("volumeNamespace"), Field(2)]
    public string? VolumeNamespace { get; init; }

    [JsonPropertyName("fsType"), Field(3)]
    public string? FsType { get; init; }

    [JsonPropertyName("readOnly"), Field(4, Zero = Zero.Omitted)]
    public bool? ReadOnly { get; init; }

    [Doc("The Secret with the address of and credentials for the StorageOS API.")]
    [JsonPropertyName("secretRef"), Field(5)]
    public ObjectReference? SecretRef { get; init; }
}
