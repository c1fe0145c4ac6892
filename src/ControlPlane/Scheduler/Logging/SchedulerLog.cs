using Microsoft.Extensions.Logging;

namespace MiniKube.ControlPlane.Scheduler.Logging;

internal static partial class SchedulerLog
{
    [LoggerMessage(Level = LogLevel.Information, Message = "Bound pod {pod} to node {node} after {attempts} attempts")]
    public static partial void Bound(ILogger log, string pod, string node, int attempts);

    [LoggerMessage(Level = LogLevel.Information, Message = "Unable to schedule pod {pod}: {reason}")]
    public static partial void Unschedulable(ILogger log, string pod, string reason);

    [LoggerMessage(Level = LogLevel.Information, Message = "Waiting to schedule pod {pod} until node {node} has its volumes and devices")]
    public static partial void Waiting(ILogger log, string pod, string node);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Skipping extender {extender} for pod {pod}: {reason}")]
    public static partial void ExtenderSkipped(ILogger log, string extender, string pod, string reason);

    [LoggerMessage(Level = LogLevel.Error, Message = "Scheduling pod {pod} failed")]
    public static partial void CycleFailed(ILogger log, Exception error, string pod);

    [LoggerMessage(Level = LogLevel.Error, Message = "{kind} {name} is ignored because it is invalid: {reason}")]
    public static partial void Unreadable(ILogger log, string kind, string name, string reason);

    [LoggerMessage(Level = LogLevel.Information, Message = "Preempting pod {victim} on node {node} for pod {pod}")]
    public static partial void Preempting(ILogger log, string victim, string node, string pod);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Cannot tell yet whether claim {claim} was allocated: {reason}")]
    public static partial void AllocationInDoubt(ILogger log, string claim, string reason);

    [LoggerMessage(Level = LogLevel.Information, Message = "Started scheduling with profiles {profiles}")]
    public static partial void Leading(ILogger log, string profiles);

    [LoggerMessage(Level = LogLevel.Information, Message = "Stopped scheduling")]
    public static partial void Stopped(ILogger log);
}
