using System.Net;
using Microsoft.Extensions.Logging;
using MiniKube.Addons.Gateway.Routing;

namespace MiniKube.Addons.Gateway.Serving;

internal static partial class GatewayLog
{
    [LoggerMessage(Level = LogLevel.Information, Message = "Serving {Protocol} on port {Port}")]
    public static partial void Listening(this ILogger log, string protocol, int port);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Endpoint {Endpoint} of Service {Service} cannot be reached: {Problem}")]
    public static partial void Unreachable(this ILogger log, string endpoint, string service, string problem);

    [LoggerMessage(Level = LogLevel.Warning, Message = "The auth-url of {Route} gives no verdict: {Problem}")]
    public static partial void LoginFailed(this ILogger log, RouteSource route, string problem);

    [LoggerMessage(Level = LogLevel.Information,
        Message = "{Client} {Method} {Scheme}://{Host}{Path} {Status} {Milliseconds}ms {Route} {Endpoint}")]
    public static partial void Request(this ILogger log, IPAddress client, string method, string scheme, string host, string path,
        int status, long milliseconds, RouteSource route, string endpoint);
}
