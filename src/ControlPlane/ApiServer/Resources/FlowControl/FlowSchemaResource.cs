using MiniKube.ControlPlane.ApiServer.FlowControl;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Types.FlowControl;

namespace MiniKube.ControlPlane.ApiServer.Resources.FlowControl;

public static class FlowSchemaResource
{
    public static ResourceDescriptor Descriptor { get; } = new()
    {
        Type = BuiltInResources.Of<FlowSchema>(),
        Strategy = new FlowSchemaStrategy(),
        Printer = new FlowSchemaTable(),
    };
}

/// <summary>Flow schemas. The mandatory ones cannot be changed.</summary>
public sealed class FlowSchemaStrategy : TypedStrategy<FlowSchema>
{
    private const int LastPrecedence = 10000;

    public override bool TracksGeneration => true;

    protected override void Validate(RequestContext c, FlowSchema obj, FieldErrors errors)
    {
        FlowSchemaSpec spec = obj.Spec ?? new FlowSchemaSpec();
        FieldPath at = Spec.Child("matchingPrecedence");
        if (spec.MatchingPrecedence is not > 0)
            errors.Invalid(at, spec.MatchingPrecedence ?? 0, "must be a positive value");
        if (spec.MatchingPrecedence > LastPrecedence)
            errors.Invalid(at, spec.MatchingPrecedence, $"must not be greater than {LastPrecedence}");
        if (spec.MatchingPrecedence == 1 && obj.Name != DefaultLevels.Exempt)
            errors.Invalid(at, 1, "only the schema named 'exempt' may have matchingPrecedence 1");
        errors.RequireText(Spec.Child("priorityLevelConfiguration").Child("name"), spec.PriorityLevelConfiguration?.Name,
            "must reference a priority level");
        errors.IfSet(Spec.Child("priorityLevelConfiguration").Child("name"), spec.PriorityLevelConfiguration?.Name,
            NameRules.Dns1123Subdomain);
        if (spec.DistinguisherMethod is { Type: not ("ByNamespace" or "ByUser") } method)
            errors.NotSupported(Spec.Child("distinguisherMethod").Child("type"), InternalValue.Of(method), "ByNamespace", "ByUser");
        for (int i = 0; i < spec.Rules?.Count; i++)
            FlowRuleChecks.Check(spec.Rules[i], Spec.Child("rules").Index(i), errors);
        if (DefaultSchemas.IsMandatory(obj.Name)
            && !JsonEquality.Same(spec, DefaultSchemas.All.Single(s => s.Name == obj.Name).Spec))
            errors.Invalid(Spec, JsonEquality.ToNode(spec), $"spec of '{obj.Name}' must equal the fixed value");
    }
}
