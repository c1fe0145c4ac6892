using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;

namespace MiniKube.Machinery.Api.Types.Core;

[Doc("Storage that a pod's containers can mount: a name and one source, such as emptyDir, configMap or persistentVolumeClaim.")]
[ApiType("io.k8s.api.core.v1.Volume")]
public sealed partial record Volume : ApiRecord
{
    [Doc("An Amazon EBS disk. Deprecated: needs the CSI driver ebs.csi.aws.com.")]
    [JsonPropertyName("awsElasticBlockStore"), Field(4, Inside = 2)]
    public AWSElasticBlockStoreVolumeSource? AwsElasticBlockStore { get; init; }

    [Doc("An Azure data disk. Deprecated: needs the CSI driver disk.csi.azure.com.")]
    [JsonPropertyName("azureDisk"), Field(22, Inside = 2)]
    public AzureDiskVolumeSource? AzureDisk { get; init; }

    [Doc("An Azure Files share. Deprecated: needs the CSI driver file.csi.azure.com.")]
    [JsonPropertyName("azureFile"), Field(18, Inside = 2)]
    public AzureFileVolumeSource? AzureFile { get; init; }

    [Doc("A Ceph file system. No longer supported: use Ceph's CSI driver.")]
    [JsonPropertyName("cephfs"), Field(14, Inside = 2)]
    public CephFSVolumeSource? Cephfs { get; init; }

    [Doc("An OpenStack Cinder disk. Deprecated: needs the CSI driver cinder.csi.openstack.org.")]
    [JsonPropertyName("cinder"), Field(13, Inside = 2)]
    public CinderVolumeSource? Cinder { get; init; }

    [Doc("Files from a ConfigMap.")]
    [JsonPropertyName("configMap"), Field(19, Inside = 2)]
    public ConfigMapVolumeSource? ConfigMap { get; init; }

    [Doc("A volume served by a CSI driver.")]
    [JsonPropertyName("csi"), Field(28, Inside = 2)]
    public CSIVolumeSource? Csi { get; init; }

    [Doc("Files with fields of the pod itself.")]
    [JsonPropertyName("downwardAPI"), Field(16, Inside = 2)]
    public DownwardAPIVolumeSource? DownwardAPI { get; init; }

    [Doc("An empty directory that lives as long as the pod.")]
    [JsonPropertyName("emptyDir"), Field(2, Inside = 2)]
    public EmptyDirVolumeSource? EmptyDir { get; init; }

    [Doc("A claim made for the pod and deleted with it.")]
    [JsonPropertyName("ephemeral"), Field(29, Inside = 2)]
    public EphemeralVolumeSource? Ephemeral { get; init; }

    [Doc("A Fibre Channel disk that the node can reach.")]
    [JsonPropertyName("fc"), Field(17, Inside = 2)]
    public FCVolumeSource? Fc { get; init; }

    [Doc("Storage that a FlexVolume program on the node mounts. Deprecated: use a CSI driver.")]
    [JsonPropertyName("flexVolume"), Field(12, Inside = 2)]
    public FlexVolumeSource? FlexVolume { get; init; }

    [Doc("A dataset of Flocker. No longer supported.")]
    [JsonPropertyName("flocker"), Field(15, Inside = 2)]
    public FlockerVolumeSource? Flocker { get; init; }

    [Doc("A Google Compute Engine disk. Deprecated: needs the CSI driver pd.csi.storage.gke.io.")]
    [JsonPropertyName("gcePersistentDisk"), Field(3, Inside = 2)]
    public GCEPersistentDiskVolumeSource? GcePersistentDisk { get; init; }

    [Doc("A clone of a Git repository. No longer supported: clone into an emptyDir with an init container.")]
    [JsonPropertyName("gitRepo"), Field(5, Inside = 2)]
    public GitRepoVolumeSource? GitRepo { get; init; }

    [Doc("A volume of GlusterFS servers. No longer supported.")]
    [JsonPropertyName("glusterfs"), Field(9, Inside = 2)]
    public GlusterfsVolumeSource? Glusterfs { get; init; }

    [Doc("A path of the node.")]
    [JsonPropertyName("hostPath"), Field(1, Inside = 2)]
    public HostPathVolumeSource? HostPath { get; init; }

    [Doc("The file system of an image.")]
    [JsonPropertyName("image"), Field(30, Inside = 2)]
    public ImageVolumeSource? Image { get; init; }

    [Doc("A disk that the node reaches over the network with iSCSI.")]
    [JsonPropertyName("iscsi"), Field(8, Inside = 2)]
    public ISCSIVolumeSource? Iscsi { get; init; }

    [Doc("A directory of an NFS server.")]
    [JsonPropertyName("nfs"), Field(7, Inside = 2)]
    public NFSVolumeSource? Nfs { get; init; }

    [Doc("A claim in the same namespace.")]
    [JsonPropertyName("persistentVolumeClaim"), Field(10, Inside = 2)]
    public PersistentVolumeClaimVolumeSource? PersistentVolumeClaim { get; init; }

    [Doc("A disk of VMware's Photon Controller. No longer supported.")]
    [JsonPropertyName("photonPersistentDisk"), Field(23, Inside = 2)]
    public PhotonPersistentDiskVolumeSource? PhotonPersistentDisk { get; init; }

    [Doc("A volume of Portworx. Deprecated: needs the CSI driver pxd.portworx.com.")]
    [JsonPropertyName("portworxVolume"), Field(24, Inside = 2)]
    public PortworxVolumeSource? PortworxVolume { get; init; }

    [Doc("Several sources in one directory.")]
    [JsonPropertyName("projected"), Field(26, Inside = 2)]
    public ProjectedVolumeSource? Projected { get; init; }

    [Doc("A volume of the Quobyte file system. No longer supported.")]
    [JsonPropertyName("quobyte"), Field(21, Inside = 2)]
    public QuobyteVolumeSource? Quobyte { get; init; }

    [Doc("A Ceph block device. No longer supported: use Ceph's CSI driver.")]
    [JsonPropertyName("rbd"), Field(11, Inside = 2)]
    public RBDVolumeSource? Rbd { get; init; }

    [Doc("A volume of Dell's ScaleIO. No longer supported.")]
    [JsonPropertyName("scaleIO"), Field(25, Inside = 2)]
    public ScaleIOVolumeSource? ScaleIO { get; init; }

    [Doc("Files from a Secret.")]
    [JsonPropertyName("secret"), Field(6, Inside = 2)]
    public SecretVolumeSource? Secret { get; init; }

    [Doc("A volume of StorageOS. No longer supported.")]
    [JsonPropertyName("storageos"), Field(27, Inside = 2)]
    public StorageOSVolumeSource? Storageos { get; init; }

    [Doc("A VMware vSphere disk. Deprecated: needs the CSI driver csi.vsphere.vmware.com.")]
    [JsonPropertyName("vsphereVolume"), Field(20, Inside = 2)]
    public VsphereVirtualDiskVolumeSource? VsphereVolume { get; init; }

    [Doc("Name of the volume, a DNS label unique in the pod.")]
    [JsonPropertyName("name"), Field(1, Required = true)]
    public string Name { get => field ?? ""; init; }
}

[Doc("A scratch directory that a pod's containers can share. It survives their restarts, and is deleted with the pod.")]
[ApiType("io.k8s.api.core.v1.EmptyDirVolumeSource")]
public sealed partial record EmptyDirVolumeSource : ApiRecord
{
    [Doc("Memory for a tmpfs; empty for the node's disk.")]
    [JsonPropertyName("medium"), Field(1)]
    public string? Medium { get; init; }

    [Doc("The most the directory may hold.")]
    [JsonPropertyName("sizeLimit"), Field(2)]
    public Quantity? SizeLimit { get; init; }

    [Doc("Belongs to the feature gate EmptyDirVolumeMode, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("mode"), Field(3)]
    public int? Mode { get; init; }
}

[Doc("A file or directory of the node. It gives the pod access to the machine, and its data stays on that node.")]
[ApiType("io.k8s.api.core.v1.HostPathVolumeSource")]
public sealed partial record HostPathVolumeSource : ApiRecord
{
    [Doc("Path on the node.")]
    [JsonPropertyName("path"), Field(1, Required = true)]
    public string Path { get => field ?? ""; init; }

    [Doc("What must be at the path, or is made there.")]
    [Default("\"\""), Enum("", "BlockDevice", "CharDevice", "Directory", "DirectoryOrCreate", "File", "FileOrCreate", "Socket")]
    [JsonPropertyName("type"), Field(2, Zero = Zero.Kept)]
    public string? Type { get; init; }
}

[Doc("The files of a container image or OCI artifact, mounted read-only.")]
[ApiType("io.k8s.api.core.v1.ImageVolumeSource")]
public sealed partial record ImageVolumeSource : ApiRecord
{
    [Doc("The image to mount, written like a container's image. It is pulled with the pod's pull secrets.")]
    [JsonPropertyName("reference"), Field(1)]
    public string? Reference { get; init; }

    [Doc("When the image is pulled: Always, IfNotPresent or Never. The default is Always for the tag latest, else IfNotPresent.")]
    [JsonPropertyName("pullPolicy"), Field(2)]
    public string? PullPolicy { get; init; }
}

[Doc("Mounts the volume that is bound to a PersistentVolumeClaim, whose data outlives the pod.")]
[ApiType("io.k8s.api.core.v1.PersistentVolumeClaimVolumeSource")]
public sealed partial record PersistentVolumeClaimVolumeSource : ApiRecord
{
    [Doc("The PersistentVolumeClaim to use, which must be in the pod's namespace.")]
    [JsonPropertyName("claimName"), Field(1, Required = true)]
    public string ClaimName { get => field ?? ""; init; }

    [Doc("Mount without write access.")]
    [JsonPropertyName("readOnly"), Field(2, Zero = Zero.Omitted)]
    public bool? ReadOnly { get; init; }
}

[Doc("A volume from a StorageClass that is created for one pod and deleted with it.")]
[ApiType("io.k8s.api.core.v1.EphemeralVolumeSource")]
public sealed partial record EphemeralVolumeSource : ApiRecord
{
    [Doc("The claim to create. It is named POD-VOLUME and owned by the pod.")]
    [JsonPropertyName("volumeClaimTemplate"), Field(1)]
    public PersistentVolumeClaimTemplate? VolumeClaimTemplate { get; init; }
}

[Doc("The PersistentVolumeClaim that is created for a pod's ephemeral volume.")]
[ApiType("io.k8s.api.core.v1.PersistentVolumeClaimTemplate")]
public sealed partial record PersistentVolumeClaimTemplate : ApiRecord
{
    [Doc("The labels and annotations that the claim gets; other fields are not allowed.")]
    [JsonPropertyName("metadata"), Field(1, Zero = Zero.Implied)]
    public ObjectMeta? Metadata { get; init; }

    [Doc("The size, class and access modes of the claim.")]
    [JsonPropertyName("spec"), Field(2, Required = true, Zero = Zero.Implied)]
    public PersistentVolumeClaimSpec? Spec { get; init; }
}

[Doc("A volume that a CSI driver provides for the life of one pod, without a PersistentVolume.")]
[ApiType("io.k8s.api.core.v1.CSIVolumeSource")]
public sealed partial record CSIVolumeSource : ApiRecord
{
    [Doc("The CSI driver that mounts the volume, by the name under which it registers on nodes.")]
    [JsonPropertyName("driver"), Field(1, Required = true)]
    public string Driver { get => field ?? ""; init; }

    [JsonPropertyName("readOnly"), Field(2)]
    public bool? ReadOnly { get; init; }

    [JsonPropertyName("fsType"), Field(3, Zero = Zero.Kept)]
    public string? FsType { get; init; }

    [Doc("Settings that are passed to the driver, which defines their meaning.")]
    [JsonPropertyName("volumeAttributes"), Field(4)]
    public IReadOnlyDictionary<string, string>? VolumeAttributes { get; init; }

    [Doc("The Secret that the driver gets when it mounts the volume for a pod.")]
    [JsonPropertyName("nodePublishSecretRef"), Field(5)]
    public LocalObjectReference? NodePublishSecretRef { get; init; }
}
