using System.Text.Json;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Types.Apps;

namespace MiniKube.ControlPlane.ApiServer.Resources.Apps;

public static class ControllerRevisionResource
{
    public static ResourceDescriptor Descriptor { get; } = new()
    {
        Type = BuiltInResources.Of<ControllerRevision>(),
        Strategy = new ControllerRevisionStrategy(),
        Printer = new ControllerRevisionTable(),
    };
}

/// <summary>The data of a controller revision is immutable; only its number can be changed.</summary>
public sealed class ControllerRevisionStrategy : TypedStrategy<ControllerRevision>
{
    protected override void Validate(RequestContext c, ControllerRevision obj, FieldErrors errors)
    {
        errors.NonNegative(FieldPath.Of("revision"), obj.Revision);
        if (obj.Data is null)
            errors.Required(FieldPath.Of("data"), "data is mandatory");
        else if (obj.Data.Value.ValueKind != JsonValueKind.Object)
            errors.Required(FieldPath.Of("data"), "data must be a valid JSON object");
    }

    protected override void ValidateUpdate(RequestContext c, ControllerRevision obj, ControllerRevision old, FieldErrors errors)
    {
        Validate(c, obj, errors);
        if (!JsonEquality.Same(obj with { Metadata = null, Revision = 0 }, old with { Metadata = null, Revision = 0 }))
            errors.Invalid(FieldPath.Of("data"), JsonEquality.ToNode(obj)!["data"], FieldErrors.Immutable);
    }
}
