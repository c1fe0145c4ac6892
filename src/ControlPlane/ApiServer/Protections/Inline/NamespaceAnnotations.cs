using MiniKube.ControlPlane.ApiServer.Protections.Admission;
using MiniKube.ControlPlane.ApiServer.Protections.Writes;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Protections.Inline;

/// <summary>Validation of the annotations with which a namespace turns on protections.</summary>
internal static class NamespaceAnnotations
{
    public static void Check(Namespace obj, FieldErrors errors)
    {
        var annotations = FieldPath.Of("metadata", "annotations");
        if (obj.Annotations.TryGetValue(NamespaceSizeLimit.Annotation, out string? size) && NamespaceSizeLimit.Parse(size) is null)
            errors.Invalid(annotations.Key(NamespaceSizeLimit.Annotation), size, NamespaceSizeLimit.Rule);
        if (obj.Annotations.GetValueOrDefault(HiddenWrites.Annotation) is not (null or "true" or "false") and var hides)
            errors.Invalid(annotations.Key(HiddenWrites.Annotation), hides, "must be \"true\" or \"false\"");
    }
}
