using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Selectors;
using MiniKube.Machinery.Client.Events;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Client.WorkQueues;

namespace MiniKube.Machinery.Controllers.Ownership;

/// <summary>The objects of kind <typeparamref name="T"/> that each <typeparamref name="TOwner"/> controls: adopts, releases, creates and
/// deletes them, and remembers what it did until the cache shows it. A controller gets one from <c>WatchOwned</c>.</summary>
public sealed class OwnedObjects<TOwner, T>
    where TOwner : class, IKubeObject
    where T : class, IKubeObject
{
    private static readonly ClaimFilter<T> All = new();

    private readonly ResourceClient<T> _client;
    private readonly IEventRecorder _events;
    private readonly ILister<TOwner> _owners;
    private readonly ILister<T> _objects;
    private readonly Func<TOwner, LabelSelector?> _selectorOf;
    private readonly ClaimWriter<TOwner, T> _claims;
    private readonly Expectations _expectations;
    private readonly ICreationPolicy _creation;
    private readonly WorkQueue<string> _queue;
    private readonly string _kind;

    internal OwnedObjects(
        KubeClient client, IEventRecorder events, SharedInformer<TOwner> owners, SharedInformer<T> objects,
        Func<TOwner, LabelSelector?> selectorOf, string? finalizer,
        Expectations expectations, ICreationPolicy creation, WorkQueue<string> queue)
    {
        (_client, _events, _owners, _objects) = (client.Resource<T>(), events, owners.Lister, objects.Lister);
        (_selectorOf, _expectations, _creation, _queue) = (selectorOf, expectations, creation, queue);
        _claims = new ClaimWriter<TOwner, T>(client, finalizer, AdoptionRefused);
        _kind = _client.Type.Kind.ToLowerInvariant();
        owners.AddHandler(deleted: o => _expectations.Forget(o.Uid));
        owners.AddHandler(deleted: _creation.Forget);
        objects.AddHandler(o => Changed(null, o), Changed, Deleted);
    }

    /// <summary>All objects of the kind, of any owner.</summary>
    public ILister<T> Lister => _objects;

    /// <summary>
    /// The objects the owner controls, after adopting orphans that its selector matches and releasing objects that it no longer matches.
    /// </summary>
    /// <param name="mayAdopt">If not null, only these orphans are adopted.</param>
    /// <returns>The objects, and whether they include everything that was created and deleted for the owner so far. If they do not, they
    /// must not be counted, or the same difference would be acted on twice.</returns>
    public Task<(IReadOnlyList<T> Objects, bool UpToDate)> ClaimAsync(TOwner owner, CancellationToken cancellationToken,
        Func<T, bool>? mayAdopt = null) => ClaimAsync(owner, mayAdopt is null ? All : All with { MayAdopt = mayAdopt }, cancellationToken);

    /// <summary>As above, for an owner that requires more of its objects than their labels.</summary>
    public async Task<(IReadOnlyList<T> Objects, bool UpToDate)> ClaimAsync(TOwner owner, ClaimFilter<T> filter,
        CancellationToken cancellationToken)
    {
        // This is checked before the cache is read. Otherwise objects that appear in between would be missing although nothing is
        // outstanding.
        var upToDate = _expectations.AreMet(owner.Uid);
        // The expected event may never come, and no event marks the end of the wait.
        if (!upToDate) _queue.AddAfter(owner.Key, Expectations.CheckPeriod);
        var plan = ClaimPlan<T>.For(owner, Selector.From(_selectorOf(owner)), _objects.ClaimableBy(owner), filter);
        foreach (var released in plan.Release) _creation.Released(owner, released);
        return (await _claims.ApplyAsync(owner, plan, cancellationToken), upToDate);
    }

    /// <summary>The object's controller, if it is a known <typeparamref name="TOwner"/> in the same namespace. The uid in a reference alone
    /// proves nothing, because anybody can write the uid of an object in another namespace.</summary>
    public TOwner? OwnerOf(T o) =>
        o.ControllerRef is { } reference && _owners.Get(o.Namespace, reference.Name) is { } owner && owner.Uid == reference.Uid
            ? owner
            : null;

    /// <summary>Creates objects in batches of 1, 2, 4 and so on, and stops after a batch in which one failed, so that a quota or an invalid
    /// template does not cost a request for each of them.</summary>
    /// <param name="nodeOf">The node that an object is meant for. If admission changes it, further creations for that node are delayed.
    /// </param>
    /// <returns>The first failure, or null.</returns>
    public async Task<Exception?> CreateAsync(TOwner owner, IReadOnlyList<T> objects, CancellationToken cancellationToken,
        Func<T, string?>? nodeOf = null)
    {
        if (objects.Count == 0) return null;
        // Delayed objects go last, because their failure ends the batches.
        if (nodeOf is not null) objects = [.. objects.OrderBy(o => _creation.ReasonToWait(owner, nodeOf(o)) is not null)];
        _expectations.ExpectCreations(owner.Uid, objects.Count);
        Exception? failure = null;
        var created = 0;
        for (var (next, batch) = (0, 1); next < objects.Count && failure is null; next += batch, batch *= 2)
        {
            var indexes = Enumerable.Range(next, Math.Min(batch, objects.Count - next));
            var results = await Task.WhenAll(indexes.Select(i => TryCreateAsync(owner, objects[i], nodeOf, cancellationToken)));
            created += results.Count(r => r is null);
            failure = results.FirstOrDefault(r => r is not null);
        }

        _expectations.CreationSettled(owner.Uid, objects.Count - created);
        return failure;
    }

    /// <summary>Deletes objects, each with its own grace period. One that is already gone is not a failure.</summary>
    /// <returns>The first failure, or null.</returns>
    public async Task<Exception?> DeleteAsync(TOwner owner, IReadOnlyList<T> objects, CancellationToken cancellationToken)
    {
        if (objects.Count == 0) return null;
        _expectations.ExpectDeletions(owner.Uid, objects.Select(o => o.Uid));
        var results = await Task.WhenAll(objects.Select(o => TryDeleteAsync(owner, o, cancellationToken)));
        return results.FirstOrDefault(r => r is not null);
    }

    private void AdoptionRefused(TOwner owner, T orphan, StatusException refusal)
    {
        _events.Event(owner, "Warning", "FailedAdopt", $"Error adopting {_kind} {orphan.Name}: {refusal.Message}");
        // Retry later, because there is no event when a webhook or a policy starts to allow the adoption.
        _queue.AddAfter(owner.Key, Expectations.CheckPeriod);
    }

    private async Task<Exception?> TryCreateAsync(TOwner owner, T o, Func<T, string?>? nodeOf, CancellationToken cancellationToken)
    {
        try
        {
            OwnerSelector.RequireMatch(_selectorOf(owner), o);
            var node = nodeOf?.Invoke(o);
            _creation.RequireElapsed(owner, node);
            var created = await _client.CreateAsync(o, cancellationToken);
            _creation.Created(owner, created);
            if (nodeOf?.Invoke(created) != node)
                _creation.Failed(owner, $"admission changes the node or the node affinity of new pods for node {node}", node);
            _events.Event(owner, "Normal", "SuccessfulCreate", $"Created {_kind}: {created.Name}");
            return null;
        }
        catch (Exception e) when (e is StatusException or HttpRequestException)
        {
            // Nothing can be created in a namespace that is being terminated, and that is not worth an event.
            if (e is not StatusException { IsNamespaceTerminating: true })
                _events.Event(owner, "Warning", "FailedCreate", $"Error creating: {e.Message}");
            return e;
        }
    }

    private async Task<Exception?> TryDeleteAsync(TOwner owner, T o, CancellationToken cancellationToken)
    {
        try
        {
            await _client.DeleteAsync(o.Namespace, o.Name, new DeleteOptions { Preconditions = new Preconditions { Uid = o.Uid } },
                cancellationToken);
            _events.Event(owner, "Normal", "SuccessfulDelete", $"Deleted {_kind}: {o.Name}");
            return null;
        }
        catch (StatusException e) when (e.IsNotFound || e.IsConflict)
        {
            // Already gone, or replaced by another object of the same name. Its event may have arrived before it was expected.
            _expectations.DeletionSettled(owner.Uid, o);
            return null;
        }
        catch (Exception e) when (e is StatusException or HttpRequestException)
        {
            _expectations.DeletionSettled(owner.Uid, o);
            if (e is StatusException) _events.Event(owner, "Warning", "FailedDelete", $"Error deleting: {e.Message}");
            return e;
        }
    }

    private void Changed(T? before, T now)
    {
        if (OwnerOf(now) is { } owner)
        {
            if (now.IsBeingDeleted) _expectations.DeletionSettled(owner.Uid, now);
            else if (before is null) _expectations.CreationSettled(owner.Uid);
            _queue.Add(owner.Key);
        }
        else if (now.ControllerRef is null && !now.IsBeingDeleted)
        {
            EnqueueAdopters(now);
        }

        if (before?.ControllerRef is { } previous && previous.Uid != now.ControllerRef?.Uid && OwnerOf(before) is { } former)
            _queue.Add(former.Key);
    }

    private void Deleted(T o)
    {
        if (OwnerOf(o) is not { } owner) return;
        _expectations.DeletionSettled(owner.Uid, o);
        _queue.Add(owner.Key);
    }

    private void EnqueueAdopters(T orphan)
    {
        if (orphan.Labels.Count == 0) return;
        foreach (var owner in _owners.InNamespace(orphan.Namespace).Where(o => Selector.MayMatch(_selectorOf(o), orphan.Labels)))
            _queue.Add(owner.Key);
    }
}
