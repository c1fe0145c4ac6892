using MiniKube.ControlPlane.ControllerManager.Controllers.Disruption;
using MiniKube.ControlPlane.ControllerManager.Controllers.NodeLifecycle;
using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Selectors;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Batch;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Policy;
using KubeNode = MiniKube.Machinery.Api.Types.Core.Node;

namespace MiniKube.Testing.Host.Rehearsing;

/// <summary>Why no node can run a pod, as the scheduler has found in its last attempt.</summary>
internal sealed record Rejection(string Message, IReadOnlySet<(string Plugin, RejectionKind Kind)> Causes);

/// <summary>The state of the copy at one moment. A workload is the pods of one controller, and is named like <c>Deployment shop/web</c>.
/// </summary>
internal sealed class Moment
{
    private readonly Dictionary<(string Node, string Resource), Quantity> _requested = [];

    public required List<Pod> Pods { get; init; }

    public required Dictionary<string, KubeNode> Nodes { get; init; }

    /// <summary>The controllers that the copy has, by UID.</summary>
    public required Dictionary<string, IKubeObject> Owners { get; init; }

    public List<PodDisruptionBudget> Budgets { get; init; } = [];

    /// <summary>By the key of each claim, its volume. The volume is null if the claim is not bound, or the copy lacks the volume.</summary>
    public Dictionary<string, (PersistentVolumeClaim Claim, PersistentVolume? Volume)> Claims { get; init; } = [];

    /// <summary>By the UID of the pod.</summary>
    public Dictionary<string, Rejection> Rejections { get; init; } = [];

    public ILookup<string, Pod> Workloads => field ??= Pods.ToLookup(WorkloadOf, StringComparer.Ordinal);

    public Dictionary<string, Pod> PodsByUid => field ??= Pods.ToDictionary(pod => pod.Uid, StringComparer.Ordinal);

    /// <summary>The number of pods that serve, without those that belong to one node.</summary>
    public int Serving => Pods.Count(pod => Serves(pod) && !IsPerNode(pod));

    /// <summary>The names of the volumes that pods on dead nodes use.</summary>
    public HashSet<string> VolumesOnDeadNodes =>
        field ??= [.. Pods.Where(IsOnDeadNode).SelectMany(VolumesOf).Select(volume => volume.Name)];

    /// <summary>The controllers, by the UID of what controls them.</summary>
    public ILookup<string?, IKubeObject> Controlled => field ??= Owners.Values.ToLookup(o => o.ControllerRef?.Uid, StringComparer.Ordinal);

    private ILookup<string, Pod> PodsByNode => field ??= Pods.Where(pod => !pod.IsTerminal).ToLookup(NodeOf, StringComparer.Ordinal);

    public static async Task<Moment> ReadAsync(CopyStore store, IReadOnlyDictionary<string, Rejection> rejections,
        CancellationToken cancellationToken)
    {
        await store.CatchUpAsync(cancellationToken);
        IKubeObject[] owners =
        [
            .. await store.ListAsync<Deployment>(cancellationToken), .. await store.ListAsync<ReplicaSet>(cancellationToken),
            .. await store.ListAsync<StatefulSet>(cancellationToken), .. await store.ListAsync<DaemonSet>(cancellationToken),
            .. await store.ListAsync<Job>(cancellationToken), .. await store.ListAsync<ReplicationController>(cancellationToken),
        ];
        var volumes = (await store.ListAsync<PersistentVolume>(cancellationToken)).ToDictionary(v => v.Name, StringComparer.Ordinal);
        return new Moment
        {
            Pods = (await store.ListAsync<Pod>(cancellationToken)).FindAll(pod => !IsOnlyForBudgets(pod)),
            Nodes = (await store.ListAsync<KubeNode>(cancellationToken)).ToDictionary(node => node.Name, StringComparer.Ordinal),
            Owners = owners.DistinctBy(owner => owner.Uid).ToDictionary(owner => owner.Uid, StringComparer.Ordinal),
            Budgets = await store.ListAsync<PodDisruptionBudget>(cancellationToken),
            Claims = (await store.ListAsync<PersistentVolumeClaim>(cancellationToken)).ToDictionary(claim => claim.Key,
                claim => (claim, volumes.GetValueOrDefault(claim.Spec?.VolumeName ?? "")), StringComparer.Ordinal),
            Rejections = rejections.ToDictionary(rejection => rejection.Key, rejection => rejection.Value),
        };
    }

    public static bool IsPerNode(Pod pod) => pod.ControllerRef?.Kind is "DaemonSet" or "Node" || MirrorPod.Is(pod);

    public static string NodeOf(Pod pod) => pod.Spec?.NodeName ?? "";

    /// <summary>Whether the pod waits for a node.</summary>
    public static bool IsUnplaced(Pod pod) => pod.IsActive && NodeOf(pod).Length == 0;

    public string WorkloadOf(Pod pod) => pod.ControllerRef switch
    {
        null or { Kind: "Node" } => $"Pod {pod.Key}",
        { Kind: "ReplicaSet" } when OwnerOf(pod)?.ControllerRef is { } above => $"{above.Kind} {pod.Namespace}/{above.Name}",
        var owner => $"{owner.Kind} {pod.Namespace}/{owner.Name}",
    };

    public IKubeObject? OwnerOf(IKubeObject owned) => Owners.GetValueOrDefault(owned.ControllerRef?.Uid ?? "");

    /// <summary>Whether the pod has a controller that the copy lacks, such as an operator.</summary>
    public bool LacksController(Pod pod) => pod.ControllerRef is not null && !IsPerNode(pod) && OwnerOf(pod) is null;

    public bool LacksVolume(Pod pod) => PodClaim.Of(pod).Any(used => Claims.GetValueOrDefault($"{pod.Namespace}/{used.Name}")
        is { Claim: null } or { Claim.Spec.VolumeName.Length: > 0, Volume: null });

    public Quantity Requested(string node, string resource) => _requested.TryGetValue((node, resource), out var known) ? known
        : _requested[(node, resource)] = PodsByNode[node].Aggregate(Quantity.Zero,
            (sum, pod) => sum + PodResources.Requests(pod).GetValueOrDefault(resource, Quantity.Zero));

    public bool IsOnDeadNode(Pod pod) => Nodes.TryGetValue(NodeOf(pod), out var node) && Takeover.IsDead(node);

    public bool Serves(Pod pod) => pod is { IsReady: true, IsActive: true } && !IsOnDeadNode(pod);

    public IEnumerable<PersistentVolume> VolumesOf(Pod pod) =>
        PodClaim.Of(pod).Select(used => Claims.GetValueOrDefault($"{pod.Namespace}/{used.Name}").Volume).OfType<PersistentVolume>();

    /// <summary>The UIDs of the objects that a component has yet to act on.</summary>
    public IEnumerable<string> Outstanding()
    {
        var owned = Pods.ToLookup(pod => pod.ControllerRef?.Uid ?? "", StringComparer.Ordinal);
        IEnumerable<IKubeObject> waiting =
        [
            .. Pods.Where(IsOutstanding),
            .. Nodes.Values.Where(AwaitsTaint),
            .. Owners.Values.Where(owner => !owner.IsBeingDeleted && IsOutstanding(owner, owned[owner.Uid])),
            .. Budgets.Where(budget => budget.Status?.Conditions is not { Count: > 0 } || LagsBehind(budget)),
        ];
        return waiting.Select(o => o.Uid);
    }

    private static bool IsOnlyForBudgets(Pod pod) => pod.IsTerminal && NodeOf(pod).Length == 0;

    private static bool IsUnseen(IKubeObject changed, long? observed) => (observed ?? 0) < changed.Metadata?.Generation;

    private static bool IsOutstanding(IKubeObject owner, IEnumerable<Pod> pods) => owner switch
    {
        Deployment deployment => IsUnseen(owner, deployment.Status?.ObservedGeneration),
        DaemonSet set => IsUnseen(owner, set.Status?.ObservedGeneration),
        ReplicaSet set => pods.Count(pod => pod.IsActive) != set.Spec?.Replicas
            && set.Status?.Conditions?.Any(c => c.Type == "ReplicaFailure") != true,
        ReplicationController set => pods.Count(pod => pod.IsActive) != set.Spec?.Replicas
            && set.Status?.Conditions?.Any(c => c.Type == "ReplicaFailure") != true,
        StatefulSet set =>
            IsUnseen(owner, set.Status?.ObservedGeneration) || (pods.Count() < set.Spec?.Replicas && pods.All(p => p.IsReady)),
        Job job => pods.Count(pod => pod.IsActive) != (job.Status?.Active ?? 0),
        _ => false,
    };

    private bool LagsBehind(PodDisruptionBudget budget) => budget is { Status.DisruptionsAllowed: 0, Spec.Selector: { } selector }
        && Selector.From(selector) is var selects
        && Pods.Count(pod => pod.Namespace == budget.Namespace && selects.Matches(pod.Labels) && Serves(pod)) > budget.Status.CurrentHealthy
        && budget.Status.ExpectedPods > 0 && DisruptionPlan.FailureOf(budget) is null;

    private bool AwaitsTaint(KubeNode node) => Takeover.IsDead(node) && !NodeTaintPlan.HasNoExecute(node)
        && !EvictionPace.AllZonesAreDown(Nodes.Values) && !EvictionPace.For(node, Nodes.Values, new()).Stopped;

    private bool IsOutstanding(Pod pod) =>
        IsUnplaced(pod) ? pod.Condition("PodScheduled") is null || pod.Status?.NominatedNodeName is { Length: > 0 }
        : IsOnDeadNode(pod) ? pod.IsReady && NodeConditionPlan.IsMarkedSilent(Nodes[NodeOf(pod)])
        : pod.IsBeingDeleted ? !pod.IsTerminal || pod.GracePeriodSeconds > 0
        : !pod.IsTerminal && !pod.IsReady && !pod.Annotations.ContainsKey(Takeover.NeverReady);
}
