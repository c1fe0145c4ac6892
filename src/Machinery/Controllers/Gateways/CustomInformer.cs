using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.ApiExtensions;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Client.WorkQueues;

namespace MiniKube.Machinery.Controllers.Gateways;

/// <summary>The objects of a custom resource whose definition can be installed and removed at any time. The resource is only watched
/// while the definition exists, and has no objects otherwise.</summary>
/// <param name="changed">Called after each change of <see cref="Objects"/> or <see cref="HasSynced"/>. It must not block.</param>
public sealed class CustomInformer<T>(KubeClient client, ResourceType type, Action changed, TimeProvider time, ILogger log)
    where T : class, IKubeObject
{
    private readonly WorkQueue<string> _definitionChanges = new(time);
    private volatile Sink<T>? _objects;
    private volatile bool _isAbsent;

    public IReadOnlyCollection<T> Objects => _objects?.Objects ?? [];

    /// <summary>Whether the objects have been listed, or the resource is known not to be served.</summary>
    public bool HasSynced => _objects?.HasSynced ?? _isAbsent;

    /// <summary>Runs until cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var name = type.GroupResource.ToString();
        var definitions = new Sink<PartialObject>(() => _definitionChanges.Add(name));
        var scope = new ReflectorScope(FieldSelector: "metadata.name=" + name) { StartsCurrent = true };
        var metadata = client.Metadata(BuiltInResources.Of<CustomResourceDefinition>());
        var watching = new Reflector<PartialObject>(metadata, scope, definitions, time, log).RunAsync(cancellationToken);
        try
        {
            await NextChangeAsync(cancellationToken);
            while (true) await FollowAsync(definitions, cancellationToken);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            await watching;
        }
    }

    /// <summary>Watches the objects of the current definition, if there is one, until it is created, replaced or removed.</summary>
    private async Task FollowAsync(Sink<PartialObject> definitions, CancellationToken cancellationToken)
    {
        var uid = CurrentUid();
        var objects = uid is null ? null : new Sink<T>(changed);
        (_isAbsent, _objects) = (objects is null, objects);
        changed();
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var watching = objects is null ? Task.CompletedTask
            : new Reflector<T>(client.Custom<T>(type), new ReflectorScope { StartsCurrent = true }, objects, time, log)
                .RunAsync(stop.Token);
        try
        {
            while (CurrentUid() == uid) await NextChangeAsync(cancellationToken);
        }
        finally
        {
            await stop.CancelAsync();
            await watching;
        }

        string? CurrentUid() => definitions.Objects.FirstOrDefault()?.Uid;
    }

    private async Task NextChangeAsync(CancellationToken cancellationToken) =>
        _definitionChanges.Done(await _definitionChanges.GetAsync(cancellationToken));

    private sealed class Sink<TItem>(Action changed) : IReflectorSink<TItem>
        where TItem : class, IKubeObject
    {
        private volatile ObjectCache<TItem> _cache = new();
        private volatile bool _hasSynced;

        public IReadOnlyCollection<TItem> Objects => _cache.List();

        public bool HasSynced => _hasSynced;

        public void Replace(IReadOnlyList<TItem> items, IReadOnlyCollection<string> unreadable)
        {
            var cache = new ObjectCache<TItem>();
            foreach (var item in items.Concat(unreadable.Select(key => _cache.Get(key)).OfType<TItem>())) cache.Set(item);
            (_cache, _hasSynced) = (cache, true);
            changed();
        }

        public void Apply(WatchEvent<TItem> change)
        {
            if (change.Type == WatchEventType.Deleted) _cache.Remove(change.Object.Key);
            else _cache.Set(change.Object);
            changed();
        }

        /// <summary>The definition is not established yet, or does not have this version.</summary>
        public void Failed(Exception error)
        {
            if (_hasSynced || error is not StatusException { IsNotFound: true }) return;
            _hasSynced = true;
            changed();
        }
    }
}
