using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Selectors;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Policy;
using KubeNode = MiniKube.Machinery.Api.Types.Core.Node;

namespace MiniKube.Testing.Host.Rehearsing;

/// <summary>Why no node can run a pod, as the scheduler has found in its last attempt.</summary>
internal sealed record Rejection(string Message, IReadOnlySet<(string Plugin, RejectionKind Kind)> Causes);

/// <summary>The state of the copy at one time. A workload is the pods of one controller, and is named like <c>Deployment shop/web</c>.
/// </summary>
internal sealed class CopySnapshot
{
    private readonly Dictionary<(string Node, string Resource), Quantity> _requested = [];

    public required List<Pod> Pods { get; init; }

    public required Dictionary<string, KubeNode> Nodes { get; init; }

    /// <summary>The controllers that the copy has, by UID.</summary>
    public required Dictionary<string, IKubeObject> Owners { get; init; }

    public List<PodDisruptionBudget> Budgets { get; init; } = [];

    /// <summary>By the key of each claim, its volume. The volume is null if the claim is not bound, or the copy lacks the volume.</summary>
    public Dictionary<string, (PersistentVolumeClaim Claim, PersistentVolume? Volume)> Claims { get; init; } = [];

    /// <summary>The names of the volumes that can be attached to only one node at a time.</summary>
    public HashSet<string> Disks { get; init; } = [];

    /// <summary>By the UID of the pod.</summary>
    public Dictionary<string, Rejection> Rejections { get; init; } = [];

    /// <summary>By the UID of the owner whose last pod was refused.</summary>
    public Dictionary<string, Refusal> Refusals { get; init; } = [];

    public ILookup<string, Pod> Workloads => field ??= Pods.ToLookup(WorkloadOf, StringComparer.Ordinal);

    public Dictionary<string, Pod> PodsByUid => field ??= Pods.ToDictionary(pod => pod.Uid, StringComparer.Ordinal);

    /// <summary>The number of pods that serve, without those that belong to one node.</summary>
    public int Serving => Pods.Count(pod => Serves(pod) && !IsPerNode(pod));

    public ILookup<string, Pod> PodsByNode => field ??= Pods.Where(pod => !pod.IsTerminal).ToLookup(NodeOf, StringComparer.Ordinal);

    private ILookup<string, Pod> PodsByNamespace => field ??= Pods.ToLookup(pod => pod.Namespace, StringComparer.Ordinal);

    private ILookup<string, (PodDisruptionBudget Budget, Selector Selector)> BudgetsByNamespace => field ??= Budgets
        .Where(budget => budget.Spec?.Selector is not null)
        .ToLookup(budget => budget.Namespace, budget => (budget, Selector.From(budget.Spec!.Selector)), StringComparer.Ordinal);

    public static bool IsPerNode(Pod pod) => OwnerReferenceOf(pod)?.Kind is "DaemonSet" or "Node" || MirrorPod.Is(pod);

    public static string NodeOf(Pod pod) => pod.Spec?.NodeName ?? "";

    /// <summary>Whether the pod waits for a node.</summary>
    public static bool IsUnplaced(Pod pod) => pod.IsActive && NodeOf(pod).Length == 0;

    /// <summary>The pod's controller, or else its first owner. Some operators do not mark themselves as the controller.</summary>
    public static OwnerReference? OwnerReferenceOf(Pod pod) =>
        pod.ControllerRef ?? (pod.Metadata?.OwnerReferences is [var first, ..] ? first : null);

    /// <param name="owner">The pod's controller, if the copy has it.</param>
    public static string WorkloadOf(Pod pod, IKubeObject? owner) => OwnerReferenceOf(pod) switch
    {
        null or { Kind: "Node" } => $"Pod {pod.Key}",
        { Kind: "ReplicaSet" } when owner?.ControllerRef is { } above => $"{above.Kind} {pod.Namespace}/{above.Name}",
        var direct => $"{direct.Kind} {pod.Namespace}/{direct.Name}",
    };

    public string WorkloadOf(Pod pod) => WorkloadOf(pod, OwnerOf(pod));

    public IKubeObject? OwnerOf(IKubeObject owned) => Owners.GetValueOrDefault(owned.ControllerRef?.Uid ?? "");

    /// <summary>Whether the pod has an owner that the copy lacks, such as an operator.</summary>
    public bool LacksController(Pod pod) => OwnerReferenceOf(pod) is not null && !IsPerNode(pod) && OwnerOf(pod) is null;

    /// <summary>The node that the template of the pod names, or null.</summary>
    public string? FixedNodeOf(Pod pod) => AdmittedSpec.TemplateOf(OwnerOf(pod))?.Spec?.NodeName is { Length: > 0 } node ? node : null;

    public bool LacksVolume(Pod pod) => PodClaim.Of(pod).Any(used => Claims.GetValueOrDefault($"{pod.Namespace}/{used.Name}")
        is { Claim: null } or { Claim.Spec.VolumeName.Length: > 0, Volume: null });

    public Quantity Requested(string node, string resource) => _requested.TryGetValue((node, resource), out var known) ? known
        : _requested[(node, resource)] = PodsByNode[node].Aggregate(Quantity.Zero,
            (sum, pod) => sum + PodResources.Requests(pod).GetValueOrDefault(resource, Quantity.Zero));

    public bool IsOnDeadNode(Pod pod) => Nodes.TryGetValue(NodeOf(pod), out var node) && ObjectAdapter.IsDead(node);

    public bool Serves(Pod pod) => pod is { IsReady: true, IsActive: true } && !IsOnDeadNode(pod);

    public IEnumerable<PersistentVolume> VolumesOf(Pod pod) =>
        PodClaim.Of(pod).Select(used => Claims.GetValueOrDefault($"{pod.Namespace}/{used.Name}").Volume).OfType<PersistentVolume>();

    public IEnumerable<PersistentVolume> DisksOf(Pod pod) => VolumesOf(pod).Where(volume => Disks.Contains(volume.Name));

    public IEnumerable<Pod> PodsIn(string ns) => PodsByNamespace[ns];

    public IEnumerable<PodDisruptionBudget> BudgetsOf(Pod pod) =>
        BudgetsByNamespace[pod.Namespace].Where(entry => entry.Selector.Matches(pod.Labels)).Select(entry => entry.Budget);

    public IEnumerable<Pod> PodsOf(PodDisruptionBudget budget)
    {
        var selector = Selector.From(budget.Spec?.Selector);
        return PodsIn(budget.Namespace).Where(pod => selector.Matches(pod.Labels));
    }

    public Refusal? RefusalOf(string workload) => Refusals.Values.FirstOrDefault(refusal => refusal.Workload == workload);
}
