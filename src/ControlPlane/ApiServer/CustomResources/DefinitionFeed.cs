using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Resources.ApiExtensions;
using MiniKube.ControlPlane.ApiServer.Storage.Cache;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ControlPlane.ApiServer.CustomResources;

/// <summary>The definitions as this server's watch cache has them.</summary>
internal sealed class DefinitionFeed(CacheSet caches, TimeProvider time, ILogger log)
{
    private static readonly TimeSpan Retry = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan LongestRetry = TimeSpan.FromSeconds(30);

    private KindCache Cache => caches.For(CustomResourceDefinitionResource.Descriptor);

    /// <summary>Calls <paramref name="step"/> with all definitions now and after each change, until cancelled. A step that returns false
    /// or fails is repeated after a pause, which grows until the definitions change.</summary>
    public async Task RunAsync(Func<ObjectSnapshot, CancellationToken, ValueTask<bool>> step, CancellationToken cancellationToken)
    {
        while (true)
        {
            using CacheWatcher? watcher = await WatchAsync(cancellationToken);
            TimeSpan pause = Retry;
            for (bool isOpen = watcher is not null; isOpen;)
            {
                while (watcher!.TryRead(out _))
                    pause = Retry; // the snapshot has all changes
                if (await TryAsync(step, cancellationToken))
                {
                    isOpen = await watcher.WaitAsync(cancellationToken);
                }
                else
                {
                    await Task.Delay(Retry, time, cancellationToken);
                    isOpen = await WaitAsync(watcher, pause - Retry, cancellationToken);
                    pause = pause * 2 < LongestRetry ? pause * 2 : LongestRetry;
                }
                isOpen &= Cache.IsLoaded;
            }
            await Task.Delay(Retry, time, cancellationToken);
        }
    }

    /// <summary>The definitions with everything that was written before this call, or as the cache has them if the store does not
    /// answer.</summary>
    /// <exception cref="StatusException">503: nothing is cached and the store cannot be read.</exception>
    public async ValueTask<ObjectSnapshot> ReadAsync(CancellationToken cancellationToken)
    {
        await caches.CatchUpAsync(Cache, cancellationToken);
        return Cache.Snapshot();
    }

    /// <summary>Waits for a change, but not longer than this.</summary>
    /// <returns>False when the watch has ended.</returns>
    private async ValueTask<bool> WaitAsync(CacheWatcher watcher, TimeSpan longest, CancellationToken cancellationToken)
    {
        using var over = new CancellationTokenSource(longest, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(over.Token, cancellationToken);
        try
        {
            return await watcher.WaitAsync(either.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return true;
        }
    }

    private async ValueTask<bool> TryAsync(Func<ObjectSnapshot, CancellationToken, ValueTask<bool>> step,
        CancellationToken cancellationToken)
    {
        try
        {
            return await step(Cache.Snapshot(), cancellationToken);
        }
        catch (StatusException)
        {
            return false;
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            // Any exception: it would end the server, and again after each restart, for as long as the definitions are as they are.
            ApiLog.DefinitionsFailed(log, e);
            return false;
        }
    }

    private async ValueTask<CacheWatcher?> WatchAsync(CancellationToken cancellationToken)
    {
        try
        {
            await caches.LoadAsync(Cache, cancellationToken);
            return Cache.WatchReadable(out _);
        }
        catch (StatusException)
        {
            return null; // the definitions are unknown until the store answers
        }
    }
}
