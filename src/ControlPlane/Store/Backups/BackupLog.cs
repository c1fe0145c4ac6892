using Microsoft.Extensions.Logging;

namespace MiniKube.ControlPlane.Store.Backups;

/// <summary>Log messages about backups.</summary>
internal static partial class BackupLog
{
    [LoggerMessage(200, LogLevel.Information, "Backup {File} taken: revision {Revision}, {Keys} keys, {Bytes} bytes")]
    public static partial void Taken(ILogger log, string file, long revision, int keys, long bytes);

    [LoggerMessage(201, LogLevel.Information, "Backup {File} is proven: it was restored into a temporary store and is complete")]
    public static partial void Proven(ILogger log, string file);

    [LoggerMessage(202, LogLevel.Error, "Backup {File} cannot be trusted: {Failure}")]
    public static partial void Disproven(ILogger log, string file, string failure);

    [LoggerMessage(203, LogLevel.Information, "Deleted backup {File}: there are enough newer ones")]
    public static partial void Removed(ILogger log, string file);

    [LoggerMessage(204, LogLevel.Error, "The backup failed; trying again")]
    public static partial void Failed(ILogger log, Exception error);

    [LoggerMessage(205, LogLevel.Warning, "Could not delete backup {File}: {Reason}")]
    public static partial void NotRemoved(ILogger log, string file, string reason);

    [LoggerMessage(206, LogLevel.Information, "Backup {File} uploaded to {Url}")]
    public static partial void Uploaded(ILogger log, string file, string url);

    [LoggerMessage(207, LogLevel.Error, "Copying backups to {Url} failed; trying again: {Reason}")]
    public static partial void UploadFailed(ILogger log, string url, string reason);

    [LoggerMessage(208, LogLevel.Error, "Backup {File} lacks its attachment: {Reason}")]
    public static partial void NotAttached(ILogger log, string file, string reason);
}
