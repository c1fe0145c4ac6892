using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;

namespace MiniKube.Cli.Mk.Describing;

/// <summary>An object of any kind: its members sorted by name, their names in words, and nested members indented.</summary>
public static partial class Generic
{
    private static readonly string[] Hidden = ["managedFields", "name", "namespace", "labels", "annotations"];
    private static readonly string[] Acronyms = ["API", "URL", "UID", "GUID"];

    public static TabbedText Of(JsonObject item, ResourceType type)
    {
        var document = item.DeepClone().AsObject();
        var metadata = ApiJson.FromDocument<ObjectMeta>(document["metadata"]!);
        (document["apiVersion"], document["kind"]) = (type.ApiVersion, type.Kind); // the items of a list may lack them
        foreach (var name in Hidden) document["metadata"]!.AsObject().Remove(name);
        var text = new TabbedText().Add(0, $"Name:\t{metadata.Name}").Add(0, $"Namespace:\t{metadata.Namespace}");
        Members(text.Labels(metadata.Labels).Annotations(metadata.Annotations), 0, document);
        return text;
    }

    private static void Members(TabbedText text, int level, JsonObject members)
    {
        foreach (var (key, value) in members.OrderBy(m => m.Key, StringComparer.Ordinal))
        {
            text.Add(level, value is JsonObject or JsonArray ? $"{Title(key)}:" : $"{Title(key)}:\t{GoValue.Of(value)}");
            if (value is JsonObject below) Members(text, level + 1, below);
            foreach (var element in value as JsonArray ?? [])
            {
                if (element is JsonObject item) Members(text, level + 1, item);
                else text.Add(level + 1, GoValue.Of(element));
            }
        }
    }

    /// <summary>The words of a name: <c>podCIDRs</c> becomes <c>Pod CIDRs</c>. A name with digits or dots stays as it is.</summary>
    private static string Title(string key) => key.Any(c => !char.IsLetter(c) && c != '-')
        ? key
        : string.Join(' ', Word().Matches(key).Select(word => Acronyms.Contains(word.Value, StringComparer.OrdinalIgnoreCase)
            ? word.Value.ToUpperInvariant()
            : char.ToUpperInvariant(word.Value[0]) + word.Value[1..]));

    /// <summary>Two or more capitals stay with the word that follows them.</summary>
    [GeneratedRegex(@"(\p{Lu}{2,})?\p{Lu}\p{Ll}+|\p{Lu}+(?!\p{Ll})|\p{Ll}+|[^\p{Lu}\p{Ll}]+")]
    private static partial Regex Word();
}
