using System.Text;
using System.Threading.Channels;
using Grpc.Core;
using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Storage.Encryption;
using MiniKube.ControlPlane.ApiServer.Storage.Etcd;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Hosting.Loops;
using Mvccpb;

namespace MiniKube.ControlPlane.ApiServer.Storage.Cache;

/// <summary>The caches of all stored resources, and the feed that keeps them up to date. Caches come and go with their resources; readers
/// take no lock.</summary>
public sealed partial class CacheSet
{
    /// <summary>Bookmarks for thousands of nodes at once would hold up all requests for a second.</summary>
    private const int BookmarksAtOnce = 100;

    private static readonly TimeSpan BookmarkPause = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan TrimInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan BookmarkInterval = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan CatchUpTimeout = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan RefillPause = TimeSpan.FromMilliseconds(250);

    private readonly Channel<bool> _unfilled =
        Channel.CreateBounded<bool>(new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });
    private readonly RevisionReader _revisions;
    private readonly StoreClient _client;
    private readonly TimeProvider _time;
    private readonly ILogger _log;
    private volatile bool _fillsCustomResources;

    public CacheSet(IReadOnlyCollection<ResourceDescriptor> resources, StoreConnection connection, StoreClient client, StorageKeys keys,
        StoreEncryption encryption, TimeProvider time, ILogger log, Func<ResourceDescriptor, KeptForm?> formOf)
    {
        (_client, _time, _log) = (client, time, log);
        _root = Encoding.UTF8.GetBytes(keys.Root);
        _create = resource => new KindCache(resource, client, Feed!, keys, encryption, log) { Twin = TwinOf, Keep = formOf(resource) };
        Encryption = encryption;
        Health = connection.Health;
        Feed = new StoreFeed(connection, time, log) { BeforeChanges = FetchKeysAsync, OnChange = Route, OnGap = InvalidateAll };
        _revisions = new RevisionReader(client, () => Feed.Revision);
        Freshness = new CacheFreshness(Feed, connection.Health, _revisions, time);
        Add(resources);
    }

    public StoreFeed Feed { get; }

    public StoreHealth Health { get; }

    /// <summary>Whether the store and this server's watch on it work; for health endpoints.</summary>
    public CacheFreshness Freshness { get; }

    /// <summary>Follows the store and sends bookmarks until cancelled; fills every cache once the store answers.</summary>
    public Task RunAsync(CancellationToken cancellationToken) =>
        new LoopGroup(_time).Add("watch on the store", Feed.RunAsync)
            .Add("revision of the store", _revisions.GuardAsync)
            .Add("bookmarks", BookmarkAsync)
            .Add("event windows", TrimWindowsAsync)
            .Add("filling", KeepFilledAsync)
            .AddTask("encryption keys", FollowKeysAsync)
            .RunAsync(cancellationToken);

    /// <summary>From now on, the caches of custom resources are filled before a request needs them. There can be thousands, which would
    /// slow down the start of the server.</summary>
    public void FillCustomResources()
    {
        _fillsCustomResources = true;
        _unfilled.Writer.TryWrite(true);
    }

    /// <summary>Makes sure the cache is filled and has everything that was written before this call.</summary>
    /// <returns>Null, or the reason why the cache could not be confirmed.</returns>
    /// <exception cref="StatusException">503: nothing is cached and the store cannot be read.</exception>
    public async ValueTask<string?> CatchUpAsync(KindCache cache, CancellationToken cancellationToken)
    {
        if (!cache.IsLoaded)
            await LoadAsync(cache, cancellationToken);
        try
        {
            long now = await _revisions.CurrentAsync(cancellationToken);
            return await Feed.CatchUpAsync(now, CatchUpTimeout, cancellationToken) ? null : "the watch on the store lags behind";
        }
        catch (RpcException e) when (StoreErrors.IsTransient(e) && Health.Down is not null)
        {
            return StoreErrors.Reason(e);
        }
        catch (RpcException e)
        {
            throw StoreErrors.ToStatus(e, write: false);
        }
    }

    /// <summary>Waits until the caches have all changes up to a revision that the store has reported.</summary>
    /// <returns>False if they did not arrive in time.</returns>
    public Task<bool> TryReachAsync(long revision) => Feed.CatchUpAsync(revision, CatchUpTimeout, CancellationToken.None);

    /// <summary>Makes sure the cache is filled and is at least as new as a revision the client has seen.</summary>
    /// <exception cref="StatusException">504 Timeout: this server has not reached that revision in time.</exception>
    public async ValueTask ReachAsync(KindCache cache, long revision, CancellationToken cancellationToken)
    {
        if (!cache.IsLoaded)
            await LoadAsync(cache, cancellationToken);
        if (cache.Snapshot().Revision >= revision)
            return;
        if (!await Feed.WaitForAsync(revision, CatchUpTimeout, cancellationToken))
            throw ApiErrors.TooLargeResourceVersion(revision, cache.Snapshot().Revision, 1);
    }

    /// <exception cref="StatusException">503: the store cannot be read.</exception>
    public async ValueTask LoadAsync(KindCache cache, CancellationToken cancellationToken)
    {
        try
        {
            await Feed.Started.WaitAsync(CatchUpTimeout, _time, cancellationToken);
            await cache.EnsureLoadedAsync(cancellationToken);
        }
        catch (TimeoutException)
        {
            throw ApiErrors.ServiceUnavailable("the store cannot be read: no member of the store can be reached");
        }
        catch (RpcException e)
        {
            throw StoreErrors.ToStatus(e, write: false);
        }
    }

    /// <summary>The error for a read that must be current, given the reason from <see cref="CatchUpAsync"/>.</summary>
    internal static StatusException Unconfirmed(string reason) => ApiErrors.ServiceUnavailable($"the store cannot be read: {reason}");

    private void InvalidateAll(long missing)
    {
        foreach (KindCache cache in _table.All)
            cache.Invalidate(missing);
        _unfilled.Writer.TryWrite(true);
    }

    /// <summary>Loads every cache, retries those that failed, and reloads them when changes were lost. Requests load caches too, but a
    /// server that is not ready receives none.</summary>
    private async Task KeepFilledAsync(CancellationToken cancellationToken)
    {
        await Feed.Started.WaitAsync(cancellationToken);
        while (true)
        {
            foreach (KindCache cache in All.Where(IsToBeFilled))
                await cache.EnsureLoadedAsync(cancellationToken).AsTask().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!All.Any(IsToBeFilled))
                await _unfilled.Reader.ReadAsync(cancellationToken);
            else
                await Task.Delay(RefillPause, _time, cancellationToken);
        }
    }

    private bool IsToBeFilled(KindCache cache) => !cache.IsLoaded && (_fillsCustomResources || !cache.Resource.IsCustom);

    private async Task TrimWindowsAsync(CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(TrimInterval, _time);
        while (await timer.WaitForNextTickAsync(cancellationToken))
        {
            foreach (KindCache cache in All)
                cache.TrimWindow();
        }
    }

    private async Task BookmarkAsync(CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(BookmarkInterval, _time);
        while (await timer.WaitForNextTickAsync(cancellationToken))
        {
            foreach (KindCache cache in All)
            {
                foreach (CacheWatcher[] watchers in cache.Watchers().Chunk(BookmarksAtOnce))
                {
                    cache.Bookmark(watchers);
                    if (watchers.Length == BookmarksAtOnce)
                        await Task.Delay(BookmarkPause, _time, cancellationToken);
                }
            }

            DropRetired();
        }
    }
}
