using MiniKube.ControlPlane.ApiServer.Admission;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Storage;

namespace MiniKube.ControlPlane.ApiServer.Protections.Admission;

/// <summary>Every node can get a token of the local provisioner. With it, a node can create a volume only for a claim that is waiting for
/// one on that node. The policy <c>mk-local-provisioner</c> checks the volume's name and content, but cannot look up its claim.</summary>
internal static class LocalVolumes
{
    public static async ValueTask CheckAsync(AdmissionAttributes a, CancellationToken cancellationToken)
    {
        if (a.Operation != AdmissionOperation.Create || !a.Is("", "persistentvolumes")) return;
        if (!await IsExpectedAsync(a, a.Object!.As<PersistentVolume>(), cancellationToken))
            throw a.Forbidden("the provisioner of a node can only create a volume for a claim that is waiting for one on that node");
    }

    private static async ValueTask<bool> IsExpectedAsync(AdmissionAttributes a, PersistentVolume volume,
        CancellationToken cancellationToken)
    {
        if (a.User.Extra.GetValueOrDefault(UserInfo.NodeOfToken) is not [var node] || volume.Spec?.ClaimRef is not { } reference)
            return false;
        var objects = a.Context.Objects;
        var claims = await objects.FreshSnapshotAsync(objects.Resource("", "persistentvolumeclaims"), cancellationToken);
        var claim = claims.Find(reference.Namespace ?? "", reference.Name ?? "")?.As<PersistentVolumeClaim>();
        if (claim is null || claim.Uid != reference.Uid) return false;

        // A provisioner that repeats its request, or loses a race, expects AlreadyExists.
        if (claim.Spec?.VolumeName is { Length: > 0 } bound && bound != volume.Name) return false;
        var found = await objects.FindAsync(
            objects.Resource("storage.k8s.io", "storageclasses"), "", claim.StorageClass, cancellationToken);
        if (found?.As<StorageClass>() is not { } storageClass) return false;
        if (storageClass.Provisioner != VolumeAnnotations.LocalProvisioner)
            throw a.Forbidden($"this service account can only create volumes for the provisioner {VolumeAnnotations.LocalProvisioner}; "
                + $"the provisioner {storageClass.Provisioner} of the class \"{storageClass.Name}\" needs its own service account");

        // If the class binds immediately, all nodes compete for one name.
        return claim.Annotations.TryGetValue(VolumeAnnotations.SelectedNode, out var selected)
            ? selected == node
            : !storageClass.WaitsForFirstConsumer && volume.Name == $"pvc-{claim.Uid}";
    }
}
