using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Machinery.Api.Types.Core;

[ApiType("io.k8s.api.core.v1.FlexVolumeSource")]
public sealed partial record FlexVolumeSource : ApiRecord
{
    [JsonPropertyName("driver"), Field(1, Required = true)]
    public string Driver { get => field ?? ""; init; }

    [JsonPropertyName("fsType"), Field(2)]
    public string? FsType { get; init; }

    [JsonPropertyName("secretRef"), Field(3)]
    public LocalObjectReference? SecretRef { get; init; }

    [JsonPropertyName("readOnly"), Field(4, Zero = Zero.Omitted)]
    public bool? ReadOnly { get; init; }

    [JsonPropertyName("options"), Field(5)]
    public IReadOnlyDictionary<string, string>? Options { get; init; }
}

[ApiType("io.k8s.api.core.v1.FlexPersistentVolumeSource")]
public sealed partial record FlexPersistentVolumeSource : ApiRecord
{
    [JsonPropertyName("driver"), Field(1, Required = true)]
    public string Driver { get => field ?? ""; init; }

    [JsonPropertyName("fsType"), Field(2)]
    public string? FsType { get; init; }

    [JsonPropertyName("secretRef"), Field(3)]
    public SecretReference? SecretRef { get; init; }

    [JsonPropertyName("readOnly"), Field(4, Zero = Zero.Omitted)]
    public bool? ReadOnly { get; init; }

    [JsonPropertyName("options"), Field(5)]
    public IReadOnlyDictionary<string, string>? Options { get; init; }
}

[ApiType("io.k8s.api.core.v1.FlockerVolumeSource")]
public sealed partial record FlockerVolumeSource : ApiRecord
{
    [JsonPropertyName("datasetName"), Field(1)]
    public string? DatasetName { get; init; }

    [JsonPropertyName("datasetUUID"), Field(2)]
    public string? DatasetUUID { get; init; }
}

[ApiType("io.k8s.api.core.v1.PortworxVolumeSource")]
public sealed partial record PortworxVolumeSource : ApiRecord
{
    [JsonPropertyName("volumeID"), Field(1, Required = true)]
    public string VolumeID { get => field ?? ""; init; }

    [JsonPropertyName("fsType"), Field(2)]
    public string? FsType { get; init; }

    [JsonPropertyName("readOnly"), Field(3, Zero = Zero.Omitted)]
    public bool? ReadOnly { get; init; }
}

[ApiType("io.k8s.api.core.v1.QuobyteVolumeSource")]
public sealed partial record QuobyteVolumeSource : ApiRecord
{
    [JsonPropertyName("registry"), Field(1, Required = true)]
    public string Registry { get => field ?? ""; init; }

    [JsonPropertyName("volume"), Field(2, Required = true)]
    public string Volume { get => field ?? ""; init; }

    [JsonPropertyName("readOnly"), Field(3, Zero = Zero.Omitted)]
    public bool? ReadOnly { get; init; }

    [JsonPropertyName("user"), Field(4)]
    public string? User { get; init; }

    [JsonPropertyName("group"), Field(5)]
    public string? Group { get; init; }

    [JsonPropertyName("tenant"), Field(6)]
    public string? Tenant { get; init; }
}

[ApiType("io.k8s.api.core.v1.ScaleIOVolumeSource")]
public sealed partial record ScaleIOVolumeSource : ApiRecord
{
    [JsonPropertyName("gateway"), Field(1, Required = true)]
    public string Gateway { get => field ?? ""; init; }

    [JsonPropertyName("system"), Field(2, Required = true)]
    public string System { get => field ?? ""; init; }

    [JsonPropertyName("secretRef"), Field(3, Required = true)]
    public LocalObjectReference? SecretRef { get; init; }

    [JsonPropertyName("sslEnabled"), Field(4, Zero = Zero.Omitted)]
    public bool? SslEnabled { get; init; }

    [JsonPropertyName("protectionDomain"), Field(5)]
    public string? ProtectionDomain { get; init; }

    [JsonPropertyName("storagePool"), Field(6)]
    public string? StoragePool { get; init; }

    [Default("\"ThinProvisioned\"")]
    [JsonPropertyName("storageMode"), Field(7)]
    public string? StorageMode { get; init; }

    [JsonPropertyName("volumeName"), Field(8)]
    public string? VolumeName { get; init; }

    [Default("\"xfs\"")]
    [JsonPropertyName("fsType"), Field(9)]
    public string? FsType { get; init; }

    [JsonPropertyName("readOnly"), Field(10, Zero = Zero.Omitted)]
    public bool? ReadOnly { get; init; }
}

[ApiType("io.k8s.api.core.v1.ScaleIOPersistentVolumeSource")]
public sealed partial record ScaleIOPersistentVolumeSource : ApiRecord
{
    [JsonPropertyName("gateway"), Field(1, Required = true)]
    public string Gateway { get => field ?? ""; init; }

    [JsonPropertyName("system"), Field(2, Required = true)]
    public string System { get => field ?? ""; init; }

    [JsonPropertyName("secretRef"), Field(3, Required = true)]
    public SecretReference? SecretRef { get; init; }

    [JsonPropertyName("sslEnabled"), Field(4, Zero = Zero.Omitted)]
    public bool? SslEnabled { get; init; }

    [JsonPropertyName("protectionDomain"), Field(5)]
    public string? ProtectionDomain { get; init; }

    [JsonPropertyName("storagePool"), Field(6)]
    public string? StoragePool { get; init; }

    [Default("\"ThinProvisioned\"")]
    [JsonPropertyName("storageMode"), Field(7)]
    public string? StorageMode { get; init; }

    [JsonPropertyName("volumeName"), Field(8)]
    public string? VolumeName { get; init; }

    [Default("\"xfs\"")]
    [JsonPropertyName("fsType"), Field(9)]
    public string? FsType { get; init; }

    [JsonPropertyName("readOnly"), Field(10, Zero = Zero.Omitted)]
    public bool? ReadOnly { get; init; }
}

[ApiType("io.k8s.api.core.v1.StorageOSVolumeSource")]
public sealed partial record StorageOSVolumeSource : ApiRecord
{
    [JsonPropertyName("volumeName"), Field(1)]
    public string? VolumeName { get; init; }

    [JsonPropertyName("volumeNamespace"), Field(2)]
    public string? VolumeNamespace { get; init; }

    [JsonPropertyName("fsType"), Field(3)]
    public string? FsType { get; init; }

    [JsonPropertyName("readOnly"), Field(4, Zero = Zero.Omitted)]
    public bool? ReadOnly { get; init; }

    [JsonPropertyName("secretRef"), Field(5)]
    public LocalObjectReference? SecretRef { get; init; }
}

[ApiType("io.k8s.api.core.v1.StorageOSPersistentVolumeSource")]
public sealed partial record StorageOSPersistentVolumeSource : ApiRecord
{
    [JsonPropertyName("volumeName"), Field(1)]
    public string? VolumeName { get; init; }

    [JsonPropertyName("volumeNamespace"), Field(2)]
    public string? VolumeNamespace { get; init; }

    [JsonPropertyName("fsType"), Field(3)]
    public string? FsType { get; init; }

    [JsonPropertyName("readOnly"), Field(4, Zero = Zero.Omitted)]
    public bool? ReadOnly { get; init; }

    [JsonPropertyName("secretRef"), Field(5)]
    public ObjectReference? SecretRef { get; init; }
}
