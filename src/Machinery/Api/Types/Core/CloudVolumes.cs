using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Machinery.Api.Types.Core;

[ApiType("io.k8s.api.core.v1.AWSElasticBlockStoreVolumeSource")]
public sealed partial record AWSElasticBlockStoreVolumeSource : ApiRecord
{
    [JsonPropertyName("volumeID"), Field(1, Required = true)]
    public string VolumeID { get => field ?? ""; init; }

    [JsonPropertyName("fsType"), Field(2)]
    public string? FsType { get; init; }

    [JsonPropertyName("partition"), Field(3, Zero = Zero.Omitted)]
    public int? Partition { get; init; }

    [JsonPropertyName("readOnly"), Field(4, Zero = Zero.Omitted)]
    public bool? ReadOnly { get; init; }
}

[ApiType("io.k8s.api.core.v1.AzureDiskVolumeSource")]
public sealed partial record AzureDiskVolumeSource : ApiRecord
{
    [Default("\"Shared\""), Enum("Dedicated", "Managed", "Shared")]
    [JsonPropertyName("kind"), Field(6, Zero = Zero.Kept)]
    public string? Kind { get; init; }

    [JsonPropertyName("diskName"), Field(1, Required = true)]
    public string DiskName { get => field ?? ""; init; }

    [JsonPropertyName("diskURI"), Field(2, Required = true)]
    public string DiskURI { get => field ?? ""; init; }

    [Default("\"ReadWrite\""), Enum("None", "ReadOnly", "ReadWrite")]
    [JsonPropertyName("cachingMode"), Field(3, Zero = Zero.Kept)]
    public string? CachingMode { get; init; }

    [Default("\"ext4\"")]
    [JsonPropertyName("fsType"), Field(4, Zero = Zero.Kept)]
    public string? FsType { get; init; }

    [Default("false")]
    [JsonPropertyName("readOnly"), Field(5)]
    public bool? ReadOnly { get; init; }
}

[ApiType("io.k8s.api.core.v1.AzureFileVolumeSource")]
public sealed partial record AzureFileVolumeSource : ApiRecord
{
    [JsonPropertyName("secretName"), Field(1, Required = true)]
    public string SecretName { get => field ?? ""; init; }

    [JsonPropertyName("shareName"), Field(2, Required = true)]
    public string ShareName { get => field ?? ""; init; }

    [JsonPropertyName("readOnly"), Field(3, Zero = Zero.Omitted)]
    public bool? ReadOnly { get; init; }
}

[ApiType("io.k8s.api.core.v1.AzureFilePersistentVolumeSource")]
public sealed partial record AzureFilePersistentVolumeSource : ApiRecord
{
    [JsonPropertyName("secretName"), Field(1, Required = true)]
    public string SecretName { get => field ?? ""; init; }

    [JsonPropertyName("shareName"), Field(2, Required = true)]
    public string ShareName { get => field ?? ""; init; }

    [JsonPropertyName("readOnly"), Field(3, Zero = Zero.Omitted)]
    public bool? ReadOnly { get; init; }

    [JsonPropertyName("secretNamespace"), Field(4, Zero = Zero.Kept)]
    public string? SecretNamespace { get; init; }
}

[ApiType("io.k8s.api.core.v1.GCEPersistentDiskVolumeSource")]
public sealed partial record GCEPersistentDiskVolumeSource : ApiRecord
{
    [JsonPropertyName("pdName"), Field(1, Required = true)]
    public string PdName { get => field ?? ""; init; }

    [JsonPropertyName("fsType"), Field(2)]
    public string? FsType { get; init; }

    [JsonPropertyName("partition"), Field(3, Zero = Zero.Omitted)]
    public int? Partition { get; init; }

    [JsonPropertyName("readOnly"), Field(4, Zero = Zero.Omitted)]
    public bool? ReadOnly { get; init; }
}

[ApiType("io.k8s.api.core.v1.CinderVolumeSource")]
public sealed partial record CinderVolumeSource : ApiRecord
{
    [JsonPropertyName("volumeID"), Field(1, Required = true)]
    public string VolumeID { get => field ?? ""; init; }

    [JsonPropertyName("fsType"), Field(2)]
    public string? FsType { get; init; }

    [JsonPropertyName("readOnly"), Field(3, Zero = Zero.Omitted)]
    public bool? ReadOnly { get; init; }

    [JsonPropertyName("secretRef"), Field(4)]
    public LocalObjectReference? SecretRef { get; init; }
}

[ApiType("io.k8s.api.core.v1.CinderPersistentVolumeSource")]
public sealed partial record CinderPersistentVolumeSource : ApiRecord
{
    [JsonPropertyName("volumeID"), Field(1, Required = true)]
    public string VolumeID { get => field ?? ""; init; }

    [JsonPropertyName("fsType"), Field(2)]
    public string? FsType { get; init; }

    [JsonPropertyName("readOnly"), Field(3, Zero = Zero.Omitted)]
    public bool? ReadOnly { get; init; }

    [JsonPropertyName("secretRef"), Field(4)]
    public SecretReference? SecretRef { get; init; }
}

[ApiType("io.k8s.api.core.v1.VsphereVirtualDiskVolumeSource")]
public sealed partial record VsphereVirtualDiskVolumeSource : ApiRecord
{
    [JsonPropertyName("volumePath"), Field(1, Required = true)]
    public string VolumePath { get => field ?? ""; init; }

    [JsonPropertyName("fsType"), Field(2)]
    public string? FsType { get; init; }

    [JsonPropertyName("storagePolicyName"), Field(3)]
    public string? StoragePolicyName { get; init; }

    [JsonPropertyName("storagePolicyID"), Field(4)]
    public string? StoragePolicyID { get; init; }
}

[ApiType("io.k8s.api.core.v1.PhotonPersistentDiskVolumeSource")]
public sealed partial record PhotonPersistentDiskVolumeSource : ApiRecord
{
    [JsonPropertyName("pdID"), Field(1, Required = true)]
    public string PdID { get => field ?? ""; init; }

    [JsonPropertyName("fsType"), Field(2)]
    public string? FsType { get; init; }
}
