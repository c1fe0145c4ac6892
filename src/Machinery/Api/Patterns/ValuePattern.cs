namespace MiniKube.Machinery.Api.Patterns;

/// <summary>A regular expression in the syntax of Go, which is that of schemas and of CEL. Thread-safe.
/// <para>Users write patterns and the texts for them. The engines of .NET are not used, because a search cannot be stopped after a number
/// of steps, and the one that does not backtrack takes seconds to prepare some patterns and keeps what each text has added to it.</para>
/// </summary>
public sealed class ValuePattern
{
    /// <summary>The highest <see cref="Size"/>: enough for about 1,000 usual patterns.</summary>
    internal const long MostSize = 250_000;

    /// <summary>What even the empty pattern takes.</summary>
    private const int LeastSize = 20;

    private readonly string _text;
    private PatternProgram? _program;

    public ValuePattern(string text)
    {
        (_text, Size) = (text, LeastSize + text.Length);
        try
        {
            if (Size <= MostSize) Size += PatternParser.Parse(text).Size;
            if (Size > MostSize) (Complaint, IsUnsupported) = ("error parsing regexp: expression too large", true);
        }
        catch (Exception e) when (e is FormatException or NotSupportedException)
        {
            (Complaint, IsUnsupported) = ($"error parsing regexp: {e.Message}", e is NotSupportedException);
        }
    }

    /// <summary>Why the pattern cannot be used; null if it can.</summary>
    public string? Complaint { get; }

    /// <summary>Whether the <see cref="Complaint"/> is about a limit that Go may not have.</summary>
    internal bool IsUnsupported { get; }

    /// <summary>Its characters, plus its instructions with the repetitions written out. Each takes up to 1 µs and 50 bytes.</summary>
    internal long Size { get; }

    /// <summary>Whether the time for its <see cref="Size"/> has been spent.</summary>
    internal bool IsPrepared => _program is not null;

    private PatternProgram Program => _program ??=
        Complaint is null ? new PatternProgram(PatternParser.Parse(_text)) : throw new InvalidOperationException(Complaint);

    /// <summary>Whether the pattern matches anywhere in the text.</summary>
    /// <param name="steps">Those that are left, of about 10 ns each. If they become negative, the search was given up.</param>
    /// <exception cref="InvalidOperationException">There is a <see cref="Complaint"/>.</exception>
    public bool Matches(string text, ref long steps) => PatternSearch.Run(Program, text, 0, stopAtFirstMatch: true, ref steps) is not null;

    /// <summary>The first match that starts at <paramref name="from"/> or later; null if there is none.</summary>
    /// <inheritdoc cref="Matches"/>
    public Range? Find(string text, int from, ref long steps) => PatternSearch.Run(Program, text, from, stopAtFirstMatch: false, ref steps);

    public override string ToString() => _text;
}
