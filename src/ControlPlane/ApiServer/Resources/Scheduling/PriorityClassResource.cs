using MiniKube.ControlPlane.ApiServer.Admission;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Scheduling;

namespace MiniKube.ControlPlane.ApiServer.Resources.Scheduling;

public static class PriorityClassResource
{
    public static ResourceDescriptor Descriptor { get; } = new()
    {
        Type = BuiltInResources.Of<PriorityClass>(),
        Strategy = new PriorityClassStrategy(),
        Printer = new PriorityClassTable(),
    };
}

/// <summary>The value of a priority class is immutable; values above a billion are reserved for the system.</summary>
public sealed class PriorityClassStrategy : TypedStrategy<PriorityClass>
{
    private const int HighestForUsers = 1_000_000_000;

    public override bool TracksGeneration => true;

    /// <summary>The generation stays at 1.</summary>
    public override void PrepareForUpdate(RequestContext c, ApiObject obj, ApiObject old)
    {
    }

    protected override void Validate(RequestContext c, PriorityClass obj, FieldErrors errors)
    {
        if (obj.PreemptionPolicy is "")
            errors.Required(FieldPath.Of("preemptionPolicy"));
        if (obj.Name.StartsWith("system-", StringComparison.Ordinal))
        {
            if (!PriorityPlugin.SystemClasses.TryGetValue(obj.Name, out int value) || value != obj.Value || obj.GlobalDefault == true)
                errors.Forbidden(FieldPath.Of("metadata", "name"),
                    "priority class names with 'system-' prefix are reserved for system use only. error: " + Why(obj));
        }
        else if (obj.Value > HighestForUsers)
            errors.Forbidden(FieldPath.Of("value"), $"maximum allowed value of a user defined priority is {HighestForUsers}");
    }

    protected override void ValidateUpdate(RequestContext c, PriorityClass obj, PriorityClass old, FieldErrors errors)
    {
        if ((obj.Value ?? 0) != (old.Value ?? 0))
            errors.Forbidden(FieldPath.Of("value"), "may not be changed in an update.");
        if (obj.PreemptionPolicy != old.PreemptionPolicy)
            errors.Invalid(FieldPath.Of("preemptionPolicy"), obj.PreemptionPolicy, FieldErrors.Immutable);
    }

    private static string Why(PriorityClass obj) =>
        !PriorityPlugin.SystemClasses.TryGetValue(obj.Name, out int value) ? $"{obj.Name} is not a known system priority class"
        : value != obj.Value ? $"value of {obj.Name} PriorityClass must be {value}"
        : $"globalDefault of {obj.Name} PriorityClass must be false";
}
