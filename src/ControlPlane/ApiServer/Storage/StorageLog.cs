using Microsoft.Extensions.Logging;

namespace MiniKube.ControlPlane.ApiServer.Storage;

/// <summary>Log messages of the storage layer.</summary>
internal static partial class StorageLog
{
    [LoggerMessage(1, LogLevel.Debug, "loaded the cache of {Resource}: {Count} objects at revision {Revision}")]
    public static partial void CacheFilled(ILogger log, string resource, int count, long revision);

    [LoggerMessage(2, LogLevel.Error, "ignoring stored object {Key}, which cannot be decoded: {Reason}")]
    public static partial void Undecodable(ILogger log, string key, string reason);

    [LoggerMessage(3, LogLevel.Information, "ended a watch on {Resource} because the client is too slow")]
    public static partial void SlowWatcher(ILogger log, string resource);

    [LoggerMessage(4, LogLevel.Information, "watching the store at {Endpoint} from revision {Revision}")]
    public static partial void FeedStarted(ILogger log, string endpoint, long revision);

    [LoggerMessage(5, LogLevel.Warning, "the watch on the store at {Endpoint} ended: {Reason}")]
    public static partial void FeedEnded(ILogger log, string endpoint, string reason);

    [LoggerMessage(6, LogLevel.Warning,
        "the store has compacted the changes after revision {Seen} up to {Compacted}: reloading the caches")]
    public static partial void FeedGap(ILogger log, long seen, long compacted);

    [LoggerMessage(7, LogLevel.Debug, "compacted the store at revision {Revision}")]
    public static partial void Compacted(ILogger log, long revision);

    [LoggerMessage(8, LogLevel.Warning, "compaction failed and will be retried: {Reason}")]
    public static partial void CompactionFailed(ILogger log, string reason);

    [LoggerMessage(9, LogLevel.Error, "stored object {Key} cannot be decrypted, so reads that could include it fail: {Reason}")]
    public static partial void Undecryptable(ILogger log, string key, string reason);

    [LoggerMessage(10, LogLevel.Warning, "cannot read the changes from before the start, so clients have to list again: {Reason}")]
    public static partial void BackfillFailed(ILogger log, string reason);

    [LoggerMessage(11, LogLevel.Error, "{Resource} {Name} cannot be pruned and defaulted, and is served as it is stored: {Reason}")]
    public static partial void ServedAsStored(ILogger log, string resource, string name, string reason);

    [LoggerMessage(12, LogLevel.Information, "the voting members of the store are {Endpoints}")]
    public static partial void MembersDiscovered(ILogger log, string[] endpoints);
}
