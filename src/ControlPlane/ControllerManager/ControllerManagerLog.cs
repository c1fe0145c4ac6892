using Microsoft.Extensions.Logging;

namespace MiniKube.ControlPlane.ControllerManager;

internal static partial class ControllerManagerLog
{
    [LoggerMessage(Level = LogLevel.Warning, Message = "Discovery failed: {Problem}")]
    public static partial void DiscoveryFailed(this ILogger log, string problem);

    [LoggerMessage(Level = LogLevel.Warning,
        Message = "Garbage collector: not all resource monitors could be synced, proceeding anyways without {Missing}")]
    public static partial void NotSynced(this ILogger log, string missing);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Garbage collector: cannot search {Resource} for dependents to orphan: {Reason}")]
    public static partial void DependentsNotListed(this ILogger log, string resource, string reason);

    [LoggerMessage(Level = LogLevel.Warning,
        Message = "Not watching {Resource} for {Pause}, because its aggregated API server sends too much: {Reason}")]
    public static partial void MonitorPaused(this ILogger log, string resource, TimeSpan pause, string reason);

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Resource} {Key} is counted, but will not be garbage-collected: {Reason}")]
    public static partial void ObjectReduced(this ILogger log, string resource, string key, string reason);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Garbage collector: {Problem}")]
    public static partial void TooManyResources(this ILogger log, string problem);

    [LoggerMessage(Level = LogLevel.Information,
        Message = "Deleting {Resource} {Name}, whose owners are gone, with propagation {Propagation}")]
    public static partial void Collecting(this ILogger log, string resource, string name, string propagation);

    [LoggerMessage(Level = LogLevel.Error, Message = "Failed to calculate the status of the PodDisruptionBudget {Key}")]
    public static partial void BudgetFailed(this ILogger log, Exception error, string key);
}
