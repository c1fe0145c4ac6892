using Microsoft.Extensions.Logging;

namespace MiniKube.Machinery.Controllers;

internal static partial class ControllersLog
{
    [LoggerMessage(Level = LogLevel.Information, Message = "Started {Count} controllers: {Names}")]
    public static partial void Started(ILogger log, int count, string names);

    [LoggerMessage(Level = LogLevel.Debug, Message = "Nothing more is created for {Key} because its namespace is being terminated")]
    public static partial void NamespaceTerminating(ILogger log, string key);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Still waiting for the cache of {Resource}, which cannot be listed: {Reason}")]
    public static partial void RevisionUnknown(ILogger log, string resource, string reason);
}
