using Microsoft.Extensions.Logging;

namespace MiniKube.Node.Agent.Reporting;

internal static partial class ReportingLog
{
    /// <summary>Anybody who reaches the port can cause these.</summary>
    [LoggerMessage(Level = LogLevel.Debug, Message = "A connection for reports has ended: {Reason}")]
    public static partial void ReportsEnded(this ILogger log, string reason);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Could not report on this machine")]
    public static partial void ReportFailed(this ILogger log, Exception error);
}
