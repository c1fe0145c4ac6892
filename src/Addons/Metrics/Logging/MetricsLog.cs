using Microsoft.Extensions.Logging;

namespace MiniKube.Addons.Metrics.Logging;

internal static partial class MetricsLog
{
    [LoggerMessage(Level = LogLevel.Information, Message = "Serving {Api} on port {Port}")]
    public static partial void Serving(this ILogger log, string api, int port);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Failed to scrape node {Node}: {Problem}")]
    public static partial void ScrapeFailed(this ILogger log, string node, string problem);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Cannot read from the API server, will retry: {Problem}")]
    public static partial void ServerFailed(this ILogger log, string problem);
}
