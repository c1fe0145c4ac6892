namespace MiniKube.Machinery.Formats.Yaml;

/// <summary>A position in YAML text. Beyond the end of the text, every character is NUL.</summary>
internal sealed class YamlCursor(string text)
{
    private int _lineStart;

    public int Offset { get; private set; }

    /// <summary>Counted from 0.</summary>
    public int Line { get; private set; }

    public int Column => Offset - _lineStart;

    public char Current => this[0];

    public bool AtEnd => Offset >= text.Length;

    public bool AtBlank => Current is ' ' or '\t';

    public bool AtBreak => IsBreak(Current);

    public bool AtDocumentMarker =>
        Column == 0 && Current is '-' or '.' && this[1] == Current && this[2] == Current && IsSeparator(3);

    public char this[int ahead] => Offset + ahead < text.Length ? text[Offset + ahead] : '\0';

    public static bool IsBreak(char c) => c is '\n' or '\r' or '\u0085' or '\u2028' or '\u2029';

    /// <summary>Whether there is a blank, a line break or the end of the text.</summary>
    public bool IsSeparator(int ahead) => this[ahead] is ' ' or '\t' or '\0' || IsBreak(this[ahead]);

    /// <summary>Moves within the line.</summary>
    public void Skip(int count = 1) => Offset += count;

    public void SkipByteOrderMark()
    {
        if (Column == 0 && Current == '\uFEFF') _lineStart = ++Offset;
    }

    public ReadOnlySpan<char> Since(int offset) => text.AsSpan(offset, Offset - offset);

    public ReadOnlySpan<char> Take(Func<char, bool> matches)
    {
        var start = Offset;
        while (!AtEnd && matches(Current)) Offset++;
        return Since(start);
    }

    public ReadOnlySpan<char> TakeRestOfLine() => Take(c => !IsBreak(c));

    /// <summary>Moves over a line break, and returns what it stands for in a scalar.</summary>
    public char TakeBreak()
    {
        var taken = Current;
        Offset += taken == '\r' && this[1] == '\n' ? 2 : 1;
        (Line, _lineStart) = (Line + 1, Offset);
        return taken is '\u2028' or '\u2029' ? taken : '\n';
    }

    /// <summary>Counts a last line without a line break as complete.</summary>
    public void EndLine()
    {
        if (Column > 0) (Line, _lineStart) = (Line + 1, Offset);
    }

    /// <summary>As in Kubernetes, an error in the first line has no line number.</summary>
    public DecodeException Fault(string what) => YamlDocuments.Fault(what, Line == 0 ? null : Line + 1);
}
