using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Types.FlowControl;

namespace MiniKube.ControlPlane.ApiServer.Resources.FlowControl;

/// <summary>Checks the rules of a flow schema.</summary>
internal static class FlowRuleChecks
{
    private static readonly string[] Verbs = ["create", "delete", "deletecollection", "get", "list", "patch", "proxy", "update", "watch"];

    public static void Check(PolicyRulesWithSubjects rule, FieldPath at, FieldErrors errors)
    {
        if (rule.Subjects.Count == 0)
            errors.Required(at.Child("subjects"), "subjects must contain at least one value");
        for (int i = 0; i < rule.Subjects.Count; i++)
            Check(rule.Subjects[i], at.Child("subjects").Index(i), errors);
        if (rule is { ResourceRules: not { Count: > 0 }, NonResourceRules: not { Count: > 0 } })
            errors.Required(at, "at least one of resourceRules and nonResourceRules has to be non-empty");
        for (int i = 0; i < rule.ResourceRules?.Count; i++)
            Check(rule.ResourceRules[i], at.Child("resourceRules").Index(i), errors);
        for (int i = 0; i < rule.NonResourceRules?.Count; i++)
            Check(rule.NonResourceRules[i], at.Child("nonResourceRules").Index(i), errors);
    }

    private static void Check(Subject subject, FieldPath at, FieldErrors errors)
    {
        if (subject.Kind is not ("User" or "Group" or "ServiceAccount"))
            return; // reported by the schema
        Matches("User", "user", subject.User, subject.User?.Name);
        Matches("Group", "group", subject.Group, subject.Group?.Name);
        Matches("ServiceAccount", "serviceAccount", subject.ServiceAccount, subject.ServiceAccount?.Name);
        if (subject is { Kind: "ServiceAccount", ServiceAccount: { } account })
            errors.RequireText(at.Child("serviceAccount").Child("namespace"), account.Namespace,
                "must specify namespace for service account");

        void Matches(string kind, string member, object? value, string? name)
        {
            if (subject.Kind != kind && value is not null)
                errors.Forbidden(at.Child(member), $"{member} is forbidden when subject kind is not '{kind}'");
            else if (subject.Kind == kind && value is null)
                errors.Required(at.Child(member), $"{member} is required when subject kind is '{kind}'");
            else if (subject.Kind == kind)
                errors.RequireText(at.Child(member).Child("name"), name);
        }
    }

    private static void Check(ResourcePolicyRule rule, FieldPath at, FieldErrors errors)
    {
        CheckVerbs(rule.Verbs, at, errors);
        CheckList(rule.ApiGroups, at.Child("apiGroups"), "resource rules must supply at least one api group", "api groups", errors);
        CheckList(rule.Resources, at.Child("resources"), "resource rules must supply at least one resource", "resources", errors);
        IReadOnlyList<string> namespaces = rule.Namespaces ?? [];
        if (namespaces.Count > 0 || rule.ClusterScope != true)
            CheckList(namespaces, at.Child("namespaces"),
                "resource rules that are not cluster scoped must supply at least one namespace", "namespaces", errors);
        for (int i = 0; i < namespaces.Count; i++)
            if (namespaces[i] != "*" && NameRules.Dns1123Label(namespaces[i]) is { } complaint)
                errors.Invalid(at.Child("namespaces").Index(i), namespaces[i],
                    "each member of this list must be '*' or a DNS-1123 label; " + complaint);
    }

    private static void Check(NonResourcePolicyRule rule, FieldPath at, FieldErrors errors)
    {
        CheckVerbs(rule.Verbs, at, errors);
        FieldPath urls = at.Child("nonResourceURLs");
        CheckList(rule.NonResourceURLs, urls, "nonResourceURLs must contain at least one value", "non-resource URLs", errors);
        for (int i = 0; i < rule.NonResourceURLs.Count; i++)
            errors.Rule(urls.Index(i), rule.NonResourceURLs[i], RefusePath(rule.NonResourceURLs[i]));
    }

    private static string? RefusePath(string path) => path switch
    {
        "*" or "/" => null,
        "" => "must not be empty",
        [not '/', ..] => "must start with slash",
        _ when path.Contains(' ') => "must not contain white-space",
        _ when path.Contains("//", StringComparison.Ordinal) => "must not contain double slash",
        _ when path.IndexOf('*') is >= 0 and var star && (star != path.Length - 1 || path[star - 1] != '/') =>
            "wildcard can only do suffix matching",
        _ => null,
    };

    private static void CheckVerbs(IReadOnlyList<string> verbs, FieldPath at, FieldErrors errors)
    {
        CheckList(verbs, at.Child("verbs"), "verbs must contain at least one value", "verbs", errors);
        if (verbs.Any(v => v != "*" && !Verbs.Contains(v)))
            errors.NotSupported(at.Child("verbs"), verbs, Verbs);
    }

    private static void CheckList(IReadOnlyList<string> list, FieldPath at, string missing, string others, FieldErrors errors)
    {
        if (list.Count == 0)
            errors.Required(at, missing);
        else if (list.Count > 1 && list.Contains("*"))
            errors.Invalid(at, new JsonArray([.. list.Select(i => (JsonNode)i)]), $"if '*' is present, must not specify other {others}");
    }
}
