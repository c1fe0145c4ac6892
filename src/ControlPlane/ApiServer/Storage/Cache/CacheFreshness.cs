using Grpc.Core;
using MiniKube.ControlPlane.ApiServer.Storage.Etcd;

namespace MiniKube.ControlPlane.ApiServer.Storage.Cache;

/// <summary>
/// Distinguishes two failures for the health endpoints: the store does not answer (then all servers continue to serve from their caches),
/// or it answers but this server's watch on it has failed (then clients should use another server). Normally it relies on what the
/// server observes anyway; the store is asked only if the watch seems to have failed, for no longer than a load balancer waits.
/// </summary>
public sealed class CacheFreshness(StoreFeed feed, StoreHealth store, RevisionReader revisions, TimeProvider time)
{
    private static readonly TimeSpan Quiet = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan CheckTimeout = TimeSpan.FromMilliseconds(800);

    /// <summary>How long the watch may be interrupted before this is reported: longer than an election of the store.</summary>
    public TimeSpan Grace { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>Why the store does not answer, or null.</summary>
    public async ValueTask<string?> StoreTroubleAsync(CancellationToken cancellationToken)
    {
        if (store.Down is null && store.Silence < Quiet)
            return null;
        try
        {
            await AskAsync(cancellationToken);
            return null;
        }
        catch (RpcException e)
        {
            return StoreErrors.Reason(e);
        }
        catch (TimeoutException)
        {
            return store.Down ?? "the store does not answer";
        }
    }

    /// <summary>
    /// Why the caches are out of date although the store answers, or null. It is null if the store is down, since that does not concern
    /// this server alone.
    /// </summary>
    public async ValueTask<string?> FeedTroubleAsync(CancellationToken cancellationToken)
    {
        TimeSpan away = feed.Absence;
        if (away <= Grace && !feed.IsBehind)
            return null;
        try
        {
            long now = await AskAsync(cancellationToken);
            if (feed.Absence == TimeSpan.Zero && await feed.WaitForAsync(now, CheckTimeout, cancellationToken))
                return null;
            string what = feed.Absence == TimeSpan.Zero
                ? "lags behind"
                : $"has been interrupted for {(long)feed.Absence.TotalSeconds}s: {feed.Ended}";
            return $"the watch on the store {what}; the caches are at revision {feed.Revision}, the store is at {now}";
        }
        catch (Exception e) when (e is RpcException or TimeoutException)
        {
            return null;
        }
    }

    private Task<long> AskAsync(CancellationToken cancellationToken) => revisions.CurrentAsync(CheckTimeout, time, cancellationToken);
}
