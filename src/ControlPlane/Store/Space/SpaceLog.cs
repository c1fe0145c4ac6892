using Microsoft.Extensions.Logging;

namespace MiniKube.ControlPlane.Store.Space;

/// <summary>Log messages about space.</summary>
internal static partial class SpaceLog
{
    [LoggerMessage(300, LogLevel.Warning,
        "{Percent:0}% of the quota is used ({Used} of {Quota} bytes): compact, delete, or raise --quota-backend-bytes")]
    public static partial void Filling(ILogger log, double percent, long used, long quota);

    [LoggerMessage(301, LogLevel.Information, "{Percent:0}% of the quota is used ({Used} of {Quota} bytes)")]
    public static partial void Emptying(ILogger log, double percent, long used, long quota);

    [LoggerMessage(302, LogLevel.Error,
        "The disk is full: {Reason}. Writes are refused; the reserve of {Bytes} bytes is released for deletes, compaction and recovery")]
    public static partial void ReserveReleased(ILogger log, string reason, long bytes);

    [LoggerMessage(303, LogLevel.Information, "The disk has enough space again: {Free} bytes are free")]
    public static partial void DiskHasSpace(ILogger log, long free);

    [LoggerMessage(304, LogLevel.Information, "Reserved {Bytes} bytes of disk space for emergencies")]
    public static partial void ReserveHeld(ILogger log, long bytes);

    [LoggerMessage(305, LogLevel.Information, "There is enough space again: cleared this member's NOSPACE alarm")]
    public static partial void AlarmCleared(ILogger log);

    [LoggerMessage(306, LogLevel.Warning, "Could not change the NOSPACE alarm; trying again")]
    public static partial void AlarmFailed(ILogger log, Exception error);

    [LoggerMessage(307, LogLevel.Warning, "Could not free the space of old values and log segments; trying again")]
    public static partial void FreeingFailed(ILogger log, Exception error);

    [LoggerMessage(308, LogLevel.Warning, "The disk is full: {Reason}. Writes go on only while a majority of the members has room")]
    public static partial void DiskFull(ILogger log, string reason);
}
