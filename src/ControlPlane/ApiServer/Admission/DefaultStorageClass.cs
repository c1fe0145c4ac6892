using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Storage;

namespace MiniKube.ControlPlane.ApiServer.Admission;

/// <summary>Gives the default class to claims that do not name one. An empty name is a name: such a claim wants a volume without a
/// class.</summary>
public sealed class DefaultStorageClass : IMutatingAdmission
{
    public const string PluginName = "DefaultStorageClass";

    public string Name => PluginName;

    public bool Handles(AdmissionOperation operation) => operation is AdmissionOperation.Create;

    public async ValueTask AdmitAsync(AdmissionAttributes attributes, CancellationToken cancellationToken)
    {
        if (!attributes.Is("", "persistentvolumeclaims") || attributes.Object is not { } obj
            || obj.As<PersistentVolumeClaim>() is not { Spec: { StorageClassName: null } spec } claim
            || claim.Annotations.ContainsKey(VolumeAnnotations.StorageClassBeta))
            return;
        var objects = attributes.Context.Objects;
        var classes = await objects.SnapshotAsync(objects.Resource("storage.k8s.io", "storageclasses"), cancellationToken);
        if (StorageClasses.Default(classes.Items.Range().Select(o => o.As<StorageClass>())) is { } chosen)
            obj.Set(claim with { Spec = spec with { StorageClassName = chosen.Name } });
    }
}
