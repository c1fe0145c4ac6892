using MiniKube.ControlPlane.ApiServer.Storage.Encryption;
using Mvccpb;

namespace MiniKube.ControlPlane.ApiServer.Storage.Cache;

/// <summary>The keys that the caches need to decrypt values.</summary>
public sealed partial class CacheSet
{
    private static readonly TimeSpan KeyCheckInterval = TimeSpan.FromSeconds(5);

    /// <summary>How long the changes of all kinds wait for a KMS plugin. Less than it takes for the feed to count as stalled.</summary>
    private static readonly TimeSpan KeyTimeout = TimeSpan.FromMilliseconds(750);

    private Task _overdueKeys = Task.CompletedTask;

    public StoreEncryption Encryption { get; }

    /// <summary>Reloads the caches that can now decrypt more than before.</summary>
    internal async Task RetryUnreadableAsync()
    {
        foreach (KindCache cache in All)
        {
            if (!await cache.HasGainedKeyAsync()) continue;
            cache.Invalidate(Feed.Revision);
            _unfilled.Writer.TryWrite(true);
        }
    }

    private async Task FollowKeysAsync(CancellationToken cancellationToken)
    {
        if (!Encryption.IsConfigured) return;
        using var timer = new PeriodicTimer(KeyCheckInterval, _time);
        do
        {
            await Encryption.CheckAsync(cancellationToken);
            await RetryUnreadableAsync().WaitAsync(cancellationToken);
        }
        while (await timer.WaitForNextTickAsync(cancellationToken));
    }

    /// <summary>A value whose key does not arrive in time is unreadable until it does. While a plugin is overdue, nothing waits.</summary>
    private async ValueTask FetchKeysAsync(IReadOnlyList<Event> changes)
    {
        if (!Encryption.HasPlugins || !_overdueKeys.IsCompleted) return;
        var keys = Task.WhenAll(changes.SelectMany(c => CachesOf(c).Take(1).Select(k => Encryption.FetchKeysAsync(k.Resource, [c.Kv]))));
        await keys.WaitAsync(KeyTimeout, _time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _overdueKeys = keys;
    }
}
