using System.Text;

namespace MiniKube.Testing.Reporting;

/// <summary>The layout of reports and error messages.</summary>
internal static class Report
{
    public const int MaxLines = 15;

    private const int MaxLineLength = 400;

    public static string Title(FindingKind kind) => kind switch
    {
        FindingKind.DifferentState => "The state differs from the run without faults",
        FindingKind.CheckFailed => "The check fails",
        FindingKind.ScenarioFailed => "The scenario fails",
        FindingKind.DisruptiveUpgrade => "The upgrade is not safe",
        FindingKind.Race => "One run differs from the others, although none has a fault",
        _ => "The cluster never comes to rest",
    };

    public static string Shorten(string line) => line.Length > MaxLineLength ? line[..MaxLineLength] : line;

    /// <summary>What is left of a line without its times, addresses and hashes.</summary>
    public static string WithoutNumbers(string line) => string.Concat(line.Where(c => char.IsLetter(c) && !char.IsAsciiHexDigit(c)));

    public static string Count(int count, string noun) => FormattableString.Invariant($"{count} {noun}{(count == 1 ? "" : "s")}");

    /// <summary>Appends a title and indented lines, or nothing if there are no lines.</summary>
    public static StringBuilder Section(this StringBuilder text, string title, IReadOnlyList<string> lines, int max = MaxLines)
    {
        if (lines.Count == 0) return text;
        text.Append(title).Append(":\n");
        foreach (var line in lines.Take(max)) text.Append("  ").Append(line).Append('\n');
        return lines.Count > max ? text.Append("  and ").Append(lines.Count - max).Append(" more\n") : text;
    }
}
