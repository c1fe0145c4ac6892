using System.Text;

namespace MiniKube.Cli.Mk.Printing;

/// <summary>Passes all text through <see cref="TerminalText"/>. The logs and sessions of containers are bytes, and do not pass through it.
/// </summary>
public sealed class EscapingWriter(TextWriter inner) : TextWriter
{
    public override Encoding Encoding => inner.Encoding;

    /// <summary>Protects the standard error, and the standard output of a terminal. Scripts get the exact text.</summary>
    public static void Install()
    {
        Console.SetError(new EscapingWriter(Console.Error));
        if (!Console.IsOutputRedirected) Console.SetOut(new EscapingWriter(Console.Out));
    }

    public override void Write(char value) => Write(value.ToString());

    public override void Write(char[] buffer, int index, int count) => Write(new string(buffer, index, count));

    public override void Write(string? value) => inner.Write(TerminalText.Escape(value ?? ""));

    public override void WriteLine(string? value) => Write(value + NewLine);

    public override void WriteLine(ReadOnlySpan<char> buffer) => WriteLine(buffer.ToString());

    public override void Flush() => inner.Flush();
}
