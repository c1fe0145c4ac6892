using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text.Json;
using k8s;
using k8s.Models;

namespace Databases;

/// <summary>A cache of one resource that lists and then watches, like an informer of client-go.</summary>
public sealed class Informer<T>(IKubernetes client, string group, string plural, string @namespace)
    where T : class, IKubernetesObject<V1ObjectMeta>
{
    private readonly ConcurrentDictionary<string, T> _items = new();
    private readonly TaskCompletionSource _synced = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Completes when the first list is in the cache.</summary>
    public Task Synced => _synced.Task;

    public IEnumerable<T> Items => _items.Values;

    public T? Find(string name) => _items.GetValueOrDefault(name);

    /// <param name="changed">Gets the old object (null if it is new) and the new one (null if it was deleted).</param>
    public async Task RunAsync(Action<T?, T?> changed, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                await WatchAsync(await ListAsync(changed, cancellationToken), changed, cancellationToken);
            }
            catch (Exception e) when (!cancellationToken.IsCancellationRequested)
            {
                Trace.WriteLine($"watching {plural}: {e.Message}");
            }

            await Task.Delay(100, cancellationToken);
        }
    }

    private async Task<string> ListAsync(Action<T?, T?> changed, CancellationToken cancellationToken)
    {
        // As in client-go, the first list may come from the cache of any API server.
        var list = await client.CustomObjects.ListNamespacedCustomObjectAsync<JsonElement>(group, "v1", @namespace, plural,
            resourceVersion: Synced.IsCompleted ? null : "0", cancellationToken: cancellationToken);
        var items = list.GetProperty("items").EnumerateArray().Select(item => Read(item)).ToDictionary(item => item.Name());
        foreach (var name in _items.Keys.Union(items.Keys)) Set(name, items.GetValueOrDefault(name), changed);
        _synced.TrySetResult();
        return list.GetProperty("metadata").GetProperty("resourceVersion").GetString()!;
    }

    private async Task WatchAsync(string version, Action<T?, T?> changed, CancellationToken cancellationToken)
    {
        var events = client.CustomObjects.WatchListNamespacedCustomObjectAsync(group, "v1", @namespace, plural,
            resourceVersion: version, onError: error => throw error, cancellationToken: cancellationToken);
        await foreach (var (type, json) in events)
        {
            var item = Read(json);
            Set(item.Name(), type == WatchEventType.Deleted ? null : item, changed);
        }
    }

    private void Set(string name, T? item, Action<T?, T?> changed)
    {
        var old = Find(name);
        if (item is null) _items.TryRemove(name, out _);
        else _items[name] = item;
        changed(old, item);
    }

    private static T Read(object json) => KubernetesJson.Deserialize<T>(json.ToString());
}
