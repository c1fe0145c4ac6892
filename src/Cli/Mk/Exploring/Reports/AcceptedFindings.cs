using System.IO.Enumeration;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Cluster.Manifests;
using MiniKube.Machinery.Formats;
using MiniKube.Machinery.Formats.Yaml;
using static System.FormattableString;

namespace MiniKube.Cli.Mk.Exploring.Reports;

/// <summary>One known finding, by the members that identify it. A member that is a list has one line for each item.</summary>
internal sealed record AcceptedFinding(IReadOnlyDictionary<string, string> Members)
{
    /// <summary>In the entry, <c>*</c> stands for any text.</summary>
    public bool Matches(string member, string? value) => Array.Exists(Members[member].Split('\n'),
        pattern => pattern == value || FileSystemName.MatchesSimpleExpression(pattern, value ?? "", ignoreCase: false));
}

/// <summary>A file of known findings, which a team commits so that only new ones fail. It is YAML with one list, <c>accepted</c>.</summary>
internal static class AcceptedFindings
{
    private const string List = "accepted", Note = "note";

    public static readonly IReadOnlyList<string> OfRehearsal = ["workload", "weakness", "harm"], OfSearch = ["fault", "damage"];

    /// <summary>Reads the entries of one command. One file can also have those of the other.</summary>
    /// <param name="members"><see cref="OfRehearsal"/> or <see cref="OfSearch"/>. Each entry must have these, and may have a note.</param>
    /// <exception cref="CommandException">The file is missing or malformed.</exception>
    public static List<AcceptedFinding> Read(string file, IReadOnlyList<string> members)
    {
        var document = Parse(file) is [JsonObject { Count: 1 } only] ? only : [];
        if (!document.ContainsKey(List) || document[List] is not (null or JsonArray))
            throw new CommandException($"{file} must have one list of findings, named \"{List}\"");
        var other = members == OfSearch ? OfRehearsal : OfSearch;
        var entries = (document[List] as JsonArray ?? []).Index().Where(entry => !Has(entry.Item, other));
        return [.. entries.Select(entry => Entry(entry.Item, members, Invariant($"{file}, entry {entry.Index + 1}")))];
    }

    /// <param name="comment">The first lines of the file.</param>
    public static string Text(string comment, IEnumerable<AcceptedFinding> findings)
    {
        var entries = findings.Select(finding => string.Join("\n    ", finding.Members.Select(Line)));
        return $"{comment}\n{List}:\n{string.Concat(entries.Select(entry => $"  - {entry}\n"))}";

        static string Line(KeyValuePair<string, string> member) => member.Value.Split('\n') is [_, _, ..] items
            ? $"{member.Key}:{string.Concat(items.Select(item => $"\n      - {Scalar(item)}"))}"
            : $"{member.Key}: {Scalar(member.Value)}";
    }

    private static string Scalar(string text)
    {
        var isPlain = text.All(c => char.IsAsciiLetterOrDigit(c) || c is ' ' or '/' or '-' or '.') && !YamlScalars.LooksTyped(text);
        return isPlain ? text : $"\"{JsonEncodedText.Encode(text, JavaScriptEncoder.UnsafeRelaxedJsonEscaping)}\"";
    }

    private static bool Has(JsonNode? entry, IReadOnlyList<string> members) => entry is JsonObject given && members.All(given.ContainsKey);

    /// <returns>Null unless the node is a text, or a list of texts.</returns>
    private static string? TextOf(JsonNode? node)
    {
        List<JsonNode?> items = node is JsonArray list ? [.. list] : [node];
        var areTexts = items.Count > 0 && items.TrueForAll(item => item is JsonValue && item.ToString().Length > 0);
        return areTexts ? string.Join('\n', items) : null;
    }

    private static List<JsonNode> Parse(string file)
    {
        try
        {
            return [.. ManifestDocuments.Read(File.ReadAllText(file), warning => throw new DecodeException(warning))];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or DecodeException)
        {
            throw new CommandException($"cannot read the accepted findings in {file}: {e.Message}");
        }
    }

    private static AcceptedFinding Entry(JsonNode? entry, IReadOnlyList<string> members, string place)
    {
        var given = entry as JsonObject ?? [];
        if (given.Select(member => member.Key).Except([.. members, Note]).FirstOrDefault() is { } unknown)
            throw new CommandException($"{place}: \"{unknown}\" is unknown; an entry has {string.Join(", ", members)} and {Note}");
        if (members.FirstOrDefault(member => TextOf(given[member]) is null) is { } wrong)
        {
            var problem = given[wrong] is JsonObject or JsonArray
                ? "must be a text or a list of texts; quote a text with a colon"
                : "is missing";
            throw new CommandException($"{place}: \"{wrong}\" {problem}");
        }

        return new AcceptedFinding(members.ToDictionary(member => member, member => TextOf(given[member])!));
    }
}
