using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Client.Events;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Client.WorkQueues;
using MiniKube.Machinery.Controllers.Ownership;
using MiniKube.Machinery.Hosting.Loops;
using MiniKube.Machinery.Tracing;

namespace MiniKube.Machinery.Controllers;

/// <summary>A controller whose informers put the keys of objects on a queue, and whose workers reconcile one key at a time.
/// A reconcile that throws is retried with growing delay.</summary>
/// <param name="name">Part of its client's user agent, and the source of its events unless Kubernetes uses another.</param>
/// <param name="workers">How many keys are reconciled at the same time; see <see cref="ReconcileLoop.RunAsync"/>.</param>
/// <param name="retries">The delays after a reconcile has failed; null for the default.</param>
public abstract class KeyedController(ControllerContext context, string name, int workers = 5, RetryBackoff? retries = null) : IController
{
    /// <summary>Marks the key of a pod among keys of another kind. Its upper-case letter tells it from a namespace.</summary>
    protected const string PodPrefix = "Pod/";

    private readonly List<Func<CancellationToken, Task>> _synced = [];
    private readonly string _name = name;
    private WorkQueue<string>? _queue;
    private Action? _resync;
    private OwnWrites? _ownWrites;

    /// <summary>Whether the controller has finished with every key, apart from those that it has delayed.</summary>
    public bool IsIdle => Queue.IsIdle;

    protected KubeClient Client { get; } = context.ClientFor(name);

    protected IEventRecorder Events { get; } = context.EventsFor(EventSources.Of(name));

    protected ILogger Log { get; } = context.Logs.CreateLogger(name);

    protected WorkQueue<string> Queue => _queue ?? LazyInitializer.EnsureInitialized(
        ref _queue, () => new WorkQueue<string>(context.Policy.NewQueueOrder(NamespaceOf, context.Time), context.Time, retries)
        {
            Name = QueueNames.Of(_name),
        });

    protected DateTimeOffset Now => context.Time.GetUtcNow();

    /// <summary>For times that are kept only in memory; see <see cref="SteadyClock"/>.</summary>
    protected DateTimeOffset SteadyNow => context.Time.GetSteadyNow();

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        await Task.WhenAll(_synced.Select(wait => wait(cancellationToken)));
        await new LoopGroup(context.Time)
            .Add("workers", stop => ReconcileLoop.RunAsync(Queue, workers, ReconcileUnlessNamespaceTerminatesAsync, Log, stop))
            .AddTask("undone writes", stop => _ownWrites?.RunAsync(context.Time, Log, stop) ?? Task.CompletedTask)
            .AddTask("background work", RunInBackgroundAsync)
            .RunAsync(cancellationToken);
    }

    /// <summary>Compares the desired state with the actual state and acts on the difference.</summary>
    protected abstract Task ReconcileAsync(string key, CancellationToken cancellationToken);

    /// <summary>For the order of the queue. Empty if the key does not belong to a namespace. It must not use the queue.</summary>
    protected virtual string NamespaceOf(string key)
    {
        var rest = key.AsSpan(key.StartsWith(PodPrefix, StringComparison.Ordinal) ? PodPrefix.Length : 0);
        return rest[..Math.Max(0, rest.IndexOf('/'))].ToString();
    }

    /// <summary>Work of the controller besides reconciling keys; it ends when cancelled.</summary>
    protected virtual Task RunInBackgroundAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>The shared informer of a kind, in all namespaces. The controller does not start before its cache is complete.</summary>
    protected SharedInformer<T> Watch<T>()
        where T : class, IKubeObject => Watch(context.Watch<T>());

    /// <summary>Makes the controller wait for the cache of an informer with selectors of its own.</summary>
    protected SharedInformer<T> Watch<T>(SharedInformer<T> informer)
        where T : class, IKubeObject
    {
        _synced.Add(informer.WaitForSyncAsync);
        informer.AddRelistHandler(() => _resync?.Invoke());
        return informer;
    }

    /// <summary>
    /// The objects of kind <typeparamref name="T"/> that each <typeparamref name="TOwner"/> controls. When one of them changes, its owner
    /// is enqueued.
    /// </summary>
    /// <param name="selectorOf">The labels by which an owner recognizes its objects.</param>
    /// <param name="finalizer">A finalizer that adopted objects get and released objects lose.</param>
    protected OwnedObjects<TOwner, T> WatchOwned<TOwner, T>(Func<TOwner, LabelSelector?> selectorOf, string? finalizer = null)
        where TOwner : class, IKubeObject
        where T : class, IKubeObject =>
        new(Client, Events, Watch<TOwner>(), Watch<T>(), selectorOf, finalizer, new Expectations(context.Time),
            context.Policy.NewCreationPolicy(context.Time), Queue);

    /// <summary>After a reconcile has created, updated or patched objects of this kind with <see cref="Client"/>, its key is not reconciled
    /// again before the cache shows that. Deletions are not waited for. Call this in the constructor.</summary>
    protected void WaitForOwnWrites<T>()
        where T : class, IKubeObject
    {
        _ownWrites ??= new OwnWrites(Client, Queue.Add, context.Metrics.Counter($"{_name.Replace('-', '_')}_stale_sync_skips_total",
            "Syncs that were skipped because a cache did not show the controller's own writes yet.", "group", "resource"));
        _ownWrites.Track(context.Watch<T>());
    }

    /// <summary>Enqueues every object that is added, changed or deleted, and all of them on a <see cref="Resync{T}"/>.</summary>
    protected void EnqueueOnChange<T>(SharedInformer<T> informer)
        where T : class, IKubeObject
    {
        informer.AddHandler(deleted: o => Queue.CancelDelay(o.Key));
        informer.AddHandler(Enqueue, (_, now) => Enqueue(now), Enqueue);
        Resync(informer, Enqueue);

        void Enqueue(T o) => Queue.Add(o.Key);
    }

    /// <summary>Calls <paramref name="enqueue"/> for all objects whenever any watch of this controller has lost events, because they may be
    /// waiting for one of those. Kubernetes does this periodically.</summary>
    protected void Resync<T>(SharedInformer<T> informer, Action<T> enqueue)
        where T : class, IKubeObject => _resync += () =>
        {
            foreach (var o in informer.Lister.List()) enqueue(o);
        };

    /// <summary>For objects with predictable names, <c>owner-suffix</c>: enqueues the owner when such a name becomes free. An earlier owner
    /// of the same name may have held it, so owner references do not tell who is waiting.</summary>
    protected void EnqueueOnFreedName<T>(SharedInformer<T> informer)
        where T : class, IKubeObject => informer.AddHandler(deleted: o =>
        {
            if (o.Name.LastIndexOf('-') is > 0 and var end) Queue.Add($"{o.Namespace}/{o.Name[..end]}");
        });

    /// <summary>Enqueues the key again at this time; null does nothing. Without <see cref="EnqueueOnChange{T}"/>, the controller must
    /// cancel a distant time itself when the object is deleted.</summary>
    protected void EnqueueAt(string key, DateTimeOffset? time) => EnqueueAfter(key, time - Now);

    /// <summary>Like <see cref="EnqueueAt"/>, but after a delay.</summary>
    protected void EnqueueAfter(string key, TimeSpan? delay)
    {
        if (delay is not { } wait) return;
        Queue.AddAfter(key, wait > TimeSpan.Zero ? wait : TimeSpan.FromMilliseconds(1));
    }

    /// <summary>Like <see cref="EnqueueAfter"/>, for the rest of the same change: see <see cref="WorkQueue{TKey}.ContinueTrace"/>.
    /// </summary>
    protected void ContinueAfter(string key, TimeSpan? delay)
    {
        if (delay is not null) Queue.ContinueTrace(key);
        EnqueueAfter(key, delay);
    }

    /// <summary>Acts on all objects before it throws the first refusal, so that one of them does not block the others. It waits
    /// for each, so objects of different namespaces need their own keys instead.</summary>
    protected static async Task ForEachAsync<T>(IEnumerable<T> objects, Func<T, Task> act)
    {
        StatusException? refusal = null;
        foreach (var item in objects)
        {
            try
            {
                await act(item);
            }
            catch (StatusException e)
            {
                refusal ??= e;
            }
        }
        if (refusal is not null) throw refusal;
    }

    /// <summary>Nothing can be created in a namespace that is being terminated, so there is no point in retrying.</summary>
    private async Task ReconcileUnlessNamespaceTerminatesAsync(string key, CancellationToken cancellationToken)
    {
        TraceStep.Current?.Say($"Compares what {key} should be with what exists, and acts on the difference.").In(GetType())
            .With(step => step with { Name = _name, Kind = StepKind.Relay, Subject = null });
        try
        {
            if (_ownWrites is null) await ReconcileAsync(key, cancellationToken);
            else if (!await _ownWrites.TryReconcileAsync(key, ReconcileAsync, cancellationToken)) Queue.ContinueTrace(key);
        }
        catch (StatusException e) when (e.IsNamespaceTerminating)
        {
            ControllersLog.NamespaceTerminating(Log, key);
        }
    }
}
