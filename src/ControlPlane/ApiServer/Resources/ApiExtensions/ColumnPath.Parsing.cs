using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace MiniKube.ControlPlane.ApiServer.Resources.ApiExtensions;

/// <summary>The syntax of a path.</summary>
internal sealed partial class ColumnPath
{
    /// <returns>Null if the path is malformed.</returns>
    public static ColumnPath? TryParse(string path)
    {
        try
        {
            return Parse(path);
        }
        catch (Exception e) when (e is FormatException or OverflowException or RegexParseException)
        {
            return null;
        }
    }

    /// <summary>Kubernetes puts the path in braces, so a closing brace ends it.</summary>
    private static ColumnPath Parse(string path)
    {
        List<Step> steps = [];
        for (int at = 0; at < path.Length && path[at] != '}';)
        {
            Match token = Token().Match(path, at);
            if (!token.Success) throw new FormatException();
            at += token.Length;
            if (token.Groups["descent"].Success) steps.Add(Descendants);
            steps.AddRange(StepsOf(token.Groups));
        }
        return new ColumnPath(steps);
    }

    private static List<Step> StepsOf(GroupCollection token)
    {
        if (token["name"] is { Success: true, Value: var name })
            return [name == "*" ? Children : Member(name.Replace("\\", "", StringComparison.Ordinal))];
        if (token["filter"] is { Success: true, Value: var filter })
        {
            return Comparison().Match(filter) is { Success: true, Groups: var parts }
                ? [Filter(Parse(parts[1].Value), parts[2].Value, Parse(parts[3].Value))]
                : [Filter(Parse(filter), "", null)];
        }
        if (token["index"] is { Success: true, Value: var index }) return StepsOfIndex(index);
        if (token["text"] is { Success: true, Value: var text }) return [Literal(Regex.Unescape(text))];
        if (token["number"] is { Success: true, Value: var number })
        {
            return [Literal(long.TryParse(number, CultureInfo.InvariantCulture, out long whole) ? (JsonNode)whole
                : double.Parse(number, CultureInfo.InvariantCulture) is var real && double.IsFinite(real) ? real
                : throw new OverflowException())];
        }
        return token["word"].Value switch
        {
            "" => [],
            "true" => [Literal(true)],
            "false" => [Literal(false)],
            _ => [(_, _, _) => false],
        };
    }

    /// <summary>An empty index is the first item, and a name in quotes is a path: its dots separate members.</summary>
    private static List<Step> StepsOfIndex(string index)
    {
        if (index.Contains(','))
            return [Union([.. index.Split(',').Select(part => new ColumnPath(StepsOfIndex(part.Trim(' '))))])];
        if (index is ['\'', .. var name, '\''] && !name.Contains('\''))
            return Parse("." + name)._steps;
        long?[] bounds = [.. (index == "*" ? ":" : index).Split(':').Select(Bound)];
        if (bounds.Length > 3 || index.Contains('+')) throw new FormatException();
        long start = bounds[0] ?? 0;
        return [Slice(start, bounds.Length > 1 ? bounds[1] : start == -1 ? null : start + 1, bounds.ElementAtOrDefault(2) ?? 1)];

        static long? Bound(string text) =>
            text.Length == 0 ? null : long.Parse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture);
    }

    [GeneratedRegex("""
        \G (?> [ @$]
          | (?<descent> \.\.) (?! \.\.) ((?= \w) (?<name> (\\. | [^ \t\r\n.,\[\]$@{}])+))?
          | \. (?! \.) (?<name> (\\. | [^ \t\r\n.,\[\]$@{}])*)
          | \[\?\( (?<filter> (?> [^)"'\n]*) (?> "(\\. | [^"\\\n])*" | '(\\. | [^'\\\n])*')? (?> [^)\n]*)) \)\]
          | \[ (?! \?\() (?<index> (?> [^\]\n]*)) \]
          | " (?<text> (\\. | [^"\\\n])*) " | ' (?<text> (\\. | [^'\\\n])*) '
          | (?<number> [-+0-9] [0-9.]*)
          | (?<word> \w [^ \t\r\n.,\[\]$@{}]*))
        """, RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex Token();

    [GeneratedRegex(@"^([^!<>=]+)([!<>=]+)(.+)\z")]
    private static partial Regex Comparison();
}
