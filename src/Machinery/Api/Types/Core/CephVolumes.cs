using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Api.Types.Core;

[Doc("A Ceph file system for a pod. Kubernetes can no longer mount it; use Ceph's CSI driver.")]
[ApiType("io.k8s.api.core.v1.CephFSVolumeSource")]
public sealed partial record CephFSVolumeSource : ApiRecord
{
    [Doc("The addresses of the Ceph cluster's monitors, as HOST:PORT.")]
    [JsonPropertyName("monitors"), Field(1, Required = true, List = "atomic")]
    public IReadOnlyList<string> Monitors { get => field ?? []; init; }

    [Doc("The directory of the file system to mount; / if unset.")]
    [JsonPropertyName("path"), Field(2)]
    public string? Path { get; init; }

    [Doc("The Ceph user to log in as; admin by default.")]
    [JsonPropertyName("user"), Field(3)]
    public string? User { get; init; }

    [Doc("The file on the node with the user's key, if there is no secretRef.")]
    [JsonPropertyName("secretFile"), Field(4)]
    public string? SecretFile { get; init; }

    [Doc("The Secret with the Ceph user's key; it takes the place of secretFile.")]
    [JsonPropertyName("secretRef"), Field(5)]
    public LocalObjectReference? SecretRef { get; init; }

    [JsonPropertyName("readOnly"), Field(6, Zero = Zero.Omitted)]
    public bool? ReadOnly { get; init; }
}

[Doc("A Ceph file system behind a PersistentVolume. Kubernetes can no longer mount it; use Ceph's CSI driver.")]
[ApiType("io.k8s.api.core.v1.CephFSPersistentVolumeSource")]
public sealed partial record CephFSPersistentVolumeSource : ApiRecord
{
    [Doc("The addresses of the Ceph cluster's monitors, as HOST:PORT.")]
    [JsonPropertyName("monitors"), Field(1, Required = true, List = "atomic")]
    public IReadOnlyList<string> Monitors { get => field ?? []; init; }

    [Doc("The directory of the file system to mount; / if unset.")]
    [JsonPropertyName("path"), Field(2)]
    public string? Path { get; init; }

    [Doc("The Ceph user to log in as; admin by default.")]
    [JsonPropertyName("user"), Field(3)]
    public string? User { get; init; }

    [Doc("The file on the node with the user's key, if there is no secretRef.")]
    [JsonPropertyName("secretFile"), Field(4)]
    public string? SecretFile { get; init; }

    [Doc("The Secret with the Ceph user's key; it takes the place of secretFile.")]
    [JsonPropertyName("secretRef"), Field(5)]
    public SecretReference? SecretRef { get; init; }

    [JsonPropertyName("readOnly"), Field(6, Zero = Zero.Omitted)]
    public bool? ReadOnly { get; init; }
}

[Doc("A Ceph block device for a pod. Kubernetes can no longer mount it; use Ceph's CSI driver.")]
[ApiType("io.k8s.api.core.v1.RBDVolumeSource")]
public sealed partial record RBDVolumeSource : ApiRecord
{
    [Doc("The addresses of the Ceph cluster's monitors, as HOST:PORT.")]
    [JsonPropertyName("monitors"), Field(1, Required = true, List = "atomic")]
    public IReadOnlyList<string> Monitors { get => field ?? []; init; }

    [Doc("The block device to use, by its name in the pool.")]
    [JsonPropertyName("image"), Field(2, Required = true)]
    public string Image { get => field ?? ""; init; }

    [JsonPropertyName("fsType"), Field(3)]
    public string? FsType { get; init; }

    [Doc("The Ceph pool that contains the image; rbd by default.")]
    [Default("\"rbd\"")]
    [JsonPropertyName("pool"), Field(4)]
    public string? Pool { get; init; }

    [Doc("The Ceph user to log in as; admin by default.")]
    [Default("\"admin\"")]
    [JsonPropertyName("user"), Field(5)]
    public string? User { get; init; }

    [Doc("The file on the node with the user's key; /etc/ceph/keyring by default.")]
    [Default("\"/etc/ceph/keyring\"")]
    [JsonPropertyName("keyring"), Field(6)]
    public string? Keyring { get; init; }

    [Doc("The Secret with the Ceph user's key; it takes the place of keyring.")]
    [JsonPropertyName("secretRef"), Field(7)]
    public LocalObjectReference? SecretRef { get; init; }

    [JsonPropertyName("readOnly"), Field(8, Zero = Zero.Omitted)]
    public bool? ReadOnly { get; init; }
}

[Doc("A Ceph block device behind a PersistentVolume. Kubernetes can no longer mount it; use Ceph's CSI driver.")]
[ApiType("io.k8s.api.core.v1.RBDPersistentVolumeSource")]
public sealed partial record RBDPersistentVolumeSource : ApiRecord
{
    [Doc("The addresses of the Ceph cluster's monitors, as HOST:PORT.")]
    [JsonPropertyName("monitors"), Field(1, Required = true, List = "atomic")]
    public IReadOnlyList<string> Monitors { get => field ?? []; init; }

    [Doc("The block device to use, by its name in the pool.")]
    [JsonPropertyName("image"), Field(2, Required = true)]
    public string Image { get => field ?? ""; init; }

    [JsonPropertyName("fsType"), Field(3)]
    public string? FsType { get; init; }

    [Doc("The Ceph pool that contains the image; rbd by default.")]
    [Default("\"rbd\"")]
    [JsonPropertyName("pool"), Field(4)]
    public string? Pool { get; init; }

    [Doc("The Ceph user to log in as; admin by default.")]
    [Default("\"admin\"")]
    [JsonPropertyName("user"), Field(5)]
    public string? User { get; init; }

    [Doc("The file on the node with the user's key; /etc/ceph/keyring by default.")]
    [Default("\"/etc/ceph/keyring\"")]
    [JsonPropertyName("keyring"), Field(6)]
    public string? Keyring { get; init; }

    [Doc("The Secret with the Ceph user's key; it takes the place of keyring.")]
    [JsonPropertyName("secretRef"), Field(7)]
    public SecretReference? SecretRef { get; init; }

    [JsonPropertyName("readOnly"), Field(8, Zero = Zero.Omitted)]
    public bool? ReadOnly { get; init; }
}
