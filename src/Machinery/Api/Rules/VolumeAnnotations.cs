namespace MiniKube.Machinery.Api.Rules;

/// <summary>Annotations with which the volume binder, the scheduler and provisioners tell each other about claims and volumes.</summary>
public static class VolumeAnnotations
{
    /// <summary>The value of <see cref="ProvisionedBy"/> for the volumes of our own provisioner.</summary>
    public const string LocalProvisioner = "mk.dev/local";

    /// <summary>On a claim: it is bound, and the binder only watches that it stays so.</summary>
    public const string BindCompleted = "pv.kubernetes.io/bind-completed";

    /// <summary>On a claim or volume: the binder chose the other side, so it may undo the choice. Without it, a user chose.</summary>
    public const string BoundByController = "pv.kubernetes.io/bound-by-controller";

    /// <summary>On a volume: the provisioner that created it and deletes it.</summary>
    public const string ProvisionedBy = "pv.kubernetes.io/provisioned-by";

    /// <summary>On a claim: the node for whose pod the scheduler wants a volume to be provisioned.</summary>
    public const string SelectedNode = "volume.kubernetes.io/selected-node";

    /// <summary>On a claim: the provisioner that is to create a volume for it.</summary>
    public const string StorageProvisioner = "volume.kubernetes.io/storage-provisioner";

    /// <summary>The name of <see cref="StorageProvisioner"/> that older provisioners read.</summary>
    public const string StorageProvisionerBeta = "volume.beta.kubernetes.io/storage-provisioner";

    /// <summary>On a claim or volume: its class, with precedence over <c>spec.storageClassName</c>.</summary>
    public const string StorageClassBeta = "volume.beta.kubernetes.io/storage-class";
}
