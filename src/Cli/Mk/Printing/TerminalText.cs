using System.Globalization;

namespace MiniKube.Cli.Mk.Printing;

/// <summary>Makes the text of objects harmless: with control characters, whoever writes an object could command the reader's terminal.
/// </summary>
public static class TerminalText
{
    public static string Escape(string text) => !text.Any(IsUnsafe) ? text : string.Concat(text.Select(c => c switch
    {
        '\e' => "^[",
        '\r' => @"\r",
        _ when IsBidirectional(c) => $@"\u{(int)c:x4}",
        _ => IsUnsafe(c) ? $@"\x{(int)c:x2}" : c.ToString(),
    }));

    /// <summary>For text that must stay on one line, where a line break could forge a row or an entry.</summary>
    public static string Line(string text) => Escape(text).Replace("\n", @"\n", StringComparison.Ordinal);

    /// <summary>Formats text to replace the terminal's content. If the output is redirected, adds a timestamp and an empty line instead.
    /// Write the result to <see cref="StandardOutput"/>, which does not escape it.</summary>
    public static string Screen(string text, DateTimeOffset time) => Console.IsOutputRedirected
        ? string.Create(CultureInfo.InvariantCulture, $"--- {time.ToLocalTime():yyyy-MM-dd HH:mm:ss}\n{Escape(text)}\n")
        : "\e[H\e[2J" + Crop(Escape(text), Console.WindowWidth, Console.WindowHeight);

    /// <summary>Truncates the text to the size of the window, so that its first lines stay visible.</summary>
    public static string Crop(string text, int width, int height)
    {
        if (width < 2 || height < 3) return text; // the terminal does not know its size
        var lines = text.TrimEnd('\n').Split('\n');
        if (lines.Length >= height) lines = [.. lines[..(height - 2)], $"({lines.Length - height + 2} more lines in a taller window)"];
        return string.Concat(lines.Select(line => (line.Length > width ? line[..(width - 1)] + "…" : line) + "\n"));
    }

    private static bool IsUnsafe(char c) => (char.IsControl(c) && c is not ('\n' or '\t')) || IsBidirectional(c);

    /// <summary>Unicode's Bidi_Control: these change the order in which the rest of a line is shown.</summary>
    private static bool IsBidirectional(char c) =>
        c is '\u061c' or '\u200e' or '\u200f' or (>= '\u202a' and <= '\u202e') or (>= '\u2066' and <= '\u2069');
}
