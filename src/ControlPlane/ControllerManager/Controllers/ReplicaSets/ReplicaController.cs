using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Controllers;
using MiniKube.Machinery.Controllers.Ownership;
using MiniKube.Machinery.Controllers.Pods;
using MiniKube.Machinery.Tracing;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.ReplicaSets;

/// <summary>Runs the desired number of pods for each object of a kind that can be represented as a ReplicaSet.</summary>
public abstract class ReplicaController<T> : KeyedController
    where T : class, IKubeObject
{
    private static readonly ClaimFilter<Pod> ActivePods = new() { MayAdopt = p => p.IsActive, MayRelease = p => p.IsActive };

    private readonly ILister<T> _sets;
    private readonly OwnedObjects<T, Pod> _pods;

    protected ReplicaController(ControllerContext context, string name)
        : base(context, name)
    {
        var sets = Watch<T>();
        _sets = sets.Lister;
        _pods = WatchOwned<T, Pod>(set => ViewOf(set).Spec?.Selector);
        EnqueueOnChange(sets);
        WaitForOwnWrites<T>();
        WaitForOwnWrites<Pod>();
    }

    /// <summary>The object as a ReplicaSet, with its own metadata.</summary>
    protected abstract ReplicaSet ViewOf(T owner);

    protected abstract T WithStatus(T owner, ReplicaSetStatus status);

    protected override async Task ReconcileAsync(string key, CancellationToken cancellationToken)
    {
        if (_sets.Get(key) is not { } owner) return;
        var set = ViewOf(owner);
        var (pods, upToDate) = await _pods.ClaimAsync(owner, ActivePods, cancellationToken);
        var plan = upToDate ? ReplicaSetPlan.For(set, pods, Related(owner), Now) : new ReplicaSetPlan(0, []);
        TraceStep.Current?.About(typeof(T).Name, owner.Namespace, owner.Name)
            .Say($"Counts the pods of {typeof(T).Name} {owner.Name}: {plan.Create} to create, {plan.Delete.Count} to delete.");
        var failure = plan.Create > 0
            ? await _pods.CreateAsync(owner, [.. Enumerable.Repeat(PodFromTemplate.Create(set.Spec?.Template, owner), plan.Create)],
                cancellationToken)
            : await _pods.DeleteAsync(owner, plan.Delete, cancellationToken);
        if (failure is StatusException { IsNamespaceTerminating: true }) failure = null;
        var updated = WithStatus(owner, ReplicaSetPlan.Status(set, pods, failure?.Message, plan.Create > 0, Now));
        // The view has only the fields that the kind stores: a ReplicationController does not count terminating pods.
        if (!Statuses.Same(set.Status, ViewOf(updated).Status!)) await Client.Resource<T>().UpdateStatusAsync(updated, cancellationToken);
        ContinueAfter(key, ReplicaSetPlan.NextAvailable(set, pods, Now) - Now);
        if (failure is not null) throw failure;
    }

    /// <summary>The pods of all sets of the same Deployment. As in Kubernetes, a set without a controller has none.</summary>
    private Pod[] Related(T owner) => owner.ControllerRef is { } deployment
        ? [.. _sets.OwnedBy(owner.Namespace, deployment.Uid).SelectMany(set => _pods.Lister.OwnedBy(set))]
        : [];
}
