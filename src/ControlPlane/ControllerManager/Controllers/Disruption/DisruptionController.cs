using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Selectors;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Policy;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Controllers;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.Disruption;

/// <summary>Maintains the status of PodDisruptionBudgets.</summary>
public sealed class DisruptionController : KeyedController
{
    private readonly ILister<PodDisruptionBudget> _budgets;
    private readonly ILister<Pod> _pods;
    private readonly ILister<ReplicaSet> _replicaSets;
    private readonly ILister<Deployment> _deployments;
    private readonly ILister<StatefulSet> _statefulSets;
    private readonly ILister<ReplicationController> _replicationControllers;

    public DisruptionController(ControllerContext context)
        : base(context, "disruption-controller", workers: 2)
    {
        var budgets = Watch<PodDisruptionBudget>();
        var pods = Watch<Pod>();
        (_budgets, _pods) = (budgets.Lister, pods.Lister);
        (_replicaSets, _deployments) = (WatchScales<ReplicaSet>(), WatchScales<Deployment>());
        (_statefulSets, _replicationControllers) = (WatchScales<StatefulSet>(), WatchScales<ReplicationController>());
        EnqueueOnChange(budgets);
        pods.AddHandler(EnqueueBudgets, PodUpdated, EnqueueBudgets);
    }

    protected override async Task ReconcileAsync(string key, CancellationToken cancellationToken)
    {
        if (_budgets.Get(key) is not { } budget) return;
        var selector = Selector.From(budget.Spec?.Selector);
        var pods = _pods.InNamespace(budget.Namespace).Where(p => selector.Matches(p.Labels) && !p.IsTerminal).ToList();
        var status = DisruptionPlan.Status(budget, pods, Expected(pods), Now);
        if (!Statuses.Same(budget.Status, status))
            await Client.Resource<PodDisruptionBudget>().UpdateStatusAsync(budget with { Status = status }, cancellationToken);
        if (status.DisruptedPods is { Count: > 0 } waiting)
            EnqueueAt(key, waiting.Values.Min().Value.Plus(DisruptionPlan.EvictionTimeout));
    }

    /// <summary>The total number of pods that the controllers of these pods want, or null if one of them is unknown.</summary>
    private int? Expected(IReadOnlyCollection<Pod> pods)
    {
        var scales = new Dictionary<string, int>(StringComparer.Ordinal);
        foreach (var pod in pods)
        {
            if (ScaleOf(pod) is not { } scale) return null;
            scales[scale.Uid] = scale.Replicas;
        }
        return scales.Values.Sum();
    }

    private (string Uid, int Replicas)? ScaleOf(Pod pod)
    {
        if (pod.ControllerRef is not { } owner) return null;
        if (owner.Kind == "StatefulSet" && _statefulSets.Get(pod.Namespace, owner.Name) is { } stateful)
            return (stateful.Uid, stateful.Spec?.Replicas ?? 1);
        if (owner.Kind == "ReplicationController" && _replicationControllers.Get(pod.Namespace, owner.Name) is { } old)
            return (old.Uid, old.Spec?.Replicas ?? 1);
        if (owner.Kind != "ReplicaSet" || _replicaSets.Get(pod.Namespace, owner.Name) is not { } set) return null;
        return set.ControllerRef is { Kind: "Deployment" } above && _deployments.Get(pod.Namespace, above.Name) is { } deployment
            ? (deployment.Uid, deployment.Spec?.Replicas ?? 1)
            : (set.Uid, set.Spec?.Replicas ?? 1);
    }

    private ILister<T> WatchScales<T>()
        where T : class, IKubeObject
    {
        var owners = Watch<T>();
        owners.AddHandler(Enqueue, (old, now) => { if (old.Metadata?.Generation != now.Metadata?.Generation) Enqueue(now); }, Enqueue);
        return owners.Lister;

        void Enqueue(T owner)
        {
            foreach (var budget in _budgets.InNamespace(owner.Namespace)) Queue.Add(budget.Key);
        }
    }

    private void PodUpdated(Pod old, Pod now)
    {
        if (!old.Labels.SequenceEqual(now.Labels)) EnqueueBudgets(old);
        EnqueueBudgets(now);
    }

    private void EnqueueBudgets(Pod pod)
    {
        foreach (var budget in _budgets.InNamespace(pod.Namespace).Where(b => Selector.MayMatch(b.Spec?.Selector, pod.Labels)))
            Queue.Add(budget.Key);
    }
}
