using Grpc.Core;
using MiniKube.ControlPlane.ApiServer.Storage.Etcd;
using Mvccpb;

namespace MiniKube.ControlPlane.ApiServer.Storage.Cache;

/// <summary>Lets watches continue from before the start of this server. Otherwise every informer that connects to a restarted server would
/// have to list again, all at the same time.</summary>
public sealed partial class CacheSet
{
    /// <summary>How far back the store's history is read.</summary>
    private const long BackfillRevisions = 4096;

    private readonly Lock _backfillGate = new();
    private Task _backfill = Task.CompletedTask;

    /// <summary>Gives a cache the changes from shortly before it was loaded, if a watch needs them and the store still has them. The
    /// history is read once for all caches and all watches.</summary>
    /// <param name="since">The revision that the watch continues from.</param>
    public async ValueTask BackfillAsync(KindCache cache, long since, CancellationToken cancellationToken)
    {
        if (cache.BackfillEnd is not { } end || since >= end || since < end - BackfillRevisions)
            return;
        Task backfill;
        lock (_backfillGate)
        {
            if (_backfill.IsCompleted && cache.BackfillEnd is not null)
                _backfill = Task.Run(() => BackfillAllAsync(end), CancellationToken.None);
            backfill = _backfill;
        }
        await backfill.WaitAsync(cancellationToken);
    }

    private async Task BackfillAllAsync(long end)
    {
        // The other caches may have been loaded some revisions later.
        long through = All.Select(c => c.BackfillEnd ?? end).Where(e => e <= end + BackfillRevisions).Append(end).Max();
        try
        {
            RecentChanges recent = await _client.ChangesAsync(Math.Max(1, end - BackfillRevisions), through, CancellationToken.None);
            ILookup<KindCache, Event> changes = recent.Changes
                .SelectMany(CachesOf, (change, cache) => (Cache: cache, Change: change))
                .ToLookup(c => c.Cache, c => c.Change);
            foreach (KindCache cache in All.Where(c => c.BackfillEnd >= end - BackfillRevisions))
                cache.Backfill(recent, changes[cache]);
        }
        catch (RpcException e)
        {
            StorageLog.BackfillFailed(_log, StoreErrors.Reason(e));
        }
    }
}
