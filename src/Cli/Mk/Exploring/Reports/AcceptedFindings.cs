using System.IO.Enumeration;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Api.Schema.Yaml;
using MiniKube.Machinery.Cluster.Manifests;
using static System.FormattableString;

namespace MiniKube.Cli.Mk.Exploring.Reports;

/// <summary>One known finding, by the members that identify it.</summary>
internal sealed record AcceptedFinding(IReadOnlyDictionary<string, string> Members)
{
    /// <summary>In the entry, <c>*</c> stands for any text.</summary>
    public bool Matches(string member, string? value) =>
        FileSystemName.MatchesSimpleExpression(Members[member], value ?? "", ignoreCase: false);
}

/// <summary>A file of known findings, which a team commits so that only new ones fail. It is YAML with one list, <c>accepted</c>.</summary>
internal static class AcceptedFindings
{
    private const string List = "accepted", Note = "note";

    /// <param name="members">Each entry must have these, and may have a note.</param>
    /// <exception cref="CommandException">The file is missing or malformed.</exception>
    public static List<AcceptedFinding> Read(string file, IReadOnlyList<string> members)
    {
        var document = Parse(file) is [JsonObject { Count: 1 } only] ? only : [];
        if (!document.ContainsKey(List) || document[List] is not (null or JsonArray))
            throw new CommandException($"{file} must have one list of findings, named \"{List}\"");
        var entries = document[List] as JsonArray ?? [];
        return [.. entries.Select((entry, index) => Entry(entry, members, Invariant($"{file}, entry {index + 1}")))];
    }

    /// <param name="comment">The first lines of the file.</param>
    public static string Text(string comment, IEnumerable<AcceptedFinding> findings)
    {
        var entries = findings.Select(finding => string.Join("\n    ", finding.Members.Select(Line)));
        return $"{comment}\n{List}:\n{string.Concat(entries.Select(entry => $"  - {entry}\n"))}";

        static string Line(KeyValuePair<string, string> member)
        {
            var isPlain = member.Value.All(c => char.IsAsciiLetterOrDigit(c) || c is ' ' or '/' or '-' or '.')
                && !YamlScalars.LooksTyped(member.Value);
            return $"{member.Key}: {(isPlain ? member.Value : JsonValue.Create(member.Value).ToJsonString())}";
        }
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
        if (members.FirstOrDefault(member => given[member] is not JsonValue value || value.ToString().Length == 0) is { } missing)
            throw new CommandException($"{place}: \"{missing}\" is missing");
        return new AcceptedFinding(members.ToDictionary(member => member, member => given[member]!.ToString()));
    }
}
