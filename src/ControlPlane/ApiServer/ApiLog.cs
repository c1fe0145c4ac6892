using Microsoft.Extensions.Logging;

namespace MiniKube.ControlPlane.ApiServer;

/// <summary>Log messages of the API server.</summary>
internal static partial class ApiLog
{
    [LoggerMessage(101, LogLevel.Debug, "{Method} {Path} {Code} {Milliseconds:F1}ms user={User} agent={Agent}")]
    public static partial void Request(ILogger log, string method, string path, int code, double milliseconds, string user, string agent);

    [LoggerMessage(102, LogLevel.Error, "{Method} {Path} failed")]
    public static partial void Failed(ILogger log, Exception error, string method, string path);

    [LoggerMessage(103, LogLevel.Information, "refused a request with an invalid credential: {Reason}")]
    public static partial void Unauthenticated(ILogger log, string reason);

    [LoggerMessage(104, LogLevel.Information, "serving on https://{Address}:{Port}")]
    public static partial void Serving(ILogger log, string address, int port);

    [LoggerMessage(105, LogLevel.Information, "shutting down: accepting no new requests, ending {Watches} watches")]
    public static partial void Draining(ILogger log, int watches);

    [LoggerMessage(106, LogLevel.Warning, "{Hook} failed and will be retried: {Reason}")]
    public static partial void HookFailed(ILogger log, string hook, string reason);

    [LoggerMessage(107, LogLevel.Information, "{Hook} finished")]
    public static partial void HookDone(ILogger log, string hook);

    [LoggerMessage(108, LogLevel.Information, "proxying to {Target} ended: {Reason}")]
    public static partial void ProxyEnded(ILogger log, string target, string reason);

    [LoggerMessage(109, LogLevel.Information, "connection {Connection} was lost: {Reason}")]
    public static partial void ConnectionBroke(ILogger log, string connection, string reason);

    [LoggerMessage(110, LogLevel.Error, "not serving the custom resource {Definition}: {Reason}")]
    public static partial void NotServed(ILogger log, string definition, string reason);

    [LoggerMessage(111, LogLevel.Error, "handling the custom resource definitions failed and will be retried")]
    public static partial void DefinitionsFailed(ILogger log, Exception error);

    [LoggerMessage(112, LogLevel.Warning, "the status of a flow schema was not written: {Reason}")]
    public static partial void FlowStatusFailed(ILogger log, string reason);

    [LoggerMessage(113, LogLevel.Error, "handling the APIServices failed and will be retried")]
    public static partial void AggregationFailed(ILogger log, Exception error);

    [LoggerMessage(114, LogLevel.Information, "refused {Count} more requests with invalid credentials")]
    public static partial void UnauthenticatedOmitted(ILogger log, long count);

    [LoggerMessage(115, LogLevel.Information, "APIService {Name}: {Reason}: {Message}")]
    public static partial void AvailabilityChanged(ILogger log, string name, string reason, string message);

    [LoggerMessage(116, LogLevel.Warning, "APIService {Name} is left out of /openapi/v2: {Problem}")]
    public static partial void OpenApiLeftOut(ILogger log, string name, string problem);

    [LoggerMessage(117, LogLevel.Warning, "restored the missing claim on {Claim} for Service {Service}")]
    public static partial void ClaimRestored(ILogger log, string claim, string service);

    [LoggerMessage(118, LogLevel.Error, "Services {First} and {Second} both use {Claim}; please recreate one of them")]
    public static partial void ClaimShared(ILogger log, string claim, string first, string second);

    [LoggerMessage(119, LogLevel.Warning,
        "This server is not an endpoint of the kubernetes service, because pods cannot reach {Address}; set --advertise-address")]
    public static partial void NotAnEndpoint(ILogger log, string address);

    [LoggerMessage(120, LogLevel.Warning, "--runtime-config: api/all enables the stable APIs; this server has no alpha or beta versions")]
    public static partial void OnlyStableApis(ILogger log);

    [LoggerMessage(121, LogLevel.Warning, "{Warning}")]
    public static partial void FlagWarning(ILogger log, string warning);
}
