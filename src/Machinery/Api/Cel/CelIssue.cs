using System.Globalization;
using System.Text;

namespace MiniKube.Machinery.Api.Cel;

/// <summary>An error in an expression, found before it is evaluated.</summary>
/// <param name="Line">Counted from 1.</param>
/// <param name="Column">In code points, counted from 0.</param>
public sealed record CelIssue(string Message, int Line, int Column, string SourceLine)
{
    private const int LongestSourceLine = 16384;

    /// <summary>Finds line and column of a position in the text. Positions before the text, which have no place in it, are -1.</summary>
    internal static CelIssue At(string text, int offset, string message)
    {
        if (offset < 0) return new(message, -1, -1, "");
        offset = Math.Min(offset, text.Length);
        var start = offset == 0 ? 0 : text.LastIndexOf('\n', offset - 1) + 1;
        var end = text.IndexOf('\n', offset);
        var line = text.AsSpan(0, start).Count('\n') + 1;
        return new(message, line, CodePoints(text.AsSpan(start, offset - start)), text[start..(end < 0 ? text.Length : end)]);
    }

    /// <summary>The form in which errors of the language are known everywhere, with the line of the source and a mark below it.</summary>
    public override string ToString()
    {
        if (Line == 1 && SourceLine.Length == 0) return $"ERROR: <input>:1:0: {Message}";
        var text = new StringBuilder(string.Create(CultureInfo.InvariantCulture, $"ERROR: <input>:{Line}:{Column + 1}: {Message}"));
        if (Line < 0 || SourceLine.Length > LongestSourceLine) return text.ToString();
        text.Append("\n | ").Append(SourceLine.Replace('\t', ' ')).Append("\n | ");
        var left = Column;
        var wide = false;
        foreach (var rune in SourceLine.EnumerateRunes())
        {
            wide = !rune.IsAscii;
            if (left-- == 0) break;
            text.Append(wide ? '\uff0e' : '.');
            wide = false;
        }

        return text.Append(wide ? '\uff3e' : '^').ToString();
    }

    private static int CodePoints(ReadOnlySpan<char> text)
    {
        var count = 0;
        foreach (var _ in text.EnumerateRunes()) count++;
        return count;
    }
}
