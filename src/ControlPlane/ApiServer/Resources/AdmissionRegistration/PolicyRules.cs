using System.Globalization;
using MiniKube.ControlPlane.ApiServer.Admission.Policies;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Cel.Documents;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Types.AdmissionRegistration;

namespace MiniKube.ControlPlane.ApiServer.Resources.AdmissionRegistration;

/// <summary>Validation of what mutating and validating policies have in common.</summary>
internal static class PolicyRules
{
    private const string OneOfTwo = "one of name or selector must be specified";

    private static readonly FieldPath Spec = FieldPath.Of("spec");

    public static void Check(IPolicySpec spec, FieldErrors errors)
    {
        if (spec.ParamKind is { } kind)
        {
            errors.RequireText(Spec.Child("paramKind").Child("apiVersion"), kind.ApiVersion);
            errors.RequireText(Spec.Child("paramKind").Child("kind"), kind.Kind);
        }

        var matches = Spec.Child("matchConstraints");
        if (spec.MatchConstraints is null) errors.Required(matches);
        else MatchRules.Check(spec.MatchConstraints, matches, errors);
        if (spec.MatchConstraints is { ResourceRules: not { Count: > 0 } }) errors.Required(matches.Child("resourceRules"));
        MatchRules.CheckConditionNames(spec.MatchConditions, Spec.Child("matchConditions"), errors);
        MatchRules.CheckNames(spec.Variables?.Select(v => v.Name), Spec.Child("variables"), "name",
            name => FieldNames.Escape(name) == name ? null : "must be a valid CEL identifier", errors, "name is not specified",
            mayRepeat: true);
    }

    /// <summary>Expressions have to be there, and to compile.</summary>
    public static void CheckExpressions(IPolicySpec spec, FieldErrors errors)
    {
        foreach (var expression in new CompiledPolicy(spec, isStored: false).All)
        {
            var at = PathOf(expression.Field);
            if (string.IsNullOrWhiteSpace(expression.Text)) errors.Required(at, $"{expression.Field.Split('.')[^1]} is not specified");
            else if (expression.Error is { } error) errors.Invalid(at, expression.Text, error);
        }
    }

    public static void Check(IPolicyBindingSpec spec, FieldErrors errors)
    {
        var (name, at) = (spec.PolicyName ?? "", Spec.Child("policyName"));
        errors.RequireText(at, name);
        if (name.Length > 0) errors.Rule(at, name, Names.DnsSubdomain(name, false));
        if (spec.ParamRef is { } reference) Check(reference, Spec.Child("paramRef"), errors);
        if (spec.MatchResources is { } resources) MatchRules.Check(resources, Spec.Child("matchResources"), errors);
    }

    /// <summary><c>spec.validations[0].expression</c></summary>
    private static FieldPath PathOf(string field)
    {
        var path = Spec;
        foreach (var part in field.Split('.', '[', ']').Skip(1).Where(p => p.Length > 0))
            path = char.IsAsciiDigit(part[0]) ? path.Index(int.Parse(part, CultureInfo.InvariantCulture)) : path.Child(part);
        return path;
    }

    private static void Check(ParamRef reference, FieldPath at, FieldErrors errors)
    {
        if (string.IsNullOrEmpty(reference.Name) && reference.Selector is null) errors.Required(at, OneOfTwo);
        if (!string.IsNullOrEmpty(reference.Name) && reference.Selector is not null)
        {
            errors.Forbidden(at.Child("name"), "name and selector are mutually exclusive");
            errors.Forbidden(at.Child("selector"), "name and selector are mutually exclusive");
        }

        SelectorRules.Check(reference.Selector, at.Child("selector"), errors);
        if (string.IsNullOrEmpty(reference.ParameterNotFoundAction)) errors.Required(at.Child("parameterNotFoundAction"), "");
    }
}
