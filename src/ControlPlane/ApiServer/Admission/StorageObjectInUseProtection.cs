using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Rules;

namespace MiniKube.ControlPlane.ApiServer.Admission;

/// <summary>Gives new claims, volumes and attributes classes the finalizer with which the protection controllers keep them while they are
/// in use.</summary>
public sealed class StorageObjectInUseProtection : IMutatingAdmission
{
    public const string PluginName = "StorageObjectInUseProtection";

    public string Name => PluginName;

    public bool Handles(AdmissionOperation operation) => operation is AdmissionOperation.Create;

    public ValueTask AdmitAsync(AdmissionAttributes attributes, CancellationToken cancellationToken)
    {
        var finalizer = attributes.Is("", "persistentvolumeclaims") ? ProtectionFinalizers.Claim
            : attributes.Is("", "persistentvolumes") ? ProtectionFinalizers.Volume
            : attributes.Is("storage.k8s.io", "volumeattributesclasses") ? ProtectionFinalizers.AttributesClass : null;
        if (finalizer is not null && attributes.Object?.Metadata is { } metadata && !metadata.Finalizers.Contains(finalizer))
            metadata.Finalizers = [.. metadata.Finalizers, finalizer];
        return ValueTask.CompletedTask;
    }
}
