using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using MiniKube.Machinery.Cluster.Manifests;
using MiniKube.Machinery.Formats;

namespace MiniKube.Cli.Mk.Rehearsing.Reading;

/// <summary>Finds the documents in the text of a dump, and what their kinds are.</summary>
internal static partial class DumpDocuments
{
    public const string CutOffList = "is cut off: its list does not end with `kind: List`";

    /// <summary>Unlike kubectl, also reads JSON arrays, and outputs that were appended to each other without <c>---</c>.</summary>
    /// <exception cref="DecodeException">A document is malformed.</exception>
    public static List<JsonNode> Parse(string text)
    {
        // A text is only read as JSON if it begins with an object.
        if (text.AsSpan().TrimStart() is ['[', ..]) return [.. ParseStrictly("{}" + text).Skip(1)];
        List<JsonNode> documents = [];
        foreach (var part in AppendedParts(text))
        {
            try
            {
                documents.AddRange(ParseStrictly(text[part]));
            }
            catch (DecodeException e) when (part.Start.Value > 0)
            {
                var line = text.AsSpan(0, part.Start.Value).Count('\n') + 1;
                throw new DecodeException($"{e.Message} (in the part that was appended at line {line})");
            }
        }

        return documents;
    }

    /// <exception cref="DecodeException">A document is malformed, or some text is not part of a document.</exception>
    public static List<JsonNode> ParseStrictly(string text) =>
        [.. ManifestDocuments.Read(text, warning => throw new DecodeException(warning))];

    /// <summary>kubectl writes the kind of a list after its items, so YAML that is cut off lacks it.</summary>
    public static bool IsCutOffList(JsonNode document) => document is JsonObject list && list.ContainsKey("items")
        && !$"{list["kind"]}".EndsWith("List", StringComparison.Ordinal) && list["metadata"] is null;

    /// <summary>Tells without parsing that a text is YAML in which every document is whole, and of a kind that is not copied.</summary>
    public static bool HasOnlyOtherKinds(string text)
    {
        var kinds = 0;
        var versions = 0;
        var documents = 1;
        foreach (var match in TopLevelLine().EnumerateMatches(text))
        {
            var line = text.AsSpan(match.Index, match.Length);
            if (line is "{") return false;
            if (match.Index > 0 && line is "---" or "...") documents++;
            if (line.StartsWith("apiVersion", StringComparison.Ordinal)) versions++;
            if (!line.StartsWith("kind", StringComparison.Ordinal)) continue;
            var kind = line["kind:".Length..].Trim().ToString();
            if (kind is "" || "List".StartsWith(kind, StringComparison.Ordinal) || BeginsCopiedKind(kind)) return false;
            kinds++;
        }

        return kinds >= documents && kinds == versions;
    }

    /// <summary>The kinds that a text names at any depth, without the suffix <c>List</c>. The text may be malformed.</summary>
    public static IEnumerable<string> MentionedKinds(string text) =>
        KindMember().Matches(text).Select(match => match.Groups["kind"].Value).Where(kind => kind != "List").Select(ItemKind);

    /// <summary>The kind of the items of a list such as <c>PodList</c>. Any other kind is returned as it is.</summary>
    public static string ItemKind(string kind) => kind.EndsWith("List", StringComparison.Ordinal) ? kind[..^"List".Length] : kind;

    /// <summary>The text may be cut off in the name of its kind.</summary>
    private static bool BeginsCopiedKind(string kind) =>
        ClusterCopy.Kinds.Any(row => $"{row.Type.Kind}List".StartsWith(kind, StringComparison.Ordinal));

    /// <summary>Splits where a YAML document repeats one of its first keys, or is followed by JSON.</summary>
    private static List<Range> AppendedParts(string text)
    {
        List<Range> parts = [];
        HashSet<string> keys = new(StringComparer.Ordinal);
        var start = 0;
        foreach (var match in TopLevelLine().EnumerateMatches(text))
        {
            var key = text.Substring(match.Index, match.Length).Split(':')[0];
            var startsPart = key == "{" ? keys.Count > 0 : keys.Contains(key);
            if (startsPart)
            {
                parts.Add(start..match.Index);
                start = match.Index;
            }

            if (startsPart || key is "---" or "...") keys.Clear();
            if (char.IsLetter(key[0])) keys.Add(key);
        }

        parts.Add(start..);
        return parts;
    }

    [GeneratedRegex(@"^(?:apiVersion:|items:|kind: *\w*|---|\.\.\.|\{)", RegexOptions.Multiline)]
    private static partial Regex TopLevelLine();

    [GeneratedRegex("""\bkind"?: *["']?(?<kind>\w+)""")]
    private static partial Regex KindMember();
}
