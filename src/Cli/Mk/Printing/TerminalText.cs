namespace MiniKube.Cli.Mk.Printing;

/// <summary>Makes the text of objects harmless: with control characters, whoever writes an object could command the reader's terminal.
/// </summary>
public static class TerminalText
{
    public static string Escape(string text) => !text.Any(IsUnsafe) ? text : string.Concat(text.Select(c => c switch
    {
        '\e' => "^[",
        '\r' => @"\r",
        _ => IsUnsafe(c) ? $@"\x{(int)c:x2}" : c.ToString(),
    }));

    /// <summary>The text that replaces what a terminal shows. Write it to <see cref="StandardOutput"/>, which does not escape it.</summary>
    public static string Screen(string text) => "\e[H\e[2J" + Escape(text);

    private static bool IsUnsafe(char c) => char.IsControl(c) && c is not ('\n' or '\t');
}
