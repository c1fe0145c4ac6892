using Microsoft.Extensions.Logging;

namespace MiniKube.ControlPlane.Store;

/// <summary>Log messages of the store, apart from those of consensus.</summary>
internal static partial class StoreLog
{
    [LoggerMessage(100, LogLevel.Information, "Serving clients on {Urls}; metrics and health on {MetricsUrls}")]
    public static partial void Serving(ILogger log, string urls, string metricsUrls);

    [LoggerMessage(101, LogLevel.Information, "Lease {Id} expired and was revoked")]
    public static partial void LeaseExpired(ILogger log, long id);

    [LoggerMessage(110, LogLevel.Warning, "Sign-in of {User} from {Peer} was refused")]
    public static partial void SignInRefused(ILogger log, string user, string peer);

    [LoggerMessage(111, LogLevel.Information, "Users and roles were changed by {Request}")]
    public static partial void AuthChanged(ILogger log, string request);

    [LoggerMessage(102, LogLevel.Warning, "Could not revoke {Count} expired leases; trying again")]
    public static partial void LeaseExpiryFailed(ILogger log, Exception error, int count);

    [LoggerMessage(103, LogLevel.Warning,
        "The database size is {Size} bytes, which exceeds the quota of {Quota}: raising the NOSPACE alarm. Writes are refused until you compact and run 'alarm disarm'")]
    public static partial void NoSpace(ILogger log, long size, long quota);

    [LoggerMessage(104, LogLevel.Information, "Compacted at revision {Revision}")]
    public static partial void Compacted(ILogger log, long revision);

    [LoggerMessage(105, LogLevel.Warning, "Automatic compaction at revision {Revision} failed; trying again at the next interval")]
    public static partial void CompactionFailed(ILogger log, Exception error, long revision);

    [LoggerMessage(107, LogLevel.Warning,
        "--force-new-cluster: continuing as the only one of {Voters} members, at index {Index}, revision {Revision}; later writes acknowledged by the others are lost")]
    public static partial void ForcingNewCluster(ILogger log, ulong index, long revision, int voters);

    [LoggerMessage(108, LogLevel.Warning,
        "This member is now the only member of the new cluster {Cluster}, at revision {Revision}; its previous data is in {SetAside}")]
    public static partial void ForcedNewCluster(ILogger log, string cluster, long revision, string setAside);

    [LoggerMessage(109, LogLevel.Information, "Ignoring --initial-cluster: the members are read from {Folder}")]
    public static partial void InitialClusterIgnored(ILogger log, string folder);

    [LoggerMessage(106, LogLevel.Warning, "{Member} is {State}")]
    public static partial void Leadership(ILogger log, string member, string state);

    [LoggerMessage(112, LogLevel.Warning, "The scheme of {Url} is HTTP, so client certificates are not checked there")]
    public static partial void UnprotectedUrl(ILogger log, string url);

    [LoggerMessage(113, LogLevel.Warning, "--unsafe-no-fsync is set: a crash of the machine can lose or damage the data in {Folder}")]
    public static partial void NoFsync(ILogger log, string folder);
}
