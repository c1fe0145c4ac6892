using System.Text.RegularExpressions;

namespace MiniKube.EndToEnd.Tests.Guide;

/// <summary>Compares the output that a page shows with what a command has printed. The page's lines must appear whole and in order, and
/// "…" stands for any text. Spacing is ignored, and so are the values that differ in every run.</summary>
internal static partial class ShownOutput
{
    public static string? FirstMissingLine(string shown, string printed)
    {
        var lines = new Queue<string>(printed.Split('\n').Select(Steady));
        foreach (var line in shown.Split('\n').Where(line => line.Trim() is not ("" or "…")))
        {
            var pattern = $"^{string.Join(".*", Steady(line).Split('…').Select(Regex.Escape))}$";
            while (lines.TryPeek(out var next) && !Regex.IsMatch(next, pattern)) lines.Dequeue();
            if (!lines.TryDequeue(out _)) return line;
        }

        return null;
    }

    private static string Steady(string line) =>
        Varying().Replace(string.Join(' ', line.Split(' ', StringSplitOptions.RemoveEmptyEntries)), "*");

    [GeneratedRegex("""
        \b([0-9.]+(ms|s|m|h))+\b           # a duration or an age
        | \b[0-9.]+(%|Mi\b)                # CPU and memory
        | \b[0-9a-f]{13}\b                 # the ID of a container, pod or image
        | -[0-9a-z]{8,10}-[0-9a-z]{5}\b    # the end of a pod's name
        | (?<=revision\ )[0-9]+
        | [0-9]+(?=\ running\b)            # a process ID
        """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Varying();
}
