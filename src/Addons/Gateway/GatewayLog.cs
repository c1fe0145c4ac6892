using Microsoft.Extensions.Logging;

namespace MiniKube.Addons.Gateway;

internal static partial class GatewayLog
{
    [LoggerMessage(Level = LogLevel.Information, Message = "Serving {Protocol} on port {Port}")]
    public static partial void Listening(this ILogger log, string protocol, int port);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Endpoint {Endpoint} of Service {Service} cannot be reached: {Problem}")]
    public static partial void Unreachable(this ILogger log, string endpoint, string service, string problem);
}
