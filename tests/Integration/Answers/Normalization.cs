using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace MiniKube.Integration.Tests.Answers;

/// <summary>Removes from an answer what differs between two runs of the same server.</summary>
internal static partial class Normalization
{
    public static JsonNode? Apply(JsonNode? value, string name = "") => value switch
    {
        null => null,
        JsonObject obj => new JsonObject(obj.OrderBy(m => m.Key, StringComparer.Ordinal)
            .Select(m => KeyValuePair.Create(Text(m.Key), Apply(m.Value, m.Key)))),

        // The order of managers depends on whether they wrote in the same second.
        JsonArray list when name == "managedFields" =>
            new JsonArray([.. list.Select(e => Apply(e)).OrderBy(e => $"{e!["manager"]} {e["subresource"]}", StringComparer.Ordinal)]),
        // The conflicts of an apply come in the order of a Go map.
        JsonArray list when name == "causes" && list.All(cause => (string?)cause!["reason"] == "FieldManagerConflict") =>
            new JsonArray([.. list.Select(e => Apply(e)).OrderBy(e => $"{e!["field"]}", StringComparer.Ordinal)]),
        JsonArray list => new JsonArray([.. list.Select(e => Apply(e, name))]),
        _ when name is "resourceVersion" or "continue" => "*",

        // Kubernetes stores a new kind in its beta version for a release or more, and MiniKube always in the stable one.
        _ when name == "storageVersionHash" => "*",
        _ when name == "nodePort" && (int)value is >= 30000 and < 40000 => "*",
        _ when value.GetValueKind() == JsonValueKind.String =>
            name == "cells" ? Age().Replace(Text((string)value!), "*") : Text((string)value!),
        _ => value.DeepClone(),
    };

    private static string Text(string text) => Generated().Replace(text, "*");

    /// <summary>UIDs, times after those of the samples, cluster IPs, node ports, generated names and certificate fingerprints.</summary>
    [GeneratedRegex("""
        [0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12} | 20(2[1-9]|[3-9]\d)-\d\d-\d\dT[\d:.]+Z | 10\.96\.\d+\.\d+ | 3\d{4}/TCP
        | kube-api-access-\w{5} | X509SHA256=\w+
        """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Generated();

    [GeneratedRegex(@"^(\d+[smhdy])+$")]
    private static partial Regex Age();
}
