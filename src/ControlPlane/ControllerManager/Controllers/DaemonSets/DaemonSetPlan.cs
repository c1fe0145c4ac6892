using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Controllers.Pods;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.DaemonSets;

/// <summary>The next step of a DaemonSet: the pods to create and to delete.</summary>
public sealed class DaemonSetPlan
{
    /// <summary>The most pods that are created, and the most that are deleted, at once.</summary>
    private const int MaxPerReconcile = 250;

    private readonly List<string> _create = [];
    private readonly List<Pod> _delete = [];
    private readonly List<string> _failedOn = [];
    private readonly List<(string, string, string)> _events = [];

    public IReadOnlyList<Pod> Create { get; private set; } = [];

    public IReadOnlyList<Pod> Delete { get; private set; } = [];

    /// <summary>The nodes on which a failed pod is deleted. That extends their back-off.</summary>
    public IReadOnlyList<string> FailedOn => _failedOn;

    public IReadOnlyList<(string Type, string Reason, string Message)> Events => _events;

    /// <summary>When to try again, if a failed pod waits for the back-off of its node.</summary>
    public TimeSpan? RetryAfter { get; private set; }

    /// <param name="hash">The revision of the current template.</param>
    /// <param name="delays">The nodes that are in a back-off. An update still deletes their failed pods.</param>
    public static DaemonSetPlan For(DaemonSet set, IReadOnlyCollection<Node> nodes, IReadOnlyCollection<Pod> pods, string hash,
        DateTimeOffset now, IReadOnlyDictionary<string, TimeSpan>? delays = null)
    {
        var plan = new DaemonSetPlan();
        var byNode = ByNode(pods);
        var rollout = new DaemonRollout(set, hash, now);

        // 1. Give each node the pods that it should have.
        foreach (var node in nodes) plan.Manage(set, node, [.. byNode[node.Name]], rollout, delays?.GetValueOrDefault(node.Name));

        // 2. Delete the pods that wait for a node that is gone. The pod garbage collector deletes only scheduled ones.
        var names = nodes.Select(n => n.Name).ToHashSet(StringComparer.Ordinal);
        var withoutNode = byNode.Where(node => !names.Contains(node.Key)).SelectMany(node => node);
        plan._delete.AddRange(withoutNode.Where(p => !IsScheduled(p) && !p.IsBeingDeleted));

        // 3. If nothing else is to be done, continue the update.
        if (plan._create.Count == 0 && plan._delete.Count == 0)
        {
            var (create, delete) = rollout.Next(nodes, byNode);
            plan._create.AddRange(create);
            plan._delete.AddRange(delete);
        }

        plan.Create = new LazyPods<string>([.. plan._create.Take(MaxPerReconcile)], node => DaemonPods.Create(set, node, hash));
        plan.Delete = [.. plan._delete.Take(MaxPerReconcile)];
        return plan;
    }

    public static DaemonSetStatus Status(DaemonSet set, IReadOnlyCollection<Node> nodes, IReadOnlyCollection<Pod> pods, string hash,
        DateTimeOffset now)
    {
        var byNode = ByNode(pods);
        var byShouldRun = nodes.ToLookup(n => DaemonPods.Fits(set, n).ShouldRun, n => byNode[n.Name].FirstOrDefault());
        var desired = byShouldRun[true].Count();
        var scheduled = byShouldRun[true].OfType<Pod>().ToList();
        var available = scheduled.Count(p => p.IsAvailable(set.Spec?.MinReadySeconds ?? 0, now));
        return (set.Status ?? new DaemonSetStatus()) with
        {
            DesiredNumberScheduled = desired,
            CurrentNumberScheduled = scheduled.Count,
            NumberMisscheduled = byShouldRun[false].Count(p => p is not null),
            NumberReady = scheduled.Count(p => p.IsReady),
            NumberAvailable = available,
            NumberUnavailable = desired - available,
            UpdatedNumberScheduled = scheduled.Count(p => DaemonPods.IsUpdated(set, p, hash)),
        };
    }

    /// <summary>The pods of each node, scheduled and older ones first. Pods that have ended and are being deleted are left out.</summary>
    private static ILookup<string, Pod> ByNode(IEnumerable<Pod> pods) => pods
        .Where(p => !(p.IsTerminal && p.IsBeingDeleted) && DaemonPods.NodeOf(p) is not null)
        .OrderByDescending(IsScheduled)
        .ThenBy(p => p.Metadata?.CreationTimestamp?.Value)
        .ThenBy(p => p.Name, StringComparer.Ordinal)
        .ToLookup(p => DaemonPods.NodeOf(p)!, StringComparer.Ordinal);

    private static bool IsScheduled(Pod pod) => pod.Spec?.NodeName is { Length: > 0 };

    private void Manage(DaemonSet set, Node node, List<Pod> pods, DaemonRollout rollout, TimeSpan? delay)
    {
        var (shouldRun, mayStay) = DaemonPods.Fits(set, node);
        var remaining = pods.FindAll(p => !p.IsBeingDeleted);
        if (!mayStay)
        {
            _delete.AddRange(remaining);
            return;
        }

        foreach (var pod in remaining.Where(p => p.Phase == PodPhase.Succeeded))
        {
            _events.Add(("Normal", "SucceededDaemonPod",
                $"Found succeeded daemon pod {pod.Key} on node {node.Name}, will try to delete it"));
            _delete.Add(pod);
        }

        if (remaining.Find(p => p.Phase == PodPhase.Failed) is { } failed) DeleteFailed(failed, node.Name, delay);
        var running = remaining.FindAll(p => !p.IsTerminal);
        _delete.AddRange(rollout.Surplus(running));

        // Without a surge, a new pod is not created before the old one has ended, because both may need the same host ports.
        var isVacant = rollout.AllowsSurge ? running.Count == 0 : pods.Count == 0;
        if (shouldRun && isVacant) _create.Add(node.Name);
    }

    private void DeleteFailed(Pod pod, string node, TimeSpan? delay)
    {
        if (delay > TimeSpan.Zero)
        {
            RetryAfter = RetryAfter < delay ? RetryAfter : delay;
            return;
        }

        _events.Add(("Warning", "FailedDaemonPod", $"Found failed daemon pod {pod.Key} on node {node}, will try to kill it"));
        _delete.Add(pod);
        _failedOn.Add(node);
    }
}
