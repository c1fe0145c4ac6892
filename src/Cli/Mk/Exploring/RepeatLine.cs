using System.Text;
using System.Text.RegularExpressions;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Machinery.Cluster;

namespace MiniKube.Cli.Mk.Exploring;

/// <summary>The command line that repeats one fault of a search, for a shell.</summary>
/// <param name="Options">As they were given. A switch may have no value.</param>
/// <param name="Program">The words after <c>--</c>.</param>
internal sealed partial record RepeatLine(string Command, IReadOnlyList<(string Name, string? Value)> Options,
    IReadOnlyList<string> Program, string OutputFolder)
{
    private static readonly string[] OfWholeSearch = ["--only", "--skip", "--shard", "--resume", "--output-dir", "--accept", "--fail-on"];

    /// <summary>Whether a value of <c>--env</c> may be shown.</summary>
    public static bool IsPublic(string value) => value is "" or "true" or "false" or "default" or [>= '0' and <= '9'];

    /// <param name="hide">Hides secret values in command lines, and in the arguments of the program.</param>
    public string For(string fault, Func<string, string> hide) => string.Join(' ',
    [
        Command, "explore",
        .. Options.Where(option => !OfWholeSearch.Contains(option.Name))
            .Select(option => option is ("--scenario" or "--scenario-command" or "--check" or "--answer" or "--from-program", { } line)
                ? Format((option.Name, WithoutSecrets(line, hide)))
                : Format(option)),
        "--only", Quote(fault), "--output-dir", Quote(OutputFolder),
        "--", .. Program.Select((word, index) => Quote(index == 0 ? word : WithoutSecrets(word, hide))),
    ]);

    /// <summary>A shell would take the usual mark for redirections.</summary>
    private static string WithoutSecrets(string word, Func<string, string> hide) =>
        Path.Exists(word) || hide(word) == word ? word : hide(word).Replace("<secret>", "HIDDEN_SECRET", StringComparison.Ordinal);

    private static string Format((string Name, string? Value) option) => option switch
    {
        (var name, null) => name,
        ("--env", var pair) when pair.Split('=', 2) is [var name, var value] && !IsPublic(value) =>
            $"--env {Quote(name)}=\"${{{NotOfVariable().Replace(name, "_")}?}}\"",
        (['-', '-', ..] name, var value) when bool.TryParse(value, out _) => $"{name}={value}",
        var (name, value) => $"{name} {Quote(value)}",
    };

    /// <summary>Control characters cannot be copied from a terminal or a page, so they are written as escapes.</summary>
    private static string Quote(string word) => TerminalText.Line(word) == word && !word.Contains('\t') ? Installation.Quote(word)
        : $"$'{string.Concat(Encoding.UTF8.GetBytes(word).Select(Escape))}'";

    private static string Escape(byte code) =>
        (char)code is >= ' ' and <= '~' and not ('\'' or '\\') ? $"{(char)code}" : $"\\{Convert.ToString(code, 8).PadLeft(3, '0')}";

    [GeneratedRegex("^[0-9]|[^A-Za-z0-9_]")]
    private static partial Regex NotOfVariable();
}
