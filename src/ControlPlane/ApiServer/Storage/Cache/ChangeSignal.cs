using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ControlPlane.ApiServer.Storage.Cache;

/// <summary>Wakes a loop that depends on several kinds when objects of one of them change. Not thread-safe.</summary>
public sealed class ChangeSignal(CacheSet caches, IReadOnlyList<ResourceDescriptor> kinds, TimeProvider time)
{
    private readonly long[] _seen = new long[kinds.Count];

    /// <summary>Returns when anything has changed since this returned last, or after the given time.</summary>
    /// <exception cref="StatusException">503: a cache has not been filled yet, and the store cannot be read.</exception>
    public async Task WaitAsync(TimeSpan longest, CancellationToken cancellationToken)
    {
        var watchers = new List<CacheWatcher>();
        using var over = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        try
        {
            bool changed = false;
            for (int i = 0; i < kinds.Count; i++)
            {
                KindCache cache = caches.For(kinds[i]);
                if (!cache.IsLoaded)
                    await caches.LoadAsync(cache, cancellationToken);
                watchers.Add(cache.WatchReadable(out ObjectSnapshot now));
                changed |= now.LastChange != _seen[i];
                _seen[i] = now.LastChange;
            }
            if (!changed)
                await Task.WhenAny([Task.Delay(longest, time, over.Token), .. watchers.Select(w => w.WaitAsync(over.Token).AsTask())]);
        }
        finally
        {
            await over.CancelAsync();
            watchers.ForEach(w => w.Dispose());
        }
        cancellationToken.ThrowIfCancellationRequested();
    }
}
