using Microsoft.Extensions.Logging;

namespace MiniKube.Addons.Console.Logging;

internal static partial class ConsoleLog
{
    [LoggerMessage(Level = LogLevel.Information, Message = "Running `{Command}` for {Client}")]
    public static partial void Running(this ILogger log, string command, string client);

    [LoggerMessage(Level = LogLevel.Warning, Message = "`mk watch` has ended, will start it again: {Problem}")]
    public static partial void WatchEnded(this ILogger log, string problem);

    [LoggerMessage(Level = LogLevel.Warning, Message = "`mk drill list` has failed: {Problem}")]
    public static partial void DrillsNotListed(this ILogger log, string problem);

    /// <summary>Any web page can cause these, as many as it likes.</summary>
    [LoggerMessage(Level = LogLevel.Debug, Message = "Refused a request: {Reason}")]
    public static partial void Refused(this ILogger log, string reason);
}
