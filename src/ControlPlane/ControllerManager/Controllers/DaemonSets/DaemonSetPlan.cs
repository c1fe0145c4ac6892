using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Controllers.Pods;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.DaemonSets;

/// <summary>The next step of a DaemonSet: the pods to create and to delete.</summary>
public sealed record DaemonSetPlan(IReadOnlyList<Pod> Create, IReadOnlyList<Pod> Delete,
    IReadOnlyList<(string Reason, string Message)> Events)
{
    /// <param name="hash">The revision of the current template.</param>
    /// <param name="isBackingOff">Whether the deletion of terminated pods has to wait. An update still deletes them.</param>
    public static DaemonSetPlan For(DaemonSet set, IReadOnlyCollection<Node> nodes, IReadOnlyCollection<Pod> pods, string hash,
        DateTimeOffset now, bool isBackingOff = false)
    {
        var (create, delete, events) = (new List<Node>(), new List<Pod>(), new List<(string, string)>());
        var plan = new DaemonSetPlan(new LazyPods<Node>(create, node => DaemonPods.Create(set, node, hash)), delete, events);
        var byNode = pods.ToLookup(p => DaemonPods.NodeOf(p) ?? "", StringComparer.Ordinal);
        var surge = DaemonSurge.Of(set, nodes.Count(n => DaemonPods.Fits(set, n).ShouldRun), hash, now);
        foreach (var node in nodes)
        {
            var (shouldRun, mayStay) = DaemonPods.Fits(set, node);
            var here = byNode[node.Name].Where(p => !p.IsBeingDeleted).ToList();
            foreach (var ended in here.Where(p => p.IsTerminal && mayStay && !isBackingOff))
            {
                events.Add(ended.Phase == "Failed"
                    ? ("FailedDaemonPod", $"Found failed daemon pod {ended.Key} on node {node.Name}, will try to kill it")
                    : ("SucceededDaemonPod", $"Found succeeded daemon pod {ended.Key} on node {node.Name}, will try to delete it"));
                delete.Add(ended);
            }
            var running = here.Where(p => !p.IsTerminal)
                .OrderByDescending(p => p.Spec?.NodeName is { Length: > 0 })
                .ThenBy(p => p.Metadata?.CreationTimestamp?.Value)
                .ToList();
            if (!mayStay) delete.AddRange(here);
            else if (running.Count > 1) delete.AddRange(surge?.Surplus(running) ?? running.Skip(1));
            // A new pod is not created before the old one has ended, because both may need the same host ports.
            else if (running.Count == 0 && shouldRun && byNode[node.Name].All(p => p.IsTerminal && p.IsBeingDeleted)) create.Add(node);
        }
        var names = nodes.Select(n => n.Name).ToHashSet(StringComparer.Ordinal);
        delete.AddRange(
            pods.Where(p => !p.IsBeingDeleted && p.Spec?.NodeName is null or "" && DaemonPods.NodeOf(p) is { } node
                && !names.Contains(node)));
        if (create.Count > 0 || delete.Count > 0) return plan;
        delete.AddRange(Misplaced(set, nodes, byNode, hash, now));
        if (surge is null) delete.AddRange(Outdated(set, nodes, byNode, hash, now));
        else create.AddRange(surge.Next([.. nodes.Where(n => DaemonPods.Fits(set, n).ShouldRun).Select(n => (n, Running(n)))]));
        return plan;

        IReadOnlyList<Pod> Running(Node node) => [.. byNode[node.Name].Where(p => !p.IsBeingDeleted)];
    }

    public static DaemonSetStatus Status(DaemonSet set, IReadOnlyCollection<Node> nodes, IReadOnlyCollection<Pod> pods, string hash,
        DateTimeOffset now)
    {
        var (desired, current, misplaced, ready, available, updated) = (0, 0, 0, 0, 0, 0);
        var byNode = pods.Where(p => !p.IsBeingDeleted).ToLookup(p => DaemonPods.NodeOf(p) ?? "", StringComparer.Ordinal);
        foreach (var node in nodes)
        {
            var pod = byNode[node.Name].OrderBy(p => p.Metadata?.CreationTimestamp?.Value).FirstOrDefault();
            if (!DaemonPods.Fits(set, node).ShouldRun)
            {
                if (pod is not null) misplaced++;
                continue;
            }
            desired++;
            if (pod is null) continue;
            current++;
            if (pod.IsReady) ready++;
            if (pod.IsAvailable(set.Spec?.MinReadySeconds ?? 0, now)) available++;
            if (pod.Labels.GetValueOrDefault(DaemonPods.HashLabel) == hash) updated++;
        }
        return (set.Status ?? new DaemonSetStatus()) with
        {
            DesiredNumberScheduled = desired,
            CurrentNumberScheduled = current,
            NumberMisscheduled = misplaced,
            NumberReady = ready,
            NumberAvailable = available,
            NumberUnavailable = desired - available,
            UpdatedNumberScheduled = updated,
            ObservedGeneration = set.Metadata?.Generation,
        };
    }

    /// <summary>The pods of older templates on nodes that get no new one. Available pods are deleted only while more are
    /// available than desired.</summary>
    private static IEnumerable<Pod> Misplaced(DaemonSet set, IReadOnlyCollection<Node> nodes, ILookup<string, Pod> byNode, string hash,
        DateTimeOffset now)
    {
        if (set.Spec?.UpdateStrategy?.Type == "OnDelete") return [];
        var others = nodes.Where(n => !DaemonPods.Fits(set, n).ShouldRun).ToList();
        var old = others.SelectMany(n => byNode[n.Name])
            .Where(p => !p.IsBeingDeleted && p.Labels.GetValueOrDefault(DaemonPods.HashLabel) != hash).ToLookup(IsAvailable);
        var spare = nodes.Count(n => byNode[n.Name].Any(IsAvailable)) - (nodes.Count - others.Count);
        return old[false].Concat(old[true].Take(spare));

        bool IsAvailable(Pod pod) => !pod.IsBeingDeleted && pod.IsAvailable(set.Spec?.MinReadySeconds ?? 0, now);
    }

    /// <summary>
    /// The pods of older templates that can be deleted now: all unavailable ones, and as many others as maxUnavailable allows.
    /// </summary>
    private static IEnumerable<Pod> Outdated(DaemonSet set, IReadOnlyCollection<Node> nodes, ILookup<string, Pod> byNode, string hash,
        DateTimeOffset now)
    {
        if (set.Spec?.UpdateStrategy?.Type == "OnDelete") return [];
        var wanted = nodes.Where(n => DaemonPods.Fits(set, n).ShouldRun).ToList();
        var pods = wanted.Select(n => byNode[n.Name].FirstOrDefault(p => !p.IsBeingDeleted)).ToList();
        var minReady = set.Spec?.MinReadySeconds ?? 0;
        var old = pods.OfType<Pod>().Where(p => p.Labels.GetValueOrDefault(DaemonPods.HashLabel) != hash).ToList();
        var unavailable = pods.Count(p => p is null || !p.IsAvailable(minReady, now));
        var allowed = Math.Max(1, (set.Spec?.UpdateStrategy?.RollingUpdate?.MaxUnavailable ?? 1).Resolve(wanted.Count, roundUp: true) ?? 1);
        var idle = old.Where(p => !p.IsAvailable(minReady, now)).ToList();
        return [.. idle, .. old.Except(idle).Take(Math.Max(0, allowed - unavailable))];
    }
}
