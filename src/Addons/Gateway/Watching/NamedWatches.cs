using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Addons.Gateway.Watching;

/// <summary>Watches the Secrets or ConfigMaps that are in use, each by its name, because the add-on may read no others. Not thread-safe.
/// </summary>
/// <param name="parse">Takes an object, and its kind and key for messages.</param>
/// <param name="missing">Makes the value of an object that cannot be read, from the reason.</param>
internal sealed class NamedWatches<T, TValue>(KubeClient client, Func<T, string, TValue> parse, Func<string, TValue> missing,
    Action changed, TimeProvider time, ILogger log) : IAsyncDisposable
    where T : class, IKubeObject
    where TValue : class
{
    private readonly Dictionary<(string Namespace, string Name), Watch> _watches = [];

    /// <summary>Watches exactly these objects from now on.</summary>
    /// <returns>Their values, and whether each of them has been read, or has failed repeatedly.</returns>
    public async Task<(Dictionary<(string Namespace, string Name), TValue> Values, bool IsComplete)> FollowAsync(
        IReadOnlyList<(string Namespace, string Name)> objects)
    {
        foreach (var unused in _watches.Keys.Except(objects).ToList())
        {
            _watches.Remove(unused, out var watch);
            await watch!.DisposeAsync();
        }

        foreach (var key in objects.Where(key => !_watches.ContainsKey(key)))
        {
            var watch = _watches[key] = new Watch($"{typeof(T).Name} {key.Namespace}/{key.Name}", parse, missing, changed);
            var scope = new ReflectorScope(key.Namespace, "metadata.name=" + key.Name);
            watch.Start(new Reflector<T>(client.Resource<T>(ObjectReader.Default), scope, watch, time, log));
        }

        var isComplete = _watches.Values.All(w => w.Current is not null);
        var unread = missing($"the {typeof(T).Name} has not been read yet");
        return (_watches.ToDictionary(w => w.Key, w => w.Value.Current ?? unread), isComplete);
    }

    public async ValueTask DisposeAsync() => await FollowAsync([]);

    private sealed class Watch(string name, Func<T, string, TValue> parse, Func<string, TValue> missing, Action changed)
        : IReflectorSink<T>, IAsyncDisposable
    {
        /// <summary>They take a few seconds. The first ones fail if the controller manager has not granted the object yet.</summary>
        private const int MaxSilentFailures = 5;

        private readonly CancellationTokenSource _stop = new();
        private int _failures;
        private Task _running = Task.CompletedTask;
        private volatile TValue? _current;

        public TValue? Current => _current;

        public void Start(Reflector<T> reflector) => _running = reflector.RunAsync(_stop.Token);

        public void Replace(IReadOnlyList<T> items, IReadOnlyCollection<string> unreadable) =>
            Set(Parse(items is [var item, ..] ? item : null));

        public void Apply(WatchEvent<T> change) => Set(Parse(change.Type == WatchEventType.Deleted ? null : change.Object));

        /// <summary>A value stays while the API server cannot be reached.</summary>
        public void Failed(Exception error)
        {
            if (_current is null && ++_failures > MaxSilentFailures) Set(missing($"{name} cannot be read yet"));
        }

        public async ValueTask DisposeAsync()
        {
            await _stop.CancelAsync();
            await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            _stop.Dispose();
        }

        private void Set(TValue value)
        {
            _current = value;
            changed();
        }

        private TValue Parse(T? item) => item is null ? missing($"{name} not found") : parse(item, name);
    }
}
