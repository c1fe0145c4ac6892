using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.StatefulSets;

/// <summary>What happens to the pod of an ordinal that a StatefulSet should have.</summary>
public enum ReplicaAction
{
    Create,

    /// <summary>The pod has ended. It is created again when it is gone.</summary>
    Delete,

    /// <summary>The pod is not available yet, or is being deleted.</summary>
    Wait,

    /// <summary>The pod's labels, its volumes and the owners of its claims are corrected, if necessary.</summary>
    Verify,
}

/// <param name="Pod">Null if it is to be created.</param>
/// <param name="Revision">The revision that a new pod gets.</param>
public sealed record Replica(int Ordinal, Pod? Pod, string Revision, ReplicaAction Action);

/// <summary>The next step of a StatefulSet, in the order of the members. With OrderedReady it ends at the first pod that is not available.
/// With Parallel only an update waits for pods.</summary>
/// <param name="Replicas">The wanted ordinals, in ascending order.</param>
/// <param name="Condemned">The pods with other ordinals. The owners of their claims are corrected before any of them is deleted.</param>
/// <param name="ScaleDown">The condemned pods to delete.</param>
/// <param name="Outdated">The pods to delete for an update.</param>
public sealed record StatefulSetPlan(IReadOnlyList<Replica> Replicas, IReadOnlyList<Pod> Condemned, IReadOnlyList<Pod> ScaleDown,
    IReadOnlyList<Pod> Outdated)
{
    /// <summary>The most pods that are created at once. A StatefulSet can ask for two billion.</summary>
    private const int MaxCreations = 500;

    /// <param name="pods">The pods of the StatefulSet.</param>
    /// <param name="current">The revision from before the update.</param>
    /// <param name="update">The revision of the current template.</param>
    /// <param name="hasBudget">Whether the feature gate MaxUnavailableStatefulSet is on.</param>
    public static StatefulSetPlan For(StatefulSet set, IReadOnlyCollection<Pod> pods, string current, string update, DateTimeOffset now,
        bool hasBudget = true)
    {
        var replicas = new List<Replica>();
        var plan = new StatefulSetPlan(replicas, [], [], []);
        if (set.IsBeingDeleted) return plan;
        var isOrdered = IsOrdered(set);
        var byOrdinal = pods.Where(p => StatefulPods.OrdinalOf(set, p) is not null)
            .ToLookup(p => StatefulPods.OrdinalOf(set, p)!.Value);

        // 1. Create the missing pods, and delete those that have ended.
        var first = set.Spec?.Ordinals?.Start ?? 0;
        var end = int.CreateSaturating((long)first + (set.Spec?.Replicas ?? 1));
        var firstUpdated = FirstUpdated(set, hasBudget);
        var creations = 0;
        for (var ordinal = first; ordinal < end; ordinal++)
        {
            var pod = byOrdinal[ordinal].MinBy(p => p.Name.Length); // web-1 rather than web-01
            var action = ActionFor(set, pod, now);
            replicas.Add(new Replica(ordinal, pod, ordinal < firstUpdated ? current : update, action));
            if (isOrdered && action != ReplicaAction.Verify) return plan;
            if (action == ReplicaAction.Create && ++creations == MaxCreations) return plan;
        }

        // 2. Scale down, from the highest ordinal.
        var condemned = byOrdinal.Where(p => !StatefulPods.IsWanted(set, p.Key)).OrderByDescending(p => p.Key)
            .SelectMany(same => same).ToList();
        plan = plan with { Condemned = condemned };
        if (isOrdered && condemned.Count > 0) return plan with { ScaleDown = MayScaleDown(set, condemned, now) ? [condemned[0]] : [] };
        plan = plan with { ScaleDown = condemned.FindAll(p => !p.IsBeingDeleted) };

        // 3. Update, from the highest ordinal.
        return IsOnDelete(set) ? plan : plan with { Outdated = NextOutdated(set, replicas, update, now, hasBudget) };
    }

    public static bool IsOrdered(StatefulSet set) => set.Spec?.PodManagementPolicy != "Parallel";

    public static StatefulSetStatus Status(StatefulSet set, IReadOnlyCollection<Pod> pods, string current, string update,
        DateTimeOffset now)
    {
        var replicas = set.Spec?.Replicas ?? 1;
        var members = pods.Where(p => StatefulPods.OrdinalOf(set, p) is not null).ToList();
        var ready = members.FindAll(p => p.Phase == PodPhase.Running && p.IsReady);
        var allAreUpdatedAndReady = Count(update) == replicas && ready.Count == replicas && members.Count == replicas;
        if (allAreUpdatedAndReady) current = update;
        return new StatefulSetStatus
        {
            Replicas = members.Count,
            ReadyReplicas = ready.Count,
            AvailableReplicas = ready.Count(p => p.IsAvailable(set.Spec?.MinReadySeconds ?? 0, now)),
            CurrentReplicas = Count(current),
            UpdatedReplicas = Count(update),
            CurrentRevision = current,
            UpdateRevision = update,
            ObservedGeneration = set.Metadata?.Generation,
            CollisionCount = set.Status?.CollisionCount ?? 0,
            Conditions = set.Status?.Conditions,
        };

        int Count(string revision) => members.Count(p => !p.IsBeingDeleted && StatefulPods.RevisionOf(p) == revision);
    }

    private static ReplicaAction ActionFor(StatefulSet set, Pod? pod, DateTimeOffset now)
    {
        if (pod is null) return ReplicaAction.Create;
        if (pod.IsTerminal) return pod.IsBeingDeleted ? ReplicaAction.Wait : ReplicaAction.Delete;
        var isServing = pod.Phase == PodPhase.Running && IsAvailable(set, pod, now);
        return isServing || !IsOrdered(set) ? ReplicaAction.Verify : ReplicaAction.Wait;
    }

    /// <summary>Whether the pod comes back with the set's newest revision if it is deleted.</summary>
    public static bool IsReplacedByUpdate(StatefulSet set, Pod pod) =>
        StatefulPods.OrdinalOf(set, pod) >= FirstUpdated(set, hasBudget: true);

    private static long FirstUpdated(StatefulSet set, bool hasBudget) =>
        (long)(set.Spec?.Ordinals?.Start ?? 0) + NotUpdated(set, hasBudget);

    /// <summary>How many of the lowest ordinals are created with the revision from before the update. Without a partition these are the
    /// ones that the update has not reached, so that a broken release does not spread.</summary>
    private static int NotUpdated(StatefulSet set, bool hasBudget) => set.Spec?.UpdateStrategy switch
    {
        { Type: "OnDelete" } => 0,
        { RollingUpdate: { } rolling } => rolling.Partition ?? 0,
        _ when hasBudget && !IsOrdered(set) => 0, // an outdated pod would be deleted again at once, because it is not available yet
        _ => set.Status?.CurrentReplicas ?? 0,
    };

    /// <summary>The highest pod is deleted if it is available, or if it is the only one that is not.</summary>
    private static bool MayScaleDown(StatefulSet set, List<Pod> condemned, DateTimeOffset now)
    {
        if (condemned[0].IsBeingDeleted) return false;
        return IsAvailable(set, condemned[0], now) || condemned.Skip(1).All(p => IsAvailable(set, p, now));
    }

    private static List<Pod> NextOutdated(StatefulSet set, List<Replica> replicas, string update, DateTimeOffset now, bool hasBudget)
    {
        var rolling = set.Spec?.UpdateStrategy?.RollingUpdate;
        var targets = replicas.Skip(rolling?.Partition ?? 0).Select(r => r.Pod).Reverse().ToList();
        if (!hasBudget)
        {
            var next = targets.SkipWhile(p => !IsOutdated(p) && IsAvailable(set, p, now)).FirstOrDefault();
            return IsOutdated(next) ? [next!] : [];
        }

        // Outdated pods that are unavailable do not count against the budget. Only Parallel gets here with such pods.
        var budget = Math.Max(1, rolling?.MaxUnavailable?.Resolve(replicas.Count, roundUp: false) ?? 1);
        var room = budget - replicas.Count(r => !IsAvailable(set, r.Pod, now));
        var byAvailability = targets.Where(IsOutdated).OfType<Pod>().ToLookup(p => IsAvailable(set, p, now));
        return [.. byAvailability[false], .. byAvailability[true].Take(room)];

        bool IsOutdated(Pod? pod) => pod is { IsBeingDeleted: false } && StatefulPods.RevisionOf(pod) != update;
    }

    private static bool IsOnDelete(StatefulSet set) => set.Spec?.UpdateStrategy?.Type == "OnDelete";

    private static bool IsAvailable(StatefulSet set, Pod? pod, DateTimeOffset now) =>
        pod is { IsBeingDeleted: false } && pod.IsAvailable(set.Spec?.MinReadySeconds ?? 0, now);
}
