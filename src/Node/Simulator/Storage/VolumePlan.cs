using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Types.Storage;

namespace MiniKube.Node.Simulator.Storage;

/// <summary>The simulated volumes. Like network disks, they can be used on every node that their class allows. Pure.</summary>
internal static class VolumePlan
{
    public const string Provisioner = "simulator.mk.dev/empty";

    public static StorageClass DefaultClass(string name) => new()
    {
        Metadata = new ObjectMeta
        {
            Name = name,
            Annotations = new Dictionary<string, string> { ["storageclass.kubernetes.io/is-default-class"] = "true" },
        },
        Provisioner = Provisioner,
        VolumeBindingMode = "WaitForFirstConsumer",
        ReclaimPolicy = "Delete",
        AllowVolumeExpansion = true,
    };

    public static bool IsOurs(PersistentVolume volume) =>
        volume.Annotations.GetValueOrDefault(VolumeAnnotations.ProvisionedBy) == Provisioner;

    /// <summary>Whether the binder, and the scheduler if the class waits for it, have asked for a volume.</summary>
    public static bool IsWanted(PersistentVolumeClaim claim, StorageClass storageClass) => storageClass.Provisioner == Provisioner
        && claim.Annotations.GetValueOrDefault(VolumeAnnotations.StorageProvisioner) == Provisioner
        && (!storageClass.WaitsForFirstConsumer || claim.Annotations.ContainsKey(VolumeAnnotations.SelectedNode));

    /// <summary>Why no volume can be provisioned for the claim, or null.</summary>
    public static string? WhyImpossible(PersistentVolumeClaim claim) =>
        claim.Spec?.Selector is not null ? "claim.Spec.Selector is not supported"
        : claim.Spec?.DataSourceRef?.Namespace is { Length: > 0 } ? "dataSourceRef.namespace is not supported"
        : claim.Spec?.VolumeAttributesClassName is { Length: > 0 } ? "volumeAttributesClassName is not supported"
        : null;

    public static string NameFor(PersistentVolumeClaim claim) => "pvc-" + claim.Uid;

    public static Dictionary<string, Quantity> SizeFor(PersistentVolumeClaim claim) =>
        new(StringComparer.Ordinal) { ["storage"] = claim.RequestedStorage };

    public static PersistentVolume Create(PersistentVolumeClaim claim, StorageClass storageClass) => new()
    {
        Metadata = new ObjectMeta
        {
            Name = NameFor(claim),
            Annotations = new Dictionary<string, string> { [VolumeAnnotations.ProvisionedBy] = Provisioner },
        },
        Spec = new PersistentVolumeSpec
        {
            Capacity = SizeFor(claim),
            AccessModes = claim.Spec?.AccessModes,
            VolumeMode = claim.Spec?.VolumeMode,
            PersistentVolumeReclaimPolicy = storageClass.ReclaimPolicy ?? "Delete",
            StorageClassName = storageClass.Name,
            MountOptions = storageClass.MountOptions,
            // A volume needs a source, and this one needs no attacher.
            HostPath = new HostPathVolumeSource { Path = "/var/lib/mk-simulator/" + NameFor(claim) },
            NodeAffinity = storageClass.AllowedTopologies is { Count: > 0 } allowed
                ? new VolumeNodeAffinity { Required = new NodeSelector { NodeSelectorTerms = [.. allowed.Select(Term)] } }
                : null,
            ClaimRef = ObjectReferences.To(claim),
        },
    };

    private static NodeSelectorTerm Term(TopologySelectorTerm topology) => new()
    {
        MatchExpressions = [.. (topology.MatchLabelExpressions ?? [])
            .Select(r => new NodeSelectorRequirement { Key = r.Key, Operator = "In", Values = r.Values })],
    };
}
