using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Selectors;

namespace MiniKube.Cli.Mk.Describing;

/// <summary>An object of any kind: its members sorted by name, their names in words, and nested members indented.</summary>
public static partial class Generic
{
    private static readonly string[] Hidden = ["managedFields", "name", "namespace", "labels", "annotations"];

    public static TabbedText Of(JsonObject item, ResourceType type)
    {
        var document = item["metadata"]!.AsObject();
        var metadata = ApiJson.FromDocument<ObjectMeta>(document);
        var text = new TabbedText().Add(0, $"Name:\t{metadata.Name}").Add(0, $"Namespace:\t{metadata.Namespace}");
        text.Labels(metadata.Labels).Annotations(metadata.Annotations);
        text.Add(0, $"API Version:\t{type.ApiVersion}").Add(0, $"Kind:\t{type.Kind}").Add(0, "Metadata:");
        Members(text, 1, document.Where(m => !Hidden.Contains(m.Key)));
        Members(text, 0, item.Where(m => m.Key is not ("metadata" or "apiVersion" or "kind")));
        return text;
    }

    private static void Members(TabbedText text, int level, IEnumerable<KeyValuePair<string, JsonNode?>> members)
    {
        foreach (var (key, value) in members.OrderBy(m => m.Key, StringComparer.Ordinal)) Member(text, level, Title(key), value);
    }

    private static void Member(TabbedText text, int level, string title, JsonNode? value)
    {
        switch (value)
        {
            case JsonObject o:
                text.Add(level, title + ":");
                Members(text, level + 1, o);
                break;
            case JsonArray a when a.All(i => i is JsonObject):
                text.Add(level, title + ":");
                foreach (var element in a) Members(text, level + 1, element!.AsObject());
                break;
            case JsonArray a:
                text.Add(level, title + ":");
                foreach (var element in a) text.Add(level + 1, JsonPathExpression.Text(element));
                break;
            default:
                text.Add(level, $"{title}:\t{JsonPathExpression.Text(value)}");
                break;
        }
    }

    /// <summary>The words of a name: <c>podIPs</c> becomes <c>Pod IPs</c>.</summary>
    private static string Title(string key)
    {
        var words = Acronym().Replace(WordStart().Replace(key, " $1"), word => word.Value.ToUpperInvariant());
        return words.Length == 0 ? words : char.ToUpperInvariant(words[0]) + words[1..];
    }

    [GeneratedRegex("(?<=[a-z0-9])([A-Z])")]
    private static partial Regex WordStart();

    /// <summary>The words that kubectl prints in upper case.</summary>
    [GeneratedRegex("(?<=^| )(?:api|url|uid|osb|guid)(?= |$)", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex Acronym();
}
