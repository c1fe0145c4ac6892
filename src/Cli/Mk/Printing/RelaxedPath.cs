using System.Text.RegularExpressions;
using MiniKube.Machinery.Api.Selectors;

namespace MiniKube.Cli.Mk.Printing;

/// <summary>One JSONPath, whose braces and first dot can be left out: in custom columns, <c>--sort-by</c> and <c>wait</c>.</summary>
internal static partial class RelaxedPath
{
    /// <exception cref="CommandException">The path is malformed.</exception>
    public static JsonPathExpression Parse(string text)
    {
        try
        {
            return JsonPathExpression.Parse(Bare(text));
        }
        catch (FormatException e)
        {
            throw new CommandException(e.Message);
        }
    }

    /// <summary>The path with its first dot, and without braces.</summary>
    /// <exception cref="CommandException">The braces do not fit.</exception>
    public static string Bare(string text) => Forms().Match(text) is { Success: true } match
        ? match.Groups["path"].Value is ['$' or '@', ..] rooted ? rooted : "." + match.Groups["path"].Value
        : throw new CommandException(
            "unexpected path string, expected a 'name1.name2' or '.name1.name2' or '{name1.name2}' or '{.name1.name2}'");

    [GeneratedRegex(@"^(\{\.?(?<path>[^{}]+)\}|\.?(?<path>[^{}]+))\z")]
    private static partial Regex Forms();
}
