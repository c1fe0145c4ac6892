using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Formats;
using MiniKube.Machinery.Formats.Yaml;

namespace MiniKube.Node.Simulator.Behaviors;

/// <summary>What the commands that match a pattern print, and how they exit.</summary>
/// <param name="Pattern">A <c>*</c> stands for any text. No other character is special, because commands contain all of them.</param>
public sealed record CommandAnswer(string Pattern, string Stdout, string Stderr, int ExitCode)
{
    private static readonly string[] Fields = ["command", "stdout", "stderr", "exitCode"];

    /// <param name="command">The program and its arguments, joined by spaces.</param>
    public bool Matches(string command)
    {
        if (Pattern.Split('*') is not [var first, .. var middle, var last]) return command == Pattern;
        if (!command.StartsWith(first, StringComparison.Ordinal)) return false;
        var position = first.Length;
        foreach (var part in middle)
        {
            var found = command.IndexOf(part, position, StringComparison.Ordinal);
            if (found < 0) return false;
            position = found + part.Length;
        }

        return command.AsSpan(position).EndsWith(last, StringComparison.Ordinal);
    }

    /// <param name="text">One answer or a list of them, in JSON or YAML.</param>
    /// <exception cref="FormatException">The text is not valid.</exception>
    internal static List<CommandAnswer> ReadAll(string text)
    {
        try
        {
            return Documents(text) switch
            {
                [JsonArray list] => [.. list.Select(Read)],
                [var one] => [Read(one)],
                _ => throw new FormatException("exactly one document is required"),
            };
        }
        catch (DecodeException e)
        {
            throw new FormatException(e.Message, e);
        }
    }

    /// <summary>JSON is tried first, because YAML does not have its escaped surrogate pairs.</summary>
    private static IReadOnlyList<JsonNode?> Documents(string text)
    {
        try
        {
            return [JsonTree.Parse(Encoding.UTF8.GetBytes(text), repeated: [])];
        }
        catch (Exception e) when (e is JsonException or DecodeException)
        {
            return YamlDocuments.Parse(text);
        }
    }

    private static CommandAnswer Read(JsonNode? item)
    {
        if (item is not JsonObject answer) throw new FormatException("an answer must be like {command: \"ls *\", stdout: data}");
        if (answer.Select(member => member.Key).Except(Fields, StringComparer.Ordinal).FirstOrDefault() is { } unknown)
            throw new FormatException($"unknown field \"{unknown}\"; the fields are {string.Join(", ", Fields)}");
        if (Text(answer, "command") is not { Length: > 0 } pattern) throw new FormatException("command is required; \"*\" matches all");
        return byte.TryParse(answer["exitCode"]?.ToString() ?? "0", NumberStyles.None, CultureInfo.InvariantCulture, out var code)
            ? new(pattern, Text(answer, "stdout"), Text(answer, "stderr"), code)
            : throw new FormatException("exitCode must be a number from 0 to 255");
    }

    private static string Text(JsonObject answer, string field) => answer[field]?.GetValueKind() is null or JsonValueKind.String
        ? answer[field]?.ToString() ?? ""
        : throw new FormatException($"{field} must be a string; put it in quotes");
}
