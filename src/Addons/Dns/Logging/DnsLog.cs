using System.Net;
using Microsoft.Extensions.Logging;
using MiniKube.Addons.Dns.Wire;

namespace MiniKube.Addons.Dns.Logging;

internal static partial class DnsLog
{
    [LoggerMessage(Level = LogLevel.Information, Message = "Serving {Domain} on {Address}, forwarding other names to {Servers}")]
    public static partial void Serving(this ILogger log, string domain, string address, string servers);

    [LoggerMessage(Level = LogLevel.Information, Message = "Services and endpoints are synced: {Services} Services")]
    public static partial void Synced(this ILogger log, int services);

    [LoggerMessage(Level = LogLevel.Error,
        Message = "Loop detected: {Server} forwards queries back to the DNS of this cluster. Nothing is forwarded to it any more")]
    public static partial void LoopDetected(this ILogger log, string server);

    [LoggerMessage(Level = LogLevel.Information, Message = "The name servers have changed: forwarding other names to {Servers}")]
    public static partial void NameServersChanged(this ILogger log, string servers);

    [LoggerMessage(Level = LogLevel.Warning, Message = "No upstream answers, so forwarded queries get SERVFAIL. Asked: {Servers}")]
    public static partial void NoServerAnswers(this ILogger log, string servers);

    [LoggerMessage(Level = LogLevel.Error, Message = "Query failed")]
    public static partial void QueryFailed(this ILogger log, Exception error);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Skipping {Kind} {Key}: memory is full and its namespace uses the most. "
        + "Remove Services or endpoints, or raise the memory limit{Limit}")]
    public static partial void Skipping(this ILogger log, string kind, string key, string limit);

    [LoggerMessage(Level = LogLevel.Warning,
        Message = "Skipping some endpoints of Service {Key}: it has too many. Remove endpoints, or raise the memory limit{Limit}")]
    public static partial void TooManyEndpoints(this ILogger log, string key, string limit);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Cannot list the skipped {Kind}s in namespace {Namespace}: {Problem}")]
    public static partial void RefillFailed(this ILogger log, string kind, string @namespace, string problem);

    [LoggerMessage(Level = LogLevel.Error, Message = "Cannot update the records of Service {Key}")]
    public static partial void UpdateFailed(this ILogger log, Exception error, string key);

    [LoggerMessage(Level = LogLevel.Information, Message = "Loaded the ConfigMap {Name}")]
    public static partial void SettingsLoaded(this ILogger log, string name);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Custom settings: {Problem}")]
    public static partial void SettingRefused(this ILogger log, string problem);

    [LoggerMessage(Level = LogLevel.Information, Message = "{Client} asked for {Type} {Name}: {Code}")]
    public static partial void Answered(this ILogger log, IPAddress client, RecordType type, string name, ResponseCode code);

    [LoggerMessage(Level = LogLevel.Debug, Message = "No answer from {Server}: {Problem}")]
    public static partial void NoAnswer(this ILogger log, string server, string problem);
}
