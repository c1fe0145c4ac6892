using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Api.Types.Core;

[Doc("An Amazon EBS disk. Deprecated: Kubernetes passes it on to the CSI driver ebs.csi.aws.com.")]
[ApiType("io.k8s.api.core.v1.AWSElasticBlockStoreVolumeSource")]
public sealed partial record AWSElasticBlockStoreVolumeSource : ApiRecord
{
    [Doc("The id that AWS has given the disk, such as vol-0123456789abcdef0.")]
    [JsonPropertyName("volumeID"), Field(1, Required = true)]
    public string VolumeID { get => field ?? ""; init; }

    [JsonPropertyName("fsType"), Field(2)]
    public string? FsType { get; init; }

    [Doc("The number of the partition to mount, counted from 1; the whole disk if unset.")]
    [JsonPropertyName("partition"), Field(3, Zero = Zero.Omitted)]
    public int? Partition { get; init; }

    [JsonPropertyName("readOnly"), Field(4, Zero = Zero.Omitted)]
    public bool? ReadOnly { get; init; }
}

[Doc("An Azure data disk. Deprecated: Kubernetes passes it on to the CSI driver disk.csi.azure.com.")]
[ApiType("io.k8s.api.core.v1.AzureDiskVolumeSource")]
public sealed partial record AzureDiskVolumeSource : ApiRecord
{
    [Doc("Managed for a managed disk; Shared (the default) or Dedicated for a blob in a shared or its own storage account.")]
    [Default("\"Shared\""), Enum("Dedicated", "Managed", "Shared")]
    [JsonPropertyName("kind"), Field(6, Zero = Zero.Kept)]
    public string? Kind { get; init; }

    [Doc("What the disk is called in Azure.")]
    [JsonPropertyName("diskName"), Field(1, Required = true)]
    public string DiskName { get => field ?? ""; init; }

    [Doc("The resource id of a managed disk, or the URL of a blob disk.")]
    [JsonPropertyName("diskURI"), Field(2, Required = true)]
    public string DiskURI { get => field ?? ""; init; }

    [Doc("What the host caches for the disk: None, ReadOnly or ReadWrite (the default).")]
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

[Doc("An Azure Files share for a pod. Deprecated: Kubernetes passes it on to the CSI driver file.csi.azure.com.")]
[ApiType("io.k8s.api.core.v1.AzureFileVolumeSource")]
public sealed partial record AzureFileVolumeSource : ApiRecord
{
    [Doc("The Secret with the keys azurestorageaccountname and azurestorageaccountkey.")]
    [JsonPropertyName("secretName"), Field(1, Required = true)]
    public string SecretName { get => field ?? ""; init; }

    [Doc("The file share to mount from the storage account.")]
    [JsonPropertyName("shareName"), Field(2, Required = true)]
    public string ShareName { get => field ?? ""; init; }

    [JsonPropertyName("readOnly"), Field(3, Zero = Zero.Omitted)]
    public bool? ReadOnly { get; init; }
}

[Doc("An Azure Files share behind a PersistentVolume. Deprecated: Kubernetes passes it on to the CSI driver file.csi.azure.com.")]
[ApiType("io.k8s.api.core.v1.AzureFilePersistentVolumeSource")]
public sealed partial record AzureFilePersistentVolumeSource : ApiRecord
{
    [Doc("The Secret with the keys azurestorageaccountname and azurestorageaccountkey.")]
    [JsonPropertyName("secretName"), Field(1, Required = true)]
    public string SecretName { get => field ?? ""; init; }

    [Doc("The file share to mount from the storage account.")]
    [JsonPropertyName("shareName"), Field(2, Required = true)]
    public string ShareName { get => field ?? ""; init; }

    [JsonPropertyName("readOnly"), Field(3, Zero = Zero.Omitted)]
    public bool? ReadOnly { get; init; }

    [Doc("The namespace of the Secret; the pod's namespace if unset.")]
    [JsonPropertyName("secretNamespace"), Field(4, Zero = Zero.Kept)]
    public string? SecretNamespace { get; init; }
}

[Doc("A Google Compute Engine disk. Deprecated: Kubernetes passes it on to the CSI driver pd.csi.storage.gke.io.")]
[ApiType("io.k8s.api.core.v1.GCEPersistentDiskVolumeSource")]
public sealed partial record GCEPersistentDiskVolumeSource : ApiRecord
{
    [Doc("What the disk is called in the Google Cloud project.")]
    [JsonPropertyName("pdName"), Field(1, Required = true)]
    public string PdName { get => field ?? ""; init; }

    [JsonPropertyName("fsType"), Field(2)]
    public string? FsType { get; init; }

    [Doc("The number of the partition to mount, counted from 1; the whole disk if unset.")]
    [JsonPropertyName("partition"), Field(3, Zero = Zero.Omitted)]
    public int? Partition { get; init; }

    [JsonPropertyName("readOnly"), Field(4, Zero = Zero.Omitted)]
    public bool? ReadOnly { get; init; }
}

[Doc("An OpenStack Cinder disk for a pod. Deprecated: Kubernetes passes it on to the CSI driver cinder.csi.openstack.org.")]
[ApiType("io.k8s.api.core.v1.CinderVolumeSource")]
public sealed partial record CinderVolumeSource : ApiRecord
{
    [Doc("The id that Cinder has given the disk.")]
    [JsonPropertyName("volumeID"), Field(1, Required = true)]
    public string VolumeID { get => field ?? ""; init; }

    [JsonPropertyName("fsType"), Field(2)]
    public string? FsType { get; init; }

    [JsonPropertyName("readOnly"), Field(3, Zero = Zero.Omitted)]
    public bool? ReadOnly { get; init; }

    [Doc("The Secret with the credentials for OpenStack.")]
    [JsonPropertyName("secretRef"), Field(4)]
    public LocalObjectReference? SecretRef { get; init; }
}

[Doc("An OpenStack Cinder disk behind a PersistentVolume. Deprecated: Kubernetes passes it on to the CSI driver cinder.csi.openstack.org.")]
[ApiType("io.k8s.api.core.v1.CinderPersistentVolumeSource")]
public sealed partial record CinderPersistentVolumeSource : ApiRecord
{
    [Doc("The id that Cinder has given the disk.")]
    [JsonPropertyName("volumeID"), Field(1, Required = true)]
    public string VolumeID { get => field ?? ""; init; }

    [JsonPropertyName("fsType"), Field(2)]
    public string? FsType { get; init; }

    [JsonPropertyName("readOnly"), Field(3, Zero = Zero.Omitted)]
    public bool? ReadOnly { get; init; }

    [Doc("The Secret with the credentials for OpenStack.")]
    [JsonPropertyName("secretRef"), Field(4)]
    public SecretReference? SecretRef { get; init; }
}

[Doc("A VMware vSphere disk. Deprecated: Kubernetes passes it on to the CSI driver csi.vsphere.vmware.com.")]
[ApiType("io.k8s.api.core.v1.VsphereVirtualDiskVolumeSource")]
public sealed partial record VsphereVirtualDiskVolumeSource : ApiRecord
{
    [Doc("The datastore and path of the disk's file, such as [datastore1] volumes/data.vmdk.")]
    [JsonPropertyName("volumePath"), Field(1, Required = true)]
    public string VolumePath { get => field ?? ""; init; }

    [JsonPropertyName("fsType"), Field(2)]
    public string? FsType { get; init; }

    [Doc("The vSphere storage policy that applies to the disk.")]
    [JsonPropertyName("storagePolicyName"), Field(3)]
    public string? StoragePolicyName { get; init; }

    [Doc("The id of the policy that storagePolicyName names.")]
    [JsonPropertyName("storagePolicyID"), Field(4)]
    public string? StoragePolicyID { get; init; }
}

[Doc("A disk of VMware's Photon Controller. Kubernetes can no longer mount it.")]
[ApiType("io.k8s.api.core.v1.PhotonPersistentDiskVolumeSource")]
public sealed partial record PhotonPersistentDiskVolumeSource : ApiRecord
{
    [Doc("The id that Photon Controller has given the disk.")]
    [JsonPropertyName("pdID"), Field(1, Required = true)]
    public string PdID { get => field ?? ""; init; }

    [JsonPropertyName("fsType"), Field(2)]
    public string? FsType { get; init; }
}
