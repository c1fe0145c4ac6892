using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Types.AdmissionRegistration;

namespace MiniKube.ControlPlane.ApiServer.Resources.AdmissionRegistration;

/// <summary>Validation of what selects requests.</summary>
internal static class MatchRules
{
    public const int MostConditions = 64;

    private static readonly string[] Operations = ["*", "CONNECT", "CREATE", "DELETE", "UPDATE"];
    private static readonly string[] Scopes = ["*", "Cluster", "Namespaced"];

    public static void Check(MatchResources resources, FieldPath at, FieldErrors errors)
    {
        SelectorRules.Check(resources.NamespaceSelector, at.Child("namespaceSelector"), errors);
        SelectorRules.Check(resources.ObjectSelector, at.Child("labelSelector"), errors);
        Check(resources.ResourceRules, at.Child("resourceRules"), errors);
        Check(resources.ExcludeResourceRules, at.Child("excludeResourceRules"), errors);
    }

    public static void CheckConditionNames(IReadOnlyList<MatchCondition>? conditions, FieldPath at, FieldErrors errors)
    {
        CheckNames(conditions?.Select(m => m.Name), at, "name", NameRules.QualifiedName, errors);
        if (conditions?.Count > MostConditions) errors.Invalid(at, conditions.Count, $"must have at most {MostConditions} items");
    }

    /// <summary>Names in a list have to be there, valid and different.</summary>
    public static void CheckNames(IEnumerable<string>? names, FieldPath at, string member, Func<string, string?> rule, FieldErrors errors,
        string missing = "", bool mayRepeat = false)
    {
        var known = new HashSet<string>(StringComparer.Ordinal);
        foreach (var (name, i) in (names ?? []).Select((n, i) => (n, i)))
        {
            if (name.Length == 0) errors.Required(at.Index(i).Child(member), missing);
            else errors.Rule(at.Index(i).Child(member), name, rule(name));
            if (!mayRepeat && !known.Add(name)) errors.Duplicate(at.Index(i).Child(member), name);
        }
    }

    /// <summary>A list as messages show it.</summary>
    public static JsonArray List(IEnumerable<string> values) => [.. values.Select(v => (JsonNode)v)];

    private static void Check(IReadOnlyList<NamedRuleWithOperations>? rules, FieldPath at, FieldErrors errors)
    {
        for (var i = 0; i < rules?.Count; i++) Check(rules[i], at.Index(i), errors);
    }

    public static void Check(IRequestRule rule, FieldPath at, FieldErrors errors)
    {
        for (var i = 0; i < rule.ResourceNames?.Count; i++)
        {
            var name = rule.ResourceNames[i];
            errors.Rule(at.Child("resourceNames").Index(i), name, NameRules.PathSegment(name));
            if (rule.ResourceNames.Take(i).Contains(name)) errors.Duplicate(at.Child("resourceNames").Index(i), name);
        }

        Wildcard(rule.Operations, at.Child("operations"), errors);
        for (var i = 0; i < rule.Operations?.Count; i++)
        {
            if (!Operations.Contains(rule.Operations[i]))
                errors.NotSupported(at.Child("operations").Index(i), rule.Operations[i], Operations);
        }

        Wildcard(rule.ApiGroups, at.Child("apiGroups"), errors);
        Wildcard(rule.ApiVersions, at.Child("apiVersions"), errors);
        for (var i = 0; i < rule.ApiVersions?.Count; i++) errors.RequireText(at.Child("apiVersions").Index(i), rule.ApiVersions[i]);
        if (rule.Resources is not { Count: > 0 }) errors.Required(at.Child("resources"));
        for (var i = 0; i < rule.Resources?.Count; i++) errors.RequireText(at.Child("resources").Index(i), rule.Resources[i]);
        if (rule.Scope is { } scope && !Scopes.Contains(scope)) errors.NotSupported(at.Child("scope"), scope, Scopes);
    }

    private static void Wildcard(IReadOnlyList<string>? values, FieldPath at, FieldErrors errors)
    {
        if (values is not { Count: > 0 }) errors.Required(at);
        else if (values.Count > 1 && values.Contains("*"))
            errors.Invalid(at, List(values), "if '*' is present, must not specify other values");
    }
}
