using System.Text.RegularExpressions;

namespace MiniKube.Integration.Tests.CommandLines;

/// <summary>A command line without the program's name, as it is typed in a shell. Only single quotes are understood.</summary>
internal sealed partial record Line(string Text)
{
    public string[] Words => [.. Tokens(Text).Select(Unquote)];

    /// <summary>The first word that is a command of kubectl.</summary>
    public string Verb => Words.FirstOrDefault(word => Grammar.KubectlFlags.ContainsKey(word)) ?? "";

    public static Line Of(IEnumerable<string> words) => new(string.Join(' ', words.Select(w => Plain().IsMatch(w) ? w : $"'{w}'")));

    /// <summary>The words with their quotes.</summary>
    public static IEnumerable<string> Tokens(string text) => Token().Matches(text).Select(match => match.Value);

    public static string Unquote(string token) => token.Replace("'", "", StringComparison.Ordinal);

    /// <summary>Replaces the short timeout that waiting commands are generated with.</summary>
    public Line WithTimeout(int seconds) => new(ShortTimeout().Replace(Text, $"{seconds}s"));

    [GeneratedRegex(@"(?:'[^']*'|[^\s'])+")]
    private static partial Regex Token();

    [GeneratedRegex(@"^[\w./=,:@%+-]+$")]
    private static partial Regex Plain();

    [GeneratedRegex(@"(?<=--timeout[= ])1s\b")]
    private static partial Regex ShortTimeout();
}
