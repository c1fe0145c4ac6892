using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.DaemonSets;

/// <summary>The rolling update of a DaemonSet. It expects that each node has the pods that it should have, apart from their revision.
/// </summary>
/// <param name="hash">The revision of the current template.</param>
internal sealed class DaemonRollout(DaemonSet set, string hash, DateTimeOffset now)
{
    /// <summary>Whether a node gets its new pod before the old one is deleted.</summary>
    public bool AllowsSurge => MaxSurge(desired: 1) > 0;

    /// <returns>The nodes that get a new pod now, and the old pods to delete.</returns>
    public (IEnumerable<string> Create, IEnumerable<Pod> Delete) Next(IReadOnlyCollection<Node> nodes, ILookup<string, Pod> byNode)
    {
        if (set.Spec?.UpdateStrategy?.Type == "OnDelete") return ([], []);
        var desired = nodes.Where(n => DaemonPods.Fits(set, n).ShouldRun).Select(n => n.Name).ToHashSet(StringComparer.Ordinal);
        var states = desired.Union(byNode.Select(node => node.Key)).Order(StringComparer.Ordinal)
            .Select(name => StateOf(name, desired.Contains(name), byNode[name])).ToList();
        if (MaxSurge(desired.Count) == 0) return ([], Replace(states, desired.Count));

        // As in Kubernetes, a surge waits until the old pods of deleted nodes are collected.
        var names = nodes.Select(n => n.Name).ToHashSet(StringComparer.Ordinal);
        return states.Exists(n => n is { Old: [_], New: [] } && !names.Contains(n.Name)) ? ([], []) : Surge(states, desired.Count);
    }

    /// <summary>The pods of one node that are not needed. With a surge, the old pod stays as long as it is ready and the new one is not
    /// available.</summary>
    /// <param name="running">The pods of the node, in the order in which they should be kept.</param>
    public IEnumerable<Pod> Surplus(List<Pod> running)
    {
        if (!AllowsSurge) return running.Skip(1);
        var updated = running.Find(p => DaemonPods.HashOf(p) == hash);
        var old = running.Find(p => DaemonPods.HashOf(p) != hash);
        if (updated is not null && old is not null && (!old.IsReady || IsAvailable(updated))) old = null;
        return running.Where(p => !ReferenceEquals(p, updated) && !ReferenceEquals(p, old));
    }

    /// <summary>Deletes all unavailable old pods, and as many others as maxUnavailable allows.</summary>
    private IEnumerable<Pod> Replace(List<NodeState> nodes, int desired)
    {
        var limit = set.Spec?.UpdateStrategy?.RollingUpdate?.MaxUnavailable?.Resolve(desired, roundUp: true) ?? 1;
        if (desired > 0) limit = Math.Max(limit, 1);
        var unavailable = nodes.Count(n => n.Old.Concat(n.New).ToList() is not [var only] || !IsAvailable(only));
        var old = nodes.Where(n => n is { Old: [_], New: [] }).Select(n => n.Old[0]).ToLookup(IsAvailable);
        return old[false].Concat(old[true].Take(limit - unavailable));
    }

    /// <summary>Adds a new pod beside each unavailable old one, and beside as many others as maxSurge allows.</summary>
    private (IEnumerable<string> Create, IEnumerable<Pod> Delete) Surge(List<NodeState> nodes, int desired)
    {
        var regular = nodes.FindAll(n => n.Old.Count <= 1 && n.New.Count <= 1);
        var surged = regular.Where(n => n is { Old: [_], New: [_] }).ToLookup(n => IsAvailable(n.New[0]), n => n.Old[0]);
        var surging = nodes.Count - regular.Count + surged[false].Count();
        var outdated = regular.FindAll(n => n is { Old: [_], New: [] });
        var toUpdate = outdated.Where(n => n.ShouldRun).ToLookup(n => IsAvailable(n.Old[0]), n => n.Name);

        // An available pod on a node that gets no new one is deleted only while more are available than desired.
        var toLeave = outdated.Where(n => !n.ShouldRun).Select(n => n.Old[0]).ToLookup(IsAvailable);
        var spare = regular.Count(n => n.Old.Concat(n.New).Take(1).Any(IsAvailable)) - desired;
        return (toUpdate[false].Concat(toUpdate[true].Take(MaxSurge(desired) - surging)),
            [.. surged[true], .. toLeave[false], .. toLeave[true].Take(spare)]);
    }

    private int MaxSurge(int desired) => set.Spec?.UpdateStrategy is { Type: not "OnDelete", RollingUpdate.MaxSurge: { } surge }
        ? surge.Resolve(desired, roundUp: true) ?? 0
        : 0;

    private NodeState StateOf(string name, bool shouldRun, IEnumerable<Pod> pods)
    {
        var byUpdated = pods.Where(p => !p.IsBeingDeleted).ToLookup(p => DaemonPods.IsUpdated(set, p, hash));
        return new NodeState(name, shouldRun, [.. byUpdated[false]], [.. byUpdated[true]]);
    }

    private bool IsAvailable(Pod pod) => pod.IsAvailable(set.Spec?.MinReadySeconds ?? 0, now);

    private sealed record NodeState(string Name, bool ShouldRun, List<Pod> Old, List<Pod> New);
}
