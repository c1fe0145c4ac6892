using Microsoft.Extensions.DependencyInjection;
using MiniKube.ControlPlane.ApiServer.Audit;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.AdmissionRegistration;

namespace MiniKube.ControlPlane.ApiServer.Resources.AdmissionRegistration;

public static class ValidatingAdmissionPolicyBindingResource
{
    public static ResourceDescriptor Descriptor { get; } = new()
    {
        Type = BuiltInResources.Of<ValidatingAdmissionPolicyBinding>(),
        Strategy = new ValidatingAdmissionPolicyBindingStrategy(),
        Printer = new ValidatingAdmissionPolicyBindingTable(),
    };
}

public sealed class ValidatingAdmissionPolicyBindingStrategy : TypedStrategy<ValidatingAdmissionPolicyBinding>
{
    private static readonly string[] Actions = ["Audit", "Deny", "Warn"];

    public override bool TracksGeneration => true;

    public override bool AllowUnconditionalUpdate => false;

    public override IEnumerable<string> Warn(RequestContext c, ApiObject obj) =>
        c.Services.GetService<Auditor>() is null
        && obj.As<ValidatingAdmissionPolicyBinding>().Spec?.ValidationActions.Contains("Audit") == true
            ? ["spec.validationActions: Audit has no effect, since this server keeps no audit log"]
            : [];

    protected override void Validate(RequestContext c, ValidatingAdmissionPolicyBinding obj, FieldErrors errors)
    {
        StaticNames.Check(c, obj.Name, errors);
        if (obj.Spec is not { } spec) return;
        PolicyRules.Check(spec, errors);
        var at = Spec.Child("validationActions");
        for (var i = 0; i < spec.ValidationActions.Count; i++)
        {
            var action = spec.ValidationActions[i];
            if (!Actions.Contains(action)) errors.NotSupported(at.Index(i), action, Actions);
            if (spec.ValidationActions.Take(i).Contains(action)) errors.Duplicate(at.Index(i), action);
        }

        if (spec.ValidationActions.Count == 0) errors.Required(at);
        if (spec.ValidationActions.Contains("Deny") && spec.ValidationActions.Contains("Warn"))
            errors.Invalid(at, MatchRules.List(spec.ValidationActions),
                "must not contain both Deny and Warn (repeating the same validation failure information in the API response and headers serves no purpose)");
    }
}
