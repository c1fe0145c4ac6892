using System.Text.Json;
using MiniKube.ControlPlane.ControllerManager.Controllers.PodAutoscaling;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Selectors;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Autoscaling;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Policy;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Controllers;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.Disruption;

/// <summary>Maintains the status of PodDisruptionBudgets.</summary>
public sealed partial class DisruptionController : KeyedController
{
    /// <summary>Custom resources are not watched, so their scale is read again after this time.</summary>
    private static readonly TimeSpan ScaleRefreshInterval = TimeSpan.FromSeconds(30);

    /// <summary>The old status still allows evictions while a scale is being read.</summary>
    private static readonly TimeSpan ScaleTimeout = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(5);

    private readonly ScaleClient _scales;
    private readonly TimeProvider _time;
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
        (_scales, _time) = (new ScaleClient(Client, context.Time), context.Time);
        budgets.AddHandler(b => Queue.Add(b.Key), BudgetUpdated, b => Queue.CancelDelay(b.Key));
        Resync(budgets, b => Queue.Add(b.Key));
        pods.AddHandler(PodChanged, PodUpdated, pod => EnqueueBudgets(pod));
        pods.AddHandler(EnqueueIfDisrupted, (_, pod) => EnqueueIfDisrupted(pod), pod => Queue.CancelDelay(PodPrefix + pod.Key));
    }

    protected override Task ReconcileAsync(string key, CancellationToken cancellationToken) =>
        key.StartsWith(PodPrefix, StringComparison.Ordinal)
            ? CheckPodAsync(key, cancellationToken)
            : UpdateAsync(key, cancellationToken);

    private async Task UpdateAsync(string key, CancellationToken cancellationToken)
    {
        if (_budgets.Get(key) is not { } budget) return;
        var selector = Selector.From(budget.Spec?.Selector);
        var pods = _pods.InNamespace(budget.Namespace).Where(p => selector.Matches(p.Labels)).ToList();
        if (pods.Count == 0) Events.Event(budget, "Normal", "NoPods", "No matching pods found");
        PodDisruptionBudgetStatus status;
        try
        {
            var expected = DisruptionPlan.NeedsScale(budget) ? await ExpectedAsync(budget, pods, cancellationToken) : pods.Count;
            status = DisruptionPlan.Status(budget, pods, expected, Now);
            // Kubernetes' message names the namespace twice.
            foreach (var pod in DisruptionPlan.NotDeleted(budget, pods, Now))
                Events.Event(pod, "Warning", "NotDeleted",
                    $"Pod was expected by PDB {pod.Namespace}/{pod.Namespace} to be deleted but it wasn't");
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            if (e is not (StatusException or HttpRequestException or JsonException)) Log.BudgetFailed(e, key);
            // Whatever has failed, the old status must not go on allowing evictions.
            Events.Event(budget, "Warning", "CalculateExpectedPodCountFailed",
                $"Failed to calculate the number of expected pods: {e.Message}");
            status = DisruptionPlan.Failed(budget, e.Message, Now);
        }
        if (!Statuses.Same(budget.Status, status))
            await Client.Resource<PodDisruptionBudget>().UpdateStatusAsync(budget with { Status = status }, cancellationToken);
        if (status.DisruptedPods is { Count: > 0 } waiting && DisruptionPlan.FailureOf(budget with { Status = status }) is null)
            EnqueueAt(key, waiting.Values.Min().Value.Plus(DisruptionPlan.EvictionTimeout));
    }

    /// <summary>The total number of pods that the controllers of these pods want. The number of pods themselves would shrink with each
    /// eviction.</summary>
    /// <exception cref="StatusException">A controller does not exist, or has no scale.</exception>
    private async Task<int> ExpectedAsync(PodDisruptionBudget budget, List<Pod> pods, CancellationToken cancellationToken)
    {
        var scales = new Dictionary<string, int>(StringComparer.Ordinal);
        var owned = pods.Where(p => p.ControllerRef is not null).OrderBy(p => p.Name, StringComparer.Ordinal);
        foreach (var pod in owned.DistinctBy(p => p.ControllerRef!.Uid))
        {
            var (uid, replicas) = CachedScale(budget.Namespace, pod.ControllerRef!) ?? await ReadScaleAsync(budget, pod, cancellationToken);
            scales[uid] = replicas;
        }
        if (pods.Exists(p => p.ControllerRef is null))
            Events.Event(budget, "Warning", "UnmanagedPods",
                $"Pods selected by this PodDisruptionBudget (selector: {GoText.Of(budget.Spec?.Selector)}) were found to be unmanaged. "
                + "As a result, the status of the PDB cannot be calculated correctly, which may result in undefined behavior. "
                + "To account for these pods please set \".spec.minAvailable\" field of the PDB to an integer value.");
        return (int)Math.Min(scales.Values.Sum(replicas => (long)replicas), int.MaxValue);
    }

    private (string Uid, int Replicas)? CachedScale(string ns, OwnerReference owner) =>
        Find(_statefulSets, ns, owner) is { } stateful ? (stateful.Uid, stateful.Spec?.Replicas ?? 1)
        : Find(_replicationControllers, ns, owner) is { } old ? (old.Uid, old.Spec?.Replicas ?? 1)
        : Find(_replicaSets, ns, owner) is not { } set ? null
        : Find(_deployments, ns, set.ControllerRef) is { } deployment ? (deployment.Uid, deployment.Spec?.Replicas ?? 1)
        : (set.Uid, set.Spec?.Replicas ?? 1);

    private static T? Find<T>(ILister<T> objects, string ns, OwnerReference? owner)
        where T : class, IKubeObject =>
        owner is not null && objects.Get(ns, owner.Name) is { } found && found.Uid == owner.Uid ? found : null;

    private async Task<(string Uid, int Replicas)> ReadScaleAsync(PodDisruptionBudget budget, Pod pod, CancellationToken cancellationToken)
    {
        EnqueueAfter(budget.Key, ScaleRefreshInterval);
        var owner = pod.ControllerRef!;
        using var timeout = new CancellationTokenSource(ScaleTimeout, _time);
        using var limited = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            var scale = await FindScaleAsync(budget.Namespace, owner, limited.Token);
            return scale is not null && scale.Metadata?.Uid == owner.Uid
                ? (owner.Uid, scale.Spec?.Replicas ?? 0)
                : throw ApiErrors.BadRequest($"found no controllers for pod \"{pod.Name}\"");
        }
        catch (OperationCanceledException e) when (timeout.IsCancellationRequested)
        {
            throw new HttpRequestException($"timed out reading the scale of {owner.Kind} \"{owner.Name}\"", e);
        }
    }

    /// <returns>Null if the owner does not exist.</returns>
    private async Task<Scale?> FindScaleAsync(string ns, OwnerReference owner, CancellationToken cancellationToken)
    {
        var target = new ScaleTargetReference { ApiVersion = owner.ApiVersion, Kind = owner.Kind, Name = owner.Name };
        var resource = await _scales.ResourceTypeOfAsync(target, cancellationToken)
            ?? throw ApiErrors.BadRequest($"no matches for kind \"{owner.Kind}\" in version \"{owner.ApiVersion}\"");
        try
        {
            return await _scales.GetAsync(ns, target, cancellationToken);
        }
        catch (StatusException e) when (e.IsNotFound)
        {
            if (await _scales.HasScaleAsync(resource, cancellationToken)) return null;
            throw ApiErrors.BadRequest($"{resource.GroupResource} does not implement the scale subresource");
        }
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

    /// <summary>Checks a new status again, because the last reconcile may have compared its result with an older one. A failure, or a new
    /// scale from the server, is checked after a delay. Otherwise a scale that differs in each response would cause a loop.</summary>
    private void BudgetUpdated(PodDisruptionBudget old, PodDisruptionBudget now)
    {
        var sameSpec = old.Uid == now.Uid && old.Metadata?.Generation == now.Metadata?.Generation;
        var mayLoop = DisruptionPlan.FailureOf(now) is not null
            || (old.Status?.ExpectedPods != now.Status?.ExpectedPods && ReadsScale(now));
        Queue.AddAfter(now.Key, sameSpec && mayLoop ? RetryDelay : TimeSpan.Zero);
    }

    private bool ReadsScale(PodDisruptionBudget budget) => DisruptionPlan.NeedsScale(budget) && _pods.InNamespace(budget.Namespace).Any(p =>
        p.ControllerRef is { } owner && CachedScale(p.Namespace, owner) is null && Selector.MayMatch(budget.Spec?.Selector, p.Labels));

    private void PodUpdated(Pod old, Pod now)
    {
        if (!old.Labels.SequenceEqual(now.Labels)) EnqueueBudgets(old);
        PodChanged(now);
    }

    private void PodChanged(Pod pod)
    {
        if (EnqueueBudgets(pod) > 1) Queue.Add(PodPrefix + pod.Key);
    }

    private async Task CheckPodAsync(string key, CancellationToken cancellationToken)
    {
        await ResetIfStaleAsync(key, cancellationToken);
        if (_pods.Get(key[PodPrefix.Length..]) is not { } pod) return;
        var budgets = _budgets.InNamespace(pod.Namespace).Where(b => Selector.From(b.Spec?.Selector).Matches(pod.Labels)).ToList();
        if (budgets.Count < 2) return;
        var first = budgets.Select(b => b.Name).Min(StringComparer.Ordinal);
        Events.Event(pod, "Warning", "MultiplePodDisruptionBudgets",
            $"Pod \"{pod.Namespace}\"/\"{pod.Name}\" matches multiple PodDisruptionBudgets.  Chose \"{first}\" arbitrarily.");
    }

    /// <returns>The number of budgets that may select the pod.</returns>
    private int EnqueueBudgets(Pod pod)
    {
        var budgets = _budgets.InNamespace(pod.Namespace).Where(b => Selector.MayMatch(b.Spec?.Selector, pod.Labels)).ToList();
        foreach (var budget in budgets) Queue.Add(budget.Key);
        return budgets.Count;
    }
}
