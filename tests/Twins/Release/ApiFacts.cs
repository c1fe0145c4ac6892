using System.Text.Json.Nodes;

namespace MiniKube.Twins.Tests.Release;

/// <summary>Turns the documents that describe an API into one line for each fact. The same code reads those of Kubernetes and ours.
/// Alpha and beta versions are left out.</summary>
internal static class ApiFacts
{
    private static readonly string[] MergeRules = ["list-type", "list-map-keys", "map-type", "patch-strategy", "patch-merge-key"];

    /// <param name="discovery">The list of the resources in one version, such as the answer to <c>/apis/apps/v1</c>.</param>
    public static IEnumerable<string> Resources(JsonNode discovery)
    {
        var version = (string)discovery["groupVersion"]!;
        foreach (var resource in IsStable(version) ? discovery["resources"].Items() : [])
        {
            var scope = (bool)resource["namespaced"]! ? "namespaced" : "cluster";
            var names = Listed("short", resource["shortNames"]) + Listed("categories", resource["categories"]);
            yield return $"resource {version}/{resource["name"]} {resource["kind"]} {scope}{Listed("verbs", resource["verbs"])}{names}";
        }
    }

    /// <param name="openApi">A document of OpenAPI v2.</param>
    public static IEnumerable<string> Fields(JsonNode openApi)
    {
        foreach (var (name, type) in openApi["definitions"]!.AsObject().Where(type => IsStable(type.Key)))
        {
            var required = type!["required"].Texts().ToList();
            foreach (var (field, schema) in type["properties"]?.AsObject() ?? [])
            {
                var rules = string.Concat(MergeRules.Select(rule => Rule(rule, schema![$"x-kubernetes-{rule}"])));
                yield return $"field {ShortName(name)}.{field} {TypeOf(schema!)}{(required.Contains(field) ? " required" : "")}{rules}";
            }
        }
    }

    /// <summary>One fact for each resource or path of a ClusterRole, with all its verbs.</summary>
    public static IEnumerable<string> Grants(string role, IEnumerable<JsonNode> rules) =>
        from rule in rules
        from target in Targets(rule)
        from verb in rule["verbs"].Texts()
        group verb by target into verbs
        select $"role {role} {verbs.Key} {string.Join(',', verbs.Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal))}";

    /// <summary>The group <c>extensions</c> has had no resources since Kubernetes 1.22.</summary>
    private static IEnumerable<string> Targets(JsonNode rule) => rule["nonResourceURLs"].Texts().Concat(
        from apiGroup in rule["apiGroups"].Texts()
        where apiGroup != "extensions"
        from resource in rule["resources"].Texts()
        from name in rule["resourceNames"].Texts().Select(name => ":" + name).DefaultIfEmpty("")
        select $"{resource}{(apiGroup.Length > 0 ? "." : "")}{apiGroup}{name}");

    private static bool IsStable(string name) =>
        !name.Contains("alpha", StringComparison.Ordinal) && !name.Contains("beta", StringComparison.Ordinal);

    private static string TypeOf(JsonNode schema) => (string?)schema["type"] switch
    {
        null => ShortName((string)schema["$ref"]!),
        "array" => "[]" + TypeOf(schema["items"]!),
        "object" when schema["additionalProperties"] is JsonObject values => "map:" + TypeOf(values),
        var type => (string?)schema["format"] ?? type,
    };

    /// <summary>The group, the version and the name, such as <c>apps.v1.Deployment</c>.</summary>
    private static string ShortName(string definition) => string.Join('.', definition.Split('.')[^3..]);

    private static string Rule(string name, JsonNode? value) => value switch
    {
        null => "",
        JsonArray => Listed(name, value),
        _ => $" {name}={value}",
    };

    private static string Listed(string name, JsonNode? list) =>
        list.Texts().Any() ? $" {name}={string.Join(',', list.Texts().Order(StringComparer.Ordinal))}" : "";
}
