using System.Globalization;
using Serilog.Events;
using Serilog.Formatting;

namespace MiniKube.Machinery.Hosting.Logging;

/// <summary>Lines as klog writes them. Line breaks inside a message are escaped, and so are control characters, with which a user
/// could inject terminal escape sequences. An exception follows on lines of its own.</summary>
internal sealed class KlogFormatter(int processId) : ITextFormatter
{
    public void Format(LogEvent logEvent, TextWriter output)
    {
        var time = logEvent.Timestamp.UtcDateTime.ToString("MMdd HH:mm:ss.ffffff", CultureInfo.InvariantCulture);
        output.Write(Letter(logEvent.Level));
        output.Write(time);
        output.Write(' ');
        output.Write(processId.ToString(CultureInfo.InvariantCulture).PadLeft(7));
        output.Write(' ');
        output.Write(ComponentLogging.Category(logEvent));
        output.Write("] ");
        output.Write(Escape(PlainMessage.Render(logEvent).ReplaceLineEndings("\\n")));
        output.Write('\n');
        if (logEvent.Exception is { } exception)
            output.Write($"    {Escape(PlainMessage.Shorten(exception.ToString()).ReplaceLineEndings("\n    "))}\n");
    }

    private static string Escape(string text) =>
        text.Any(IsUnsafe) ? string.Concat(text.Select(c => IsUnsafe(c) ? $@"\x{(int)c:x2}" : c.ToString())) : text;

    private static bool IsUnsafe(char c) => char.IsControl(c) && c is not ('\n' or '\t');

    private static char Letter(LogEventLevel level) => level switch
    {
        LogEventLevel.Fatal => 'F',
        LogEventLevel.Error => 'E',
        LogEventLevel.Warning => 'W',
        _ => 'I',
    };
}
