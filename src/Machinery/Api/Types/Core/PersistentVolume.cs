using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;

namespace MiniKube.Machinery.Api.Types.Core;

[Doc("A piece of storage in the cluster.")]
[ApiType("io.k8s.api.core.v1.PersistentVolume")]
[ApiKind("", "v1", "PersistentVolume")]
public sealed partial record PersistentVolume : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ObjectMeta? Metadata { get; init; }

    [Doc("What the volume is and who holds it.")]
    [JsonPropertyName("spec"), Field(2, Zero = Zero.Implied)]
    public PersistentVolumeSpec? Spec { get; init; }

    [Doc("Whether the volume is free, bound to a claim, or released by one.")]
    [JsonPropertyName("status"), Field(3)]
    public PersistentVolumeStatus? Status { get; init; }
}

[Doc("The size, access modes and claim of a PersistentVolume, and exactly one source of storage, such as csi or nfs.")]
[ApiType("io.k8s.api.core.v1.PersistentVolumeSpec")]
public sealed partial record PersistentVolumeSpec : ApiRecord
{
    [Doc("An Amazon EBS disk. Deprecated: needs the CSI driver ebs.csi.aws.com.")]
    [JsonPropertyName("awsElasticBlockStore"), Field(2, Inside = 2)]
    public AWSElasticBlockStoreVolumeSource? AwsElasticBlockStore { get; init; }

    [Doc("An Azure data disk. Deprecated: needs the CSI driver disk.csi.azure.com.")]
    [JsonPropertyName("azureDisk"), Field(16, Inside = 2)]
    public AzureDiskVolumeSource? AzureDisk { get; init; }

    [Doc("An Azure Files share. Deprecated: needs the CSI driver file.csi.azure.com.")]
    [JsonPropertyName("azureFile"), Field(13, Inside = 2)]
    public AzureFilePersistentVolumeSource? AzureFile { get; init; }

    [Doc("A Ceph file system. No longer supported: use Ceph's CSI driver.")]
    [JsonPropertyName("cephfs"), Field(9, Inside = 2)]
    public CephFSPersistentVolumeSource? Cephfs { get; init; }

    [Doc("An OpenStack Cinder disk. Deprecated: needs the CSI driver cinder.csi.openstack.org.")]
    [JsonPropertyName("cinder"), Field(8, Inside = 2)]
    public CinderPersistentVolumeSource? Cinder { get; init; }

    [Doc("Storage that a CSI driver provides; the usual source of a volume.")]
    [JsonPropertyName("csi"), Field(22, Inside = 2)]
    public CSIPersistentVolumeSource? Csi { get; init; }

    [Doc("A Fibre Channel disk that the node can reach.")]
    [JsonPropertyName("fc"), Field(10, Inside = 2)]
    public FCVolumeSource? Fc { get; init; }

    [Doc("Storage that a FlexVolume program on the node mounts. Deprecated: use a CSI driver.")]
    [JsonPropertyName("flexVolume"), Field(12, Inside = 2)]
    public FlexPersistentVolumeSource? FlexVolume { get; init; }

    [Doc("A dataset of Flocker. No longer supported.")]
    [JsonPropertyName("flocker"), Field(11, Inside = 2)]
    public FlockerVolumeSource? Flocker { get; init; }

    [Doc("A Google Compute Engine disk. Deprecated: needs the CSI driver pd.csi.storage.gke.io.")]
    [JsonPropertyName("gcePersistentDisk"), Field(1, Inside = 2)]
    public GCEPersistentDiskVolumeSource? GcePersistentDisk { get; init; }

    [Doc("A volume of GlusterFS servers. No longer supported.")]
    [JsonPropertyName("glusterfs"), Field(4, Inside = 2)]
    public GlusterfsPersistentVolumeSource? Glusterfs { get; init; }

    [Doc("A path on whichever node runs the pod; suitable only for tests with one node.")]
    [JsonPropertyName("hostPath"), Field(3, Inside = 2)]
    public HostPathVolumeSource? HostPath { get; init; }

    [Doc("A disk that the node reaches over the network with iSCSI.")]
    [JsonPropertyName("iscsi"), Field(7, Inside = 2)]
    public ISCSIPersistentVolumeSource? Iscsi { get; init; }

    [Doc("A disk or directory of one node. It needs nodeAffinity, so that pods are scheduled there.")]
    [JsonPropertyName("local"), Field(20, Inside = 2)]
    public LocalVolumeSource? Local { get; init; }

    [Doc("A directory of an NFS server.")]
    [JsonPropertyName("nfs"), Field(5, Inside = 2)]
    public NFSVolumeSource? Nfs { get; init; }

    [Doc("A disk of VMware's Photon Controller. No longer supported.")]
    [JsonPropertyName("photonPersistentDisk"), Field(17, Inside = 2)]
    public PhotonPersistentDiskVolumeSource? PhotonPersistentDisk { get; init; }

    [Doc("A volume of Portworx. Deprecated: needs the CSI driver pxd.portworx.com.")]
    [JsonPropertyName("portworxVolume"), Field(18, Inside = 2)]
    public PortworxVolumeSource? PortworxVolume { get; init; }

    [Doc("A volume of the Quobyte file system. No longer supported.")]
    [JsonPropertyName("quobyte"), Field(15, Inside = 2)]
    public QuobyteVolumeSource? Quobyte { get; init; }

    [Doc("A Ceph block device. No longer supported: use Ceph's CSI driver.")]
    [JsonPropertyName("rbd"), Field(6, Inside = 2)]
    public RBDPersistentVolumeSource? Rbd { get; init; }

    [Doc("A volume of Dell's ScaleIO. No longer supported.")]
    [JsonPropertyName("scaleIO"), Field(19, Inside = 2)]
    public ScaleIOPersistentVolumeSource? ScaleIO { get; init; }

    [Doc("A volume of StorageOS. No longer supported.")]
    [JsonPropertyName("storageos"), Field(21, Inside = 2)]
    public StorageOSPersistentVolumeSource? Storageos { get; init; }

    [Doc("A VMware vSphere disk. Deprecated: needs the CSI driver csi.vsphere.vmware.com.")]
    [JsonPropertyName("vsphereVolume"), Field(14, Inside = 2)]
    public VsphereVirtualDiskVolumeSource? VsphereVolume { get; init; }

    [Doc("Size of the volume.")]
    [JsonPropertyName("capacity"), Field(1)]
    public IReadOnlyDictionary<string, Quantity>? Capacity { get; init; }

    [Doc("How the volume can be mounted: ReadWriteOnce by one node, ReadOnlyMany or ReadWriteMany by many, or ReadWriteOncePod by one pod.")]
    [JsonPropertyName("accessModes"), Field(3, List = "atomic")]
    public IReadOnlyList<string>? AccessModes { get; init; }

    [Doc("The claim that holds the volume.")]
    [JsonPropertyName("claimRef"), Field(4, Map = "granular")]
    public ObjectReference? ClaimRef { get; init; }

    [Doc("What happens to the volume when its claim is deleted.")]
    [Default("\"Retain\""), Enum("Delete", "Recycle", "Retain")]
    [JsonPropertyName("persistentVolumeReclaimPolicy"), Field(5)]
    public string? PersistentVolumeReclaimPolicy { get; init; }

    [Doc("The StorageClass that the volume belongs to; only claims that ask for the same class can bind it.")]
    [JsonPropertyName("storageClassName"), Field(6)]
    public string? StorageClassName { get; init; }

    [Doc("Options for mounting the volume, such as noatime. They are not validated, so a wrong one makes the mount fail.")]
    [JsonPropertyName("mountOptions"), Field(7, List = "atomic")]
    public IReadOnlyList<string>? MountOptions { get; init; }

    [Doc("Filesystem (the default) mounts the volume as a directory; Block gives it to the container as a raw device.")]
    [Default("\"Filesystem\""), Enum("Block", "Filesystem")]
    [JsonPropertyName("volumeMode"), Field(8, Zero = Zero.Kept)]
    public string? VolumeMode { get; init; }

    [Doc("Nodes from which the volume can be reached.")]
    [JsonPropertyName("nodeAffinity"), Field(9)]
    public VolumeNodeAffinity? NodeAffinity { get; init; }

    [Doc("The VolumeAttributesClass whose settings the volume has, such as its throughput.")]
    [JsonPropertyName("volumeAttributesClassName"), Field(10, Zero = Zero.Kept)]
    public string? VolumeAttributesClassName { get; init; }
}

[Doc("Where a PersistentVolume is in its life, from available to released.")]
[ApiType("io.k8s.api.core.v1.PersistentVolumeStatus")]
public sealed partial record PersistentVolumeStatus : ApiRecord
{
    [Doc("Available, Bound, Released, Failed or Pending.")]
    [JsonPropertyName("phase"), Field(1)]
    public string? Phase { get; init; }

    [Doc("An explanation of the phase for people, such as the error of a failed deletion.")]
    [JsonPropertyName("message"), Field(2)]
    public string? Message { get; init; }

    [Doc("Why the volume has failed, as one CamelCase word.")]
    [JsonPropertyName("reason"), Field(3)]
    public string? Reason { get; init; }

    [Doc("When the phase last changed.")]
    [JsonPropertyName("lastPhaseTransitionTime"), Field(4)]
    public Time? LastPhaseTransitionTime { get; init; }
}

[ApiType("io.k8s.api.core.v1.PersistentVolumeList")]
[ApiKind("", "v1", "PersistentVolumeList")]
public sealed partial record PersistentVolumeList : ApiRecord, IKubeList<PersistentVolume>
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ListMeta? Metadata { get; init; }

    [JsonPropertyName("items"), Field(2, Required = true)]
    public IReadOnlyList<PersistentVolume> Items { get => field ?? []; init; }
}

[Doc("A disk, partition or directory of one node, behind a PersistentVolume.")]
[ApiType("io.k8s.api.core.v1.LocalVolumeSource")]
public sealed partial record LocalVolumeSource : ApiRecord
{
    [Doc("The absolute path of the directory or block device on the node.")]
    [JsonPropertyName("path"), Field(1, Required = true)]
    public string Path { get => field ?? ""; init; }

    [Doc("The file system to use if path is a block device, such as ext4 or xfs.")]
    [JsonPropertyName("fsType"), Field(2, Zero = Zero.Kept)]
    public string? FsType { get; init; }
}

[Doc("A volume of a CSI driver behind a PersistentVolume.")]
[ApiType("io.k8s.api.core.v1.CSIPersistentVolumeSource")]
public sealed partial record CSIPersistentVolumeSource : ApiRecord
{
    [Doc("The CSI driver that mounts the volume, by the name under which it registers on nodes.")]
    [JsonPropertyName("driver"), Field(1, Required = true)]
    public string Driver { get => field ?? ""; init; }

    [Doc("The id by which the driver knows the volume.")]
    [JsonPropertyName("volumeHandle"), Field(2, Required = true)]
    public string VolumeHandle { get => field ?? ""; init; }

    [JsonPropertyName("readOnly"), Field(3, Zero = Zero.Omitted)]
    public bool? ReadOnly { get; init; }

    [JsonPropertyName("fsType"), Field(4)]
    public string? FsType { get; init; }

    [Doc("Settings that are passed to the driver, which defines their meaning.")]
    [JsonPropertyName("volumeAttributes"), Field(5)]
    public IReadOnlyDictionary<string, string>? VolumeAttributes { get; init; }

    [Doc("The Secret that the driver gets when it attaches the volume to a node or detaches it.")]
    [JsonPropertyName("controllerPublishSecretRef"), Field(6)]
    public SecretReference? ControllerPublishSecretRef { get; init; }

    [Doc("The Secret that the driver gets when it prepares the volume on a node, once for all pods there.")]
    [JsonPropertyName("nodeStageSecretRef"), Field(7)]
    public SecretReference? NodeStageSecretRef { get; init; }

    [Doc("The Secret that the driver gets when it mounts the volume for a pod.")]
    [JsonPropertyName("nodePublishSecretRef"), Field(8)]
    public SecretReference? NodePublishSecretRef { get; init; }

    [Doc("The Secret that the driver gets when it enlarges the volume in the storage system.")]
    [JsonPropertyName("controllerExpandSecretRef"), Field(9)]
    public SecretReference? ControllerExpandSecretRef { get; init; }

    [Doc("The Secret that the driver gets when it enlarges the volume's file system on a node.")]
    [JsonPropertyName("nodeExpandSecretRef"), Field(10)]
    public SecretReference? NodeExpandSecretRef { get; init; }
}

[Doc("The nodes from which a volume can be reached. Pods that use it are scheduled only there.")]
[ApiType("io.k8s.api.core.v1.VolumeNodeAffinity")]
public sealed partial record VolumeNodeAffinity : ApiRecord
{
    [Doc("The labels that a node must have to reach the volume, such as its zone.")]
    [JsonPropertyName("required"), Field(1)]
    public NodeSelector? Required { get; init; }
}
