using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Machinery.Api.Types.Core;

[ApiType("io.k8s.api.core.v1.NFSVolumeSource")]
public sealed partial record NFSVolumeSource : ApiRecord
{
    [Doc("Host of the server.")]
    [JsonPropertyName("server"), Field(1, Required = true)]
    public string Server { get => field ?? ""; init; }

    [Doc("Exported path.")]
    [JsonPropertyName("path"), Field(2, Required = true)]
    public string Path { get => field ?? ""; init; }

    [JsonPropertyName("readOnly"), Field(3, Zero = Zero.Omitted)]
    public bool? ReadOnly { get; init; }
}

[ApiType("io.k8s.api.core.v1.ISCSIVolumeSource")]
public sealed partial record ISCSIVolumeSource : ApiRecord
{
    [JsonPropertyName("targetPortal"), Field(1, Required = true)]
    public string TargetPortal { get => field ?? ""; init; }

    [JsonPropertyName("iqn"), Field(2, Required = true)]
    public string Iqn { get => field ?? ""; init; }

    [JsonPropertyName("lun"), Field(3, Required = true)]
    public int Lun { get; init; }

    [Default("\"default\"")]
    [JsonPropertyName("iscsiInterface"), Field(4)]
    public string? IscsiInterface { get; init; }

    [JsonPropertyName("fsType"), Field(5)]
    public string? FsType { get; init; }

    [JsonPropertyName("readOnly"), Field(6, Zero = Zero.Omitted)]
    public bool? ReadOnly { get; init; }

    [JsonPropertyName("portals"), Field(7, List = "atomic")]
    public IReadOnlyList<string>? Portals { get; init; }

    [JsonPropertyName("chapAuthDiscovery"), Field(8, Zero = Zero.Omitted)]
    public bool? ChapAuthDiscovery { get; init; }

    [JsonPropertyName("secretRef"), Field(10)]
    public LocalObjectReference? SecretRef { get; init; }

    [JsonPropertyName("chapAuthSession"), Field(11, Zero = Zero.Omitted)]
    public bool? ChapAuthSession { get; init; }

    [JsonPropertyName("initiatorName"), Field(12, Zero = Zero.Kept)]
    public string? InitiatorName { get; init; }
}

[ApiType("io.k8s.api.core.v1.ISCSIPersistentVolumeSource")]
public sealed partial record ISCSIPersistentVolumeSource : ApiRecord
{
    [JsonPropertyName("targetPortal"), Field(1, Required = true)]
    public string TargetPortal { get => field ?? ""; init; }

    [JsonPropertyName("iqn"), Field(2, Required = true)]
    public string Iqn { get => field ?? ""; init; }

    [JsonPropertyName("lun"), Field(3, Required = true)]
    public int Lun { get; init; }

    [Default("\"default\"")]
    [JsonPropertyName("iscsiInterface"), Field(4)]
    public string? IscsiInterface { get; init; }

    [JsonPropertyName("fsType"), Field(5)]
    public string? FsType { get; init; }

    [JsonPropertyName("readOnly"), Field(6, Zero = Zero.Omitted)]
    public bool? ReadOnly { get; init; }

    [JsonPropertyName("portals"), Field(7, List = "atomic")]
    public IReadOnlyList<string>? Portals { get; init; }

    [JsonPropertyName("chapAuthDiscovery"), Field(8, Zero = Zero.Omitted)]
    public bool? ChapAuthDiscovery { get; init; }

    [JsonPropertyName("secretRef"), Field(10)]
    public SecretReference? SecretRef { get; init; }

    [JsonPropertyName("chapAuthSession"), Field(11, Zero = Zero.Omitted)]
    public bool? ChapAuthSession { get; init; }

    [JsonPropertyName("initiatorName"), Field(12, Zero = Zero.Kept)]
    public string? InitiatorName { get; init; }
}

[ApiType("io.k8s.api.core.v1.FCVolumeSource")]
public sealed partial record FCVolumeSource : ApiRecord
{
    [JsonPropertyName("targetWWNs"), Field(1, List = "atomic")]
    public IReadOnlyList<string>? TargetWWNs { get; init; }

    [JsonPropertyName("lun"), Field(2)]
    public int? Lun { get; init; }

    [JsonPropertyName("fsType"), Field(3)]
    public string? FsType { get; init; }

    [JsonPropertyName("readOnly"), Field(4, Zero = Zero.Omitted)]
    public bool? ReadOnly { get; init; }

    [JsonPropertyName("wwids"), Field(5, List = "atomic")]
    public IReadOnlyList<string>? Wwids { get; init; }
}

[ApiType("io.k8s.api.core.v1.CephFSVolumeSource")]
public sealed partial record CephFSVolumeSource : ApiRecord
{
    [JsonPropertyName("monitors"), Field(1, Required = true, List = "atomic")]
    public IReadOnlyList<string> Monitors { get => field ?? []; init; }

    [JsonPropertyName("path"), Field(2)]
    public string? Path { get; init; }

    [JsonPropertyName("user"), Field(3)]
    public string? User { get; init; }

    [JsonPropertyName("secretFile"), Field(4)]
    public string? SecretFile { get; init; }

    [JsonPropertyName("secretRef"), Field(5)]
    public LocalObjectReference? SecretRef { get; init; }

    [JsonPropertyName("readOnly"), Field(6, Zero = Zero.Omitted)]
    public bool? ReadOnly { get; init; }
}

[ApiType("io.k8s.api.core.v1.CephFSPersistentVolumeSource")]
public sealed partial record CephFSPersistentVolumeSource : ApiRecord
{
    [JsonPropertyName("monitors"), Field(1, Required = true, List = "atomic")]
    public IReadOnlyList<string> Monitors { get => field ?? []; init; }

    [JsonPropertyName("path"), Field(2)]
    public string? Path { get; init; }

    [JsonPropertyName("user"), Field(3)]
    public string? User { get; init; }

    [JsonPropertyName("secretFile"), Field(4)]
    public string? SecretFile { get; init; }

    [JsonPropertyName("secretRef"), Field(5)]
    public SecretReference? SecretRef { get; init; }

    [JsonPropertyName("readOnly"), Field(6, Zero = Zero.Omitted)]
    public bool? ReadOnly { get; init; }
}

[ApiType("io.k8s.api.core.v1.RBDVolumeSource")]
public sealed partial record RBDVolumeSource : ApiRecord
{
    [JsonPropertyName("monitors"), Field(1, Required = true, List = "atomic")]
    public IReadOnlyList<string> Monitors { get => field ?? []; init; }

    [JsonPropertyName("image"), Field(2, Required = true)]
    public string Image { get => field ?? ""; init; }

    [JsonPropertyName("fsType"), Field(3)]
    public string? FsType { get; init; }

    [Default("\"rbd\"")]
    [JsonPropertyName("pool"), Field(4)]
    public string? Pool { get; init; }

    [Default("\"admin\"")]
    [JsonPropertyName("user"), Field(5)]
    public string? User { get; init; }

    [Default("\"/etc/ceph/keyring\"")]
    [JsonPropertyName("keyring"), Field(6)]
    public string? Keyring { get; init; }

    [JsonPropertyName("secretRef"), Field(7)]
    public LocalObjectReference? SecretRef { get; init; }

    [JsonPropertyName("readOnly"), Field(8, Zero = Zero.Omitted)]
    public bool? ReadOnly { get; init; }
}

[ApiType("io.k8s.api.core.v1.RBDPersistentVolumeSource")]
public sealed partial record RBDPersistentVolumeSource : ApiRecord
{
    [JsonPropertyName("monitors"), Field(1, Required = true, List = "atomic")]
    public IReadOnlyList<string> Monitors { get => field ?? []; init; }

    [JsonPropertyName("image"), Field(2, Required = true)]
    public string Image { get => field ?? ""; init; }

    [JsonPropertyName("fsType"), Field(3)]
    public string? FsType { get; init; }

    [Default("\"rbd\"")]
    [JsonPropertyName("pool"), Field(4)]
    public string? Pool { get; init; }

    [Default("\"admin\"")]
    [JsonPropertyName("user"), Field(5)]
    public string? User { get; init; }

    [Default("\"/etc/ceph/keyring\"")]
    [JsonPropertyName("keyring"), Field(6)]
    public string? Keyring { get; init; }

    [JsonPropertyName("secretRef"), Field(7)]
    public SecretReference? SecretRef { get; init; }

    [JsonPropertyName("readOnly"), Field(8, Zero = Zero.Omitted)]
    public bool? ReadOnly { get; init; }
}

[ApiType("io.k8s.api.core.v1.GlusterfsVolumeSource")]
public sealed partial record GlusterfsVolumeSource : ApiRecord
{
    [JsonPropertyName("endpoints"), Field(1, Required = true)]
    public string Endpoints { get => field ?? ""; init; }

    [JsonPropertyName("path"), Field(2, Required = true)]
    public string Path { get => field ?? ""; init; }

    [JsonPropertyName("readOnly"), Field(3, Zero = Zero.Omitted)]
    public bool? ReadOnly { get; init; }
}

[ApiType("io.k8s.api.core.v1.GlusterfsPersistentVolumeSource")]
public sealed partial record GlusterfsPersistentVolumeSource : ApiRecord
{
    [JsonPropertyName("endpoints"), Field(1, Required = true)]
    public string Endpoints { get => field ?? ""; init; }

    [JsonPropertyName("path"), Field(2, Required = true)]
    public string Path { get => field ?? ""; init; }

    [JsonPropertyName("readOnly"), Field(3, Zero = Zero.Omitted)]
    public bool? ReadOnly { get; init; }

    [JsonPropertyName("endpointsNamespace"), Field(4, Zero = Zero.Kept)]
    public string? EndpointsNamespace { get; init; }
}

[ApiType("io.k8s.api.core.v1.GitRepoVolumeSource")]
public sealed partial record GitRepoVolumeSource : ApiRecord
{
    [JsonPropertyName("repository"), Field(1, Required = true)]
    public string Repository { get => field ?? ""; init; }

    [JsonPropertyName("revision"), Field(2)]
    public string? Revision { get; init; }

    [JsonPropertyName("directory"), Field(3)]
    public string? Directory { get; init; }
}
