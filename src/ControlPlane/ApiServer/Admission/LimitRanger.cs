using MiniKube.ControlPlane.ApiServer.Admission.LimitRanges;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Admission;

/// <summary>
/// Applies the limit ranges of a namespace: their defaults to containers without requests or limits, and their bounds to pods, containers
/// and claims.
/// </summary>
public sealed class LimitRanger(IObjectReader objects) : IMutatingAdmission, IValidatingAdmission
{
    public const string PluginName = "LimitRanger";

    public string Name => PluginName;

    public bool EnforcesRule => true;

    public bool Handles(AdmissionOperation operation) => operation is AdmissionOperation.Create or AdmissionOperation.Update;

    public async ValueTask AdmitAsync(AdmissionAttributes attributes, CancellationToken cancellationToken)
    {
        if (!attributes.Is("", "pods") || attributes.Operation != AdmissionOperation.Create || attributes.Object is not { } obj) return;
        foreach (var item in await ItemsAsync(attributes, cancellationToken)) obj.Set(ContainerDefaults.Fill(obj.As<Pod>(), item));
    }

    public async ValueTask ValidateAsync(AdmissionAttributes attributes, CancellationToken cancellationToken)
    {
        var isPod = (attributes.Is("", "pods") && attributes.Operation == AdmissionOperation.Create) || attributes.Is("", "pods", "resize");
        var isClaim = attributes.Is("", "persistentvolumeclaims");
        if ((!isPod && !isClaim) || attributes.Object is not { } obj || obj.Metadata.IsBeingDeleted) return;
        var items = await ItemsAsync(attributes, cancellationToken);
        var errors =
            items.SelectMany(i => isPod ? LimitChecks.OfPod(obj.As<Pod>(), i) : LimitChecks.OfClaim(obj.As<PersistentVolumeClaim>(), i))
                .ToList();
        if (errors.Count > 0) throw attributes.Forbidden(ApiErrors.Aggregate(errors));
    }

    private async ValueTask<IReadOnlyList<LimitRangeItem>> ItemsAsync(AdmissionAttributes attributes, CancellationToken cancellationToken)
    {
        var all = await objects.SnapshotAsync(objects.Resource("", "limitranges"), cancellationToken);
        return [.. all.InNamespace(attributes.Namespace).SelectMany(o => o.As<LimitRange>().Spec?.Limits ?? [])];
    }
}
