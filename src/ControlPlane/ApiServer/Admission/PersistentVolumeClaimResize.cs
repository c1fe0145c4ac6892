using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Storage;

namespace MiniKube.ControlPlane.ApiServer.Admission;

/// <summary>Lets a claim grow only if it is bound and its class has <c>allowVolumeExpansion</c>.</summary>
public sealed class PersistentVolumeClaimResize : IValidatingAdmission
{
    public const string PluginName = "PersistentVolumeClaimResize";

    public string Name => PluginName;

    public bool Handles(AdmissionOperation operation) => operation is AdmissionOperation.Update;

    public async ValueTask ValidateAsync(AdmissionAttributes attributes, CancellationToken cancellationToken)
    {
        if (!attributes.Is("", "persistentvolumeclaims") || attributes.Object?.As<PersistentVolumeClaim>() is not { } claim
            || attributes.OldObject?.As<PersistentVolumeClaim>() is not { } old || claim.RequestedStorage <= old.RequestedStorage)
            return;
        if (old.Status?.Phase != "Bound") throw attributes.Forbidden("Only bound persistent volume claims can be expanded");
        var objects = attributes.Context.Objects;
        var found = await objects.FindAsync(objects.Resource("storage.k8s.io", "storageclasses"), "", old.StorageClass, cancellationToken);
        if (found?.As<StorageClass>().AllowVolumeExpansion != true)
            throw attributes.Forbidden(
                "only dynamically provisioned pvc can be resized and the storageclass that provisions the pvc must support resize");
    }
}
