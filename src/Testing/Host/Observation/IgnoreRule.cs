using System.IO.Enumeration;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.Testing.Host.Observation;

/// <summary>Objects or fields that do not count, written as <c>RESOURCE[/NAME][:PATH]</c>. A <c>*</c> stands for any text.</summary>
/// <param name="Resource">The plural, with or without its group.</param>
/// <param name="Path">Includes everything below it. Null for the whole object.</param>
internal sealed record IgnoreRule(string Resource, string Name, string? Path)
{
    /// <exception cref="StatusException">400.</exception>
    public static IgnoreRule Parse(string? text)
    {
        var sides = (text ?? "").Split(':', 2);
        var target = sides[0].Split('/', 2);
        return sides.Contains("") || target.Contains("")
            ? throw ApiErrors.BadRequest($"cannot ignore \"{text}\": expected RESOURCE[/NAME][:PATH], such as widgets:status.attempts")
            : new(target[0], target.ElementAtOrDefault(1) ?? "*", sides.ElementAtOrDefault(1));
    }

    public bool Selects(string resource, string name) =>
        (Matches(Resource, resource) || Matches(Resource, resource.Split('.')[0])) && Matches(Name, name);

    public bool Covers(string path) => Path is null || Matches(Path, path) || Matches(Path + ".*", path) || Matches(Path + "[*", path);

    private static bool Matches(string pattern, string text) =>
        pattern == "*" || FileSystemName.MatchesSimpleExpression(pattern, text, ignoreCase: false);
}
