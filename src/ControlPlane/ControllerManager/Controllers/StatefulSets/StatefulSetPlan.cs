using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.StatefulSets;

/// <summary>The next step of a StatefulSet. With OrderedReady it creates or deletes one pod at a time, and only if all pods before it are
/// available. With Parallel it creates and deletes pods at once. An update replaces up to <c>maxUnavailable</c> pods at a time.
/// </summary>
/// <param name="Create">The ordinals to create, with the revisions of their pods.</param>
public sealed record StatefulSetPlan(IReadOnlyList<(int Ordinal, string Revision)> Create, IReadOnlyList<Pod> Delete)
{
    /// <summary>The maximum number of pods that are created at once. A StatefulSet can ask for two billion.</summary>
    private const int Burst = 500;
    private static readonly StatefulSetPlan Wait = new([], []);

    /// <param name="pods">The pods of the StatefulSet.</param>
    /// <param name="current">The revision of ordinals below the partition.</param>
    /// <param name="update">The revision of the current template.</param>
    public static StatefulSetPlan For(StatefulSet set, IReadOnlyCollection<Pod> pods, string current, string update, DateTimeOffset now)
    {
        if (set.IsBeingDeleted) return Wait;
        var (first, count) = (set.Spec?.Ordinals?.Start ?? 0, set.Spec?.Replicas ?? 1);
        var ordered = set.Spec?.PodManagementPolicy != "Parallel";
        var byOrdinal =
            pods.Where(p => StatefulPods.OrdinalOf(set, p) is not null).ToDictionary(p => StatefulPods.OrdinalOf(set, p)!.Value);
        var partition = int.CreateSaturating((long)first + (set.Spec?.UpdateStrategy?.RollingUpdate?.Partition ?? 0));
        var end = int.CreateSaturating((long)first + count);
        var (create, delete) = (new List<(int, string)>(), new List<Pod>());
        for (var ordinal = first; ordinal < end; ordinal++)
        {
            var pod = byOrdinal.GetValueOrDefault(ordinal);
            if (pod is null) create.Add((ordinal, ordinal < partition && set.Spec?.UpdateStrategy?.Type != "OnDelete" ? current : update));
            else if (pod.IsTerminal && !pod.IsBeingDeleted) delete.Add(pod);
            else if (!ordered || IsAvailable(set, pod, now)) continue;
            if (ordered || create.Count == Burst) return new StatefulSetPlan(create, delete);
        }
        if (create.Count > 0 || delete.Count > 0) return new StatefulSetPlan(create, delete);
        var surplus = byOrdinal.Where(p => !StatefulPods.IsWanted(set, p.Key))
            .OrderByDescending(p => p.Key)
            .Select(p => p.Value)
            .ToList();
        if (surplus.Count > 0) return ScaleDown(set, surplus, byOrdinal, ordered, now);
        if (set.Spec?.UpdateStrategy?.Type == "OnDelete") return Wait;
        var next = Update(set, byOrdinal, partition, end, update, now);
        if (set.Spec?.UpdateStrategy?.RollingUpdate?.MaxUnavailable?.Resolve(count, roundUp: false) is not (> 1 and var most)) return next;
        var room = most - byOrdinal.Values.Count(p => !IsAvailable(set, p, now));
        // Without room, the next pod is still replaced if it is not ready. A broken update could otherwise not be undone.
        return new StatefulSetPlan([],
            [.. room > 0 ? Outdated(byOrdinal, partition, update).Take(room) : next.Delete.Where(p => !p.IsReady)]);
    }

    public static StatefulSetStatus Status(StatefulSet set, IReadOnlyCollection<Pod> pods, string current, string update,
        DateTimeOffset now)
    {
        var replicas = set.Spec?.Replicas ?? 1;
        var live = pods.Where(p => !p.IsTerminal).ToList();
        var (onCurrent, onUpdate) = (Count(current), Count(update));
        var ready = live.Count(p => p.IsReady);
        // When every pod has the update revision and is ready, it becomes the current revision.
        if (onUpdate == replicas && ready == replicas && live.Count == replicas) (current, onCurrent) = (update, onUpdate);
        return (set.Status ?? new StatefulSetStatus()) with
        {
            Replicas = live.Count,
            ReadyReplicas = ready,
            AvailableReplicas = live.Count(p => p.IsAvailable(set.Spec?.MinReadySeconds ?? 0, now)),
            CurrentReplicas = onCurrent,
            UpdatedReplicas = onUpdate,
            CurrentRevision = current,
            UpdateRevision = update,
            ObservedGeneration = set.Metadata?.Generation,
            CollisionCount = set.Status?.CollisionCount ?? 0,
        };

        int Count(string revision) =>
            live.Count(p => !p.IsBeingDeleted && p.Labels.GetValueOrDefault(StatefulPods.RevisionLabel) == revision);
    }

    /// <summary>
    /// Deletes the pod with the highest ordinal. With ordered management it waits while that pod is unavailable, unless it is the first
    /// unavailable one.
    /// </summary>
    private static StatefulSetPlan ScaleDown(StatefulSet set, List<Pod> surplus, Dictionary<int, Pod> pods, bool ordered,
        DateTimeOffset now)
    {
        if (!ordered) return new StatefulSetPlan([], [.. surplus.Where(p => !p.IsBeingDeleted)]);
        var last = surplus[0];
        var firstIdle = pods.OrderBy(p => p.Key).Select(p => p.Value).FirstOrDefault(p => !IsAvailable(set, p, now));
        return last.IsBeingDeleted || (!IsAvailable(set, last, now) && last != firstIdle) ? Wait : new StatefulSetPlan([], [last]);
    }

    /// <summary>Updates one pod at a time, starting with the highest ordinal. It waits while a pod is not available.</summary>
    private static StatefulSetPlan Update(StatefulSet set, Dictionary<int, Pod> pods, int partition, int end, string update,
        DateTimeOffset now)
    {
        for (var ordinal = end - 1; ordinal >= Math.Max(partition, 0); ordinal--)
        {
            if (!pods.TryGetValue(ordinal, out var pod)) return Wait;
            if (pod.Labels.GetValueOrDefault(StatefulPods.RevisionLabel) != update)
                return pod.IsBeingDeleted ? Wait : new StatefulSetPlan([], [pod]);
            if (!IsAvailable(set, pod, now)) return Wait;
        }
        return Wait;
    }

    private static IEnumerable<Pod> Outdated(Dictionary<int, Pod> pods, int partition, string update) =>
        pods.Where(p => p.Key >= partition).OrderByDescending(p => p.Key).Select(p => p.Value)
            .Where(p => !p.IsBeingDeleted && p.Labels.GetValueOrDefault(StatefulPods.RevisionLabel) != update);

    private static bool IsAvailable(StatefulSet set, Pod pod, DateTimeOffset now) =>
        pod.Phase == "Running" && !pod.IsBeingDeleted && pod.IsAvailable(set.Spec?.MinReadySeconds ?? 0, now);
}
