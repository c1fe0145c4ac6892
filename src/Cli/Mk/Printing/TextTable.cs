using System.Text;

namespace MiniKube.Cli.Mk.Printing;

/// <summary>Columns aligned by spaces, three between them, no rules: the form that kubectl's users read and cut.</summary>
public static class TextTable
{
    /// <summary>Longer cells do not widen their column. Otherwise one object could make every row megabytes long.</summary>
    internal const int MaxWidth = 256;

    /// <param name="gap">Spaces between columns.</param>
    /// <param name="withHeader">False leaves it out, of the widths too.</param>
    public static string Format(IReadOnlyList<string> header, IEnumerable<IReadOnlyList<string>> rows, int gap = 3,
        bool withHeader = true) => Format(header, rows, gap, withHeader, minWidth: 0);

    /// <summary>The tables of <c>get</c>, whose columns are at least six characters apart.</summary>
    public static string LikeKubectl(IReadOnlyList<string> header, IEnumerable<IReadOnlyList<string>> rows, bool withHeader) =>
        Format(header, rows, gap: 3, withHeader, minWidth: 3);

    private static string Format(IReadOnlyList<string> header, IEnumerable<IReadOnlyList<string>> rows, int gap, bool withHeader,
        int minWidth)
    {
        var lines = (withHeader ? rows.Prepend(header) : rows).Select(l => l.Select(TerminalText.Line).ToList()).ToList();
        var widths = Enumerable.Range(0, header.Count).Select(c => lines.Select(l => l[c].Length).DefaultIfEmpty().Max()).ToArray();
        var text = new StringBuilder();
        foreach (var line in lines)
        {
            for (var c = 0; c < line.Count; c++)
            {
                if (c == line.Count - 1) text.Append(line[c]);
                else text.Append(line[c].PadRight(Math.Clamp(widths[c], minWidth, MaxWidth))).Append(' ', gap);
            }

            text.Append('\n');
        }

        return text.ToString();
    }
}
