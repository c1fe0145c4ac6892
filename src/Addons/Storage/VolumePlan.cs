using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Storage;

namespace MiniKube.Addons.Storage;

/// <summary>Which volumes the provisioner can create, and what they look like. Pure.</summary>
internal static class VolumePlan
{
    /// <summary>Keeps a volume that is deleted until its folder is deleted. Provisioners share this name.</summary>
    public const string Finalizer = "external-provisioner.volume.kubernetes.io/finalizer";

    /// <summary>The StorageClass parameter that gives each volume its own file system, which the kubelet creates in the folder.</summary>
    private const string FsType = "fsType";

    private static readonly string[] Modes = ["ReadWriteOnce", "ReadWriteOncePod"];

    /// <summary>Why a folder on one node cannot be what the claim or its class asks for, or null.</summary>
    public static string? WhyImpossible(PersistentVolumeClaim claim, StorageClass storageClass)
    {
        var spec = claim.Spec ?? new PersistentVolumeClaimSpec();
        if (storageClass.Parameters?.Keys.Order(StringComparer.Ordinal).FirstOrDefault(k => k != FsType) is { } parameter)
            return $"parameter \"{parameter}\" of the class is not supported";
        if (storageClass.Parameters?.GetValueOrDefault(FsType) is { } type
            && (type != "ext4" || storageClass.AllowVolumeExpansion == true
                || storageClass.Provisioner != VolumeAnnotations.LocalProvisioner))
            return "fsType must be ext4, requires the provisioner's default name, and cannot be combined with allowVolumeExpansion";
        if (spec.AccessModes?.FirstOrDefault(m => !Modes.Contains(m)) is { } mode)
            return $"access mode {mode} is not supported: only {string.Join(" and ", Modes)} are";
        if (spec.VolumeMode == "Block") return "volumeMode Block is not supported";
        if (spec.Selector is not null) return "claim.Spec.Selector is not supported";
        if (spec.DataSource is not null || spec.DataSourceRef is not null) return "dataSource is not supported";
        return spec.VolumeAttributesClassName is { Length: > 0 } ? "volumeAttributesClassName is not supported" : null;
    }

    /// <param name="path">The folder of the volume on the node.</param>
    public static PersistentVolume Create(string name, PersistentVolumeClaim claim, StorageClass storageClass, Node node,
        string path) => new()
        {
            Metadata = new ObjectMeta
            {
                Name = name,
                Annotations = new Dictionary<string, string> { [VolumeAnnotations.ProvisionedBy] = storageClass.Provisioner },
                Finalizers = [Finalizer],
            },
            Spec = new PersistentVolumeSpec
            {
                Capacity = new Dictionary<string, Quantity> { ["storage"] = claim.RequestedStorage },
                AccessModes = claim.Spec?.AccessModes,
                VolumeMode = "Filesystem",
                PersistentVolumeReclaimPolicy = storageClass.ReclaimPolicy ?? "Delete",
                StorageClassName = storageClass.Name,
                MountOptions = storageClass.MountOptions,
                Local = new LocalVolumeSource { Path = path, FsType = storageClass.Parameters?.GetValueOrDefault(FsType) },
                NodeAffinity = new VolumeNodeAffinity { Required = Only(node) },
                ClaimRef = ObjectReferences.To(claim),
            },
        };

    private static NodeSelector Only(Node node) => new()
    {
        NodeSelectorTerms =
        [
            new NodeSelectorTerm
            {
                MatchExpressions =
                [
                    new NodeSelectorRequirement
                    {
                        Key = WellKnownLabels.Hostname,
                        Operator = "In",
                        Values = [node.Labels.GetValueOrDefault(WellKnownLabels.Hostname, node.Name)],
                    },
                ],
            },
        ],
    };
}
