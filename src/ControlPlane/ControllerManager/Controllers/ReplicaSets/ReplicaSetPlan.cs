using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Selectors;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Controllers.Pods;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.ReplicaSets;

/// <summary>The next step of a ReplicaSet: the number of pods to create, or the pods to delete.</summary>
public sealed record ReplicaSetPlan(int Create, IReadOnlyList<Pod> Delete)
{
    /// <summary>The maximum number of pods that are created or deleted at once.</summary>
    private const int Burst = 500;

    /// <param name="owned">The pods of the ReplicaSet.</param>
    /// <param name="related">The pods of all sets of the same Deployment.</param>
    public static ReplicaSetPlan For(ReplicaSet set, IReadOnlyCollection<Pod> owned, IReadOnlyCollection<Pod> related, DateTimeOffset now)
    {
        if (set.IsBeingDeleted) return new ReplicaSetPlan(0, []);
        Pod[] active = [.. owned.Where(p => p.IsActive)];
        var difference = active.Length - (set.Spec?.Replicas ?? 1);
        if (difference <= 0) return new ReplicaSetPlan(Math.Min(-difference, Burst), []);
        return new ReplicaSetPlan(0, [.. PodRanking.ForDeletion(active, related, now).Take(Math.Min(difference, Burst))]);
    }

    /// <param name="failure">Why the last attempt to create or delete pods failed, or null.</param>
    public static ReplicaSetStatus Status(ReplicaSet set, IReadOnlyCollection<Pod> owned, string? failure, bool failedCreating,
        DateTimeOffset now)
    {
        Pod[] active = [.. owned.Where(p => p.IsActive)];
        var template = Selector.From(set.Spec?.Template?.Metadata?.Labels);
        var minReady = set.Spec?.MinReadySeconds ?? 0;
        return (set.Status ?? new ReplicaSetStatus()) with
        {
            Replicas = active.Length,
            FullyLabeledReplicas = active.Count(p => template.Matches(p.Labels)),
            ReadyReplicas = active.Count(p => p.IsReady),
            AvailableReplicas = active.Count(p => p.IsAvailable(minReady, now)),
            TerminatingReplicas = owned.Count(p => p.IsBeingDeleted && !p.IsTerminal),
            ObservedGeneration = set.Metadata?.Generation,
            Conditions = Conditions(set, failure, failedCreating, now),
        };
    }

    /// <summary>When the next ready pod becomes available, or null.</summary>
    public static DateTimeOffset? NextAvailable(ReplicaSet set, IReadOnlyCollection<Pod> owned, DateTimeOffset now)
    {
        var minReady = set.Spec?.MinReadySeconds ?? 0;
        DateTimeOffset? next = null;
        foreach (var pod in owned.Where(p => p.IsActive))
        {
            if (pod.AvailableAt(minReady) is { } at && at > now && (next is null || at < next)) next = at;
        }
        return next;
    }

    private static IReadOnlyList<ReplicaSetCondition>? Conditions(ReplicaSet set, string? failure, bool failedCreating, DateTimeOffset now)
    {
        var others = (set.Status?.Conditions ?? []).Where(c => c.Type != "ReplicaFailure").ToList();
        if (failure is not null)
        {
            var known = set.Status?.Conditions?.FirstOrDefault(c => c.Type == "ReplicaFailure");
            others.Add(known ?? new ReplicaSetCondition
            {
                Type = "ReplicaFailure",
                Status = "True",
                Reason = failedCreating ? "FailedCreate" : "FailedDelete",
                Message = failedCreating ? failure : $"unable to delete pods: {failure}",
                LastTransitionTime = now,
            });
        }
        return others.Count == 0 ? null : others;
    }
}
