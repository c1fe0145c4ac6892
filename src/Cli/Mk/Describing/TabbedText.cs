using System.Text;
using MiniKube.Cli.Mk.Printing;

namespace MiniKube.Cli.Mk.Describing;

/// <summary>
/// Lines in columns, as Go's tabwriter aligns them: cells end with a tab, and line up with those of neighbouring lines, two spaces apart.
/// </summary>
public sealed class TabbedText
{
    private const int Gap = 2;
    private const int MaxColumns = 32;

    /// <summary>Text after this many characters is not aligned. One wide cell among many lines would need gigabytes of spaces.</summary>
    private const int MaxAligned = 1 << 20;

    private readonly StringBuilder _done = new();
    private readonly List<string[]> _lines = [];

    /// <param name="level">How deep the text is indented, by two spaces each. As in kubectl, only its first line is.</param>
    public TabbedText Add(int level, string text)
    {
        foreach (var line in (new string(' ', level * 2) + TerminalText.Escape(text)).Split('\n')) _lines.Add(line.Split('\t', MaxColumns));
        return this;
    }

    /// <summary>Ends the columns: the lines that follow are aligned on their own.</summary>
    public void Flush()
    {
        Format(0, _lines.Count, []);
        _lines.Clear();
    }

    public override string ToString()
    {
        Flush();
        return _done.ToString();
    }

    /// <summary>The lines that have not been flushed, with their tabs.</summary>
    public string Unaligned() => string.Concat(_lines.Select(cells => string.Join('\t', cells) + "\n"));

    private static int Width(string cell) => cell.Length - cell.Count(char.IsLowSurrogate);

    private void Format(int from, int to, List<int> widths)
    {
        var column = widths.Count;
        for (var at = from; at < to; at++)
        {
            if (column >= _lines[at].Length - 1) continue;
            Write(from, at, widths);
            from = at;
            var width = 0;
            for (; at < to && column < _lines[at].Length - 1; at++) width = Math.Max(width, Width(_lines[at][column]) + Gap);
            widths.Add(width);
            Format(from, at, widths);
            widths.RemoveAt(column);
            from = at;
        }

        Write(from, to, widths);
    }

    private void Write(int from, int to, List<int> widths)
    {
        for (var at = from; at < to; at++)
        {
            for (var cell = 0; cell < _lines[at].Length; cell++)
            {
                _done.Append(_lines[at][cell]);
                if (cell < widths.Count && cell < _lines[at].Length - 1)
                    _done.Append(' ', _done.Length < MaxAligned ? widths[cell] - Width(_lines[at][cell]) : Gap);
            }

            _done.Append('\n');
        }
    }
}
