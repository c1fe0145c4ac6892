using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Rbac;

namespace MiniKube.Cli.Mk.Describing;

/// <summary>Roles, ClusterRoles and their bindings. kubectl shows no namespace for them.</summary>
internal static class AccessDescription
{
    /// <summary>One row for each resource and name, with all its verbs, and one for each verb on a URL.</summary>
    public static TabbedText Role(IKubeObject role, IReadOnlyList<PolicyRule>? rules) => Head(role).Add(0, "PolicyRule:")
        .Table(1, "Resources\tNon-Resource URLs\tResource Names\tVerbs", ResourceRows(rules ?? []).Concat(UrlRows(rules ?? []))
            .OrderBy(r => $"{r.Verbs},{r.Group},{r.Resource},{r.Name},{r.Url},", StringComparer.Ordinal)
            .Select(r => $"{r.Title}\t{r.Url}\t{r.Name}\t{r.Verbs}"));

    public static TabbedText Binding(IKubeObject binding, RoleRef? role, IReadOnlyList<Subject>? subjects) => Head(binding)
        .Section("Role", ("Kind", role?.Kind), ("Name", role?.Name))
        .Add(0, "Subjects:").Table(1, "Kind\tName\tNamespace", subjects?.Select(s => $"{s.Kind}\t{s.Name}\t{s.Namespace}"));

    private static TabbedText Head(IKubeObject item) => new TabbedText().Fields(0, ("Name", item.Name)).LabelsAndAnnotations(item);

    private static IEnumerable<Row> ResourceRows(IReadOnlyList<PolicyRule> rules) =>
        from rule in rules
        from apiGroup in rule.ApiGroups ?? []
        from resource in rule.Resources ?? []
        from name in (rule.ResourceNames ?? []).DefaultIfEmpty()
        from verb in rule.Verbs
        group verb by (apiGroup, resource, name) into verbs
        let key = verbs.Key
        select new Row(Title(key.apiGroup, key.resource), Pieces.Bracketed(verbs.Distinct()),
            $"[{key.apiGroup}]", $"[{key.resource}]", $"[{key.name}]", "[]");

    private static IEnumerable<Row> UrlRows(IReadOnlyList<PolicyRule> rules) =>
        from rule in rules
        from url in rule.NonResourceURLs ?? []
        from verb in rule.Verbs
        select new Row("", $"[{verb}]", "[]", "[]", "[]", $"[{url}]");

    /// <summary><c>deployments.apps/scale</c>.</summary>
    private static string Title(string apiGroup, string resource) =>
        apiGroup.Length == 0 ? resource : resource.Insert(resource.Split('/')[0].Length, "." + apiGroup);

    private sealed record Row(string Title, string Verbs, string Group, string Resource, string Name, string Url);
}
