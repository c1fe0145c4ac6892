using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Types.Storage;

namespace MiniKube.ControlPlane.ApiServer.Resources.Storage;

public static class VolumeAttachmentResource
{
    public static ResourceDescriptor Descriptor { get; } = new()
    {
        Type = BuiltInResources.Of<VolumeAttachment>(),
        Strategy = new VolumeAttachmentStrategy(),
        Printer = new VolumeAttachmentTable(),
        StatusKeepsMetadata = true,
    };
}

/// <summary>The spec of a volume attachment is immutable.</summary>
public sealed class VolumeAttachmentStrategy : TypedStrategy<VolumeAttachment>
{
    public override bool AllowUnconditionalUpdate => false;

    protected override void Validate(RequestContext c, VolumeAttachment obj, FieldErrors errors)
    {
        errors.RequireValid(Spec.Child("attacher"), obj.Spec?.Attacher, Names.CsiDriver);
        FieldPath at = Spec.Child("source");
        errors.IfSet(at.Child("persistentVolumeName"), obj.Spec?.Source?.PersistentVolumeName, NameRules.Dns1123Subdomain);
        if (obj.Spec?.Source is { InlineVolumeSpec: null } source)
            errors.RequireText(at, source.PersistentVolumeName, "must specify exactly one of inlineVolumeSpec and persistentVolumeName");
        if (obj.Spec?.Source is { InlineVolumeSpec: not null, PersistentVolumeName.Length: > 0 })
            errors.Forbidden(at, "must specify exactly one of inlineVolumeSpec and persistentVolumeName");
        errors.IfPresent(Spec.Child("nodeName"), obj.Spec?.NodeName, NameRules.Dns1123Subdomain);
    }

    protected override void ValidateUpdate(RequestContext c, VolumeAttachment obj, VolumeAttachment old, FieldErrors errors)
    {
        Validate(c, obj, errors);
        errors.Unchanged(Spec, obj.Spec, old.Spec);
    }
}
