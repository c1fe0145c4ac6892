using System.Text.Json.Nodes;
using MiniKube.Testing.Connecting;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Evidence;

/// <summary>One verb on one resource that a role allows. Each of the three can be <c>*</c>.</summary>
/// <param name="Role">As in <c>ClusterRole manager</c>.</param>
/// <param name="Namespace">Null for all.</param>
internal sealed record Grant(string Role, string? Namespace, string Verb, string Group, string Resource)
{
    public bool HasWildcard => Verb == "*" || Group == "*" || Resource.StartsWith('*');

    /// <summary>A client that streams its lists through a watch needs <c>list</c> for servers that cannot do that.</summary>
    public bool Allows(Permission use) => (Namespace is null || Namespace == use.Namespace)
        && (Verb is "*" || Verb == use.Verb || (Verb, use.Verb) is ("list", "watch"))
        && (Group is "*" || Group == use.Group)
        && (Resource is "*" || Resource == use.Resource
            || (Resource is ['*', '/', ..] && use.Resource.EndsWith(Resource[1..], StringComparison.Ordinal)));
}

/// <summary>Compares what an operator's roles allow with what it has used.</summary>
internal static class Permissions
{
    private const string Rbac = "/apis/rbac.authorization.k8s.io/v1";

    /// <summary>Reads the roles that are bound to the user by name. Those of its groups are not the operator's own.</summary>
    public static async Task<List<Grant>> GrantsAsync(ApiConnection api, string user, CancellationToken cancellationToken)
    {
        var lists = await Task.WhenAll(Array.ConvertAll(["clusterrolebindings", "rolebindings", "clusterroles", "roles"],
            resource => api.SendAsync(HttpMethod.Get, $"{Rbac}/{resource}", null, cancellationToken)));
        return Grants([.. lists[0].Elements("items"), .. lists[1].Elements("items")],
            [.. lists[2].Elements("items"), .. lists[3].Elements("items")], user);
    }

    public static List<Grant> Grants(IReadOnlyList<JsonNode> bindings, IReadOnlyList<JsonNode> roles, string user) =>
    [
        .. from binding in bindings
           let scope = binding.Text("metadata", "namespace")
           where binding.Elements("subjects").Any(subject => UserOf(subject, scope) == user)
           let kind = binding.Text("roleRef", "kind")
           let name = binding.Text("roleRef", "name")
           from role in roles
           where role.Text("metadata", "name") == name && role.Text("metadata", "namespace") == (kind == "Role" ? scope : "")
           from rule in role.Elements("rules")
           from apiGroup in rule.Elements("apiGroups")
           from resource in rule.Elements("resources")
           from verb in rule.Elements("verbs")
           select new Grant($"{kind} {name}", scope is "" ? null : scope, verb.Text(), apiGroup.Text(), resource.Text()),
    ];

    /// <summary>One line for each resource of a role that has unused verbs, or a wildcard.</summary>
    public static List<string> Unused(IEnumerable<Grant> grants, IReadOnlyCollection<Permission> used) =>
    [
        .. from grant in grants
           group grant by $"{grant.Role}: {NameOf(grant.Group, grant.Resource)}" into same
           let verbs = same.GroupBy(grant => grant.Verb).Select(verb => Describe([.. verb], used)).OfType<string>().ToList()
           where verbs.Count > 0
           orderby same.Key ascending
           select $"{same.Key}: {string.Join(", ", verbs)}",
    ];

    /// <param name="grants">One verb on one resource, in each namespace in which the role is bound.</param>
    /// <returns>Null if all of it was used.</returns>
    private static string? Describe(List<Grant> grants, IReadOnlyCollection<Permission> used)
    {
        var (grant, uses) = (grants[0], used.Where(use => grants.Exists(own => own.Allows(use))).ToList());
        if (uses.Count == 0) return grant.Verb;
        if (!grant.HasWildcard) return null;
        var names = uses.Select(use => (use.Group, use.Resource) == (grant.Group, grant.Resource) ? use.Verb
            : $"{use.Verb} {NameOf(use.Group, use.Resource)}");
        return $"{grant.Verb} (used only for {string.Join(", ", names.Distinct().Order(StringComparer.Ordinal))})";
    }

    private static string NameOf(string group, string resource) =>
        group is "" ? resource : string.Join('/', resource.Split('/').Select((part, index) => index == 0 ? $"{part}.{group}" : part));

    private static string? UserOf(JsonNode subject, string scope) => subject.Text("kind") switch
    {
        "User" => subject.Text("name"),
        "ServiceAccount" => $"system:serviceaccount:{subject.At("namespace")?.ToString() ?? scope}:{subject.Text("name")}",
        _ => null,
    };
}
