using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Storage;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.AttachDetach;

/// <summary>Which volumes of one node are attached and detached. Pure.</summary>
/// <param name="Attach">Volumes that pods of the node need and that are not attached to it.</param>
/// <param name="Blocked">Volumes that must be detached from another node first.</param>
/// <param name="Detach">Attachments that no pod needs, and whose volume the kubelet has unmounted.</param>
/// <param name="Mounted">Attachments that no pod needs, but whose volume is still mounted.</param>
public sealed record AttachmentPlan(IReadOnlyList<PersistentVolume> Attach, IReadOnlyList<PersistentVolume> Blocked,
    IReadOnlyList<VolumeAttachment> Detach, IReadOnlyList<VolumeAttachment> Mounted)
{
    /// <param name="node">The node, or what was last seen of it if it does not exist any more. If null, its volumes may be mounted.</param>
    /// <param name="needed">The volumes of the node's pods.</param>
    /// <param name="attached">The attachments to this node.</param>
    /// <param name="isElsewhere">Whether a volume is attached to another node.</param>
    public static AttachmentPlan For(Node? node, IReadOnlyList<PersistentVolume> needed, IReadOnlyCollection<VolumeAttachment> attached,
        Func<PersistentVolume, bool> isElsewhere)
    {
        // An earlier attachment must be gone first, even one of another disk: the attacher detaches the disk that the volume has now.
        var missing = needed.Where(v => attached.All(a => VolumeOf(a) != v.Name)).ToLookup(v => IsExclusive(v) && isElsewhere(v));
        var surplus = attached.Where(a => !a.IsBeingDeleted && !needed.Any(v => IsFor(a, v)))
            .ToLookup(a => node is null || (!node.IsOutOfService && IsInUse(a, node)));
        return new AttachmentPlan([.. missing[false]], [.. missing[true]], [.. surplus[false]], [.. surplus[true]]);
    }

    public static string VolumeOf(VolumeAttachment attachment) => attachment.Spec?.Source?.PersistentVolumeName ?? "";

    /// <summary>Whether the attachment is for this volume, or for another one with the same driver and handle.</summary>
    public static bool IsSameDisk(VolumeAttachment attachment, PersistentVolume volume) =>
        VolumeOf(attachment) == volume.Name || HasHandleOf(attachment, volume);

    /// <summary>Whether the attachment is for this volume, and not for an earlier one of the same name with another disk.</summary>
    public static bool IsFor(VolumeAttachment attachment, PersistentVolume volume) =>
        VolumeOf(attachment) == volume.Name && HasHandleOf(attachment, volume);

    /// <summary>Whether the volume can be attached to one node only.</summary>
    public static bool IsExclusive(PersistentVolume volume) =>
        volume.Spec?.AccessModes?.Any(m => m is "ReadWriteMany" or "ReadOnlyMany") != true;

    /// <param name="users">The pods that need the volume on other nodes. They share its claim, so they are in one namespace.</param>
    internal static string MultiAttachError(PersistentVolume volume, IReadOnlyCollection<Pod> users) =>
        $"Multi-Attach error for volume \"{volume.Name}\" " + (users.Count == 0
            ? "Volume is already exclusively attached to one node and can't be attached to another"
            : $"Volume is already used by pod(s) {string.Join(", ", users.Select(pod => pod.Name).Order(StringComparer.Ordinal))}");

    private static bool HasHandleOf(VolumeAttachment attachment, PersistentVolume volume) =>
        volume.Spec?.Csi is { } csi && attachment.Spec is { } spec && spec.Attacher == csi.Driver
            && attachment.Name == VolumeAttachments.NameOf(csi.VolumeHandle, csi.Driver, spec.NodeName);

    /// <summary>Compares by the name of the attachment, because its PersistentVolume may have been deleted.</summary>
    private static bool IsInUse(VolumeAttachment attachment, Node node)
    {
        var driver = attachment.Spec?.Attacher ?? "";
        var prefix = VolumeAttachments.UniqueNameOf("", driver);
        return (node.Status?.VolumesInUse ?? []).Any(name => name.StartsWith(prefix, StringComparison.Ordinal)
            && VolumeAttachments.NameOf(name[prefix.Length..], driver, node.Name) == attachment.Name);
    }
}
