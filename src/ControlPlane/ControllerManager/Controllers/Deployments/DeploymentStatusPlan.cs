using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Apps;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.Deployments;

/// <summary>Computes the status of a Deployment from its ReplicaSets: counts, availability and progress.</summary>
public static class DeploymentStatusPlan
{
    public const string Available = "Available";
    public const string Progressing = "Progressing";
    public const string ReplicaFailure = "ReplicaFailure";

    /// <param name="progress">False while the Deployment is paused or being scaled, so that the deadline does not apply.</param>
    public static DeploymentStatus For(Deployment deployment, IReadOnlyList<ReplicaSet> sets, ReplicaSet? current, bool progress,
        DateTimeOffset now)
    {
        var status = Counted(deployment, sets, current);
        status = WithAvailability(deployment, status, now);
        if (!progress) return status;
        status = WithProgress(deployment, status, current, now);
        var failure = sets.OrderByDescending(s => s.Name == current?.Name)
            .SelectMany(s => s.Status?.Conditions ?? [])
            .FirstOrDefault(c => c.Type == ReplicaFailure && c.Status == "True");
        return failure is null
            ? status with { Conditions = Without(status.Conditions, ReplicaFailure) }
            : Set(status, ReplicaFailure, "True", failure.Reason ?? "", failure.Message ?? "", failure.LastTransitionTime?.Value ?? now);
    }

    /// <summary>Whether the rollout is complete: all pods have the current template and are available.</summary>
    public static bool IsComplete(Deployment deployment, DeploymentStatus status)
    {
        var replicas = deployment.Spec?.Replicas ?? 1;
        return (status.UpdatedReplicas ?? 0) == replicas && (status.Replicas ?? 0) == replicas
            && (status.AvailableReplicas ?? 0) == replicas
            && (status.ObservedGeneration ?? 0) >= (deployment.Metadata?.Generation ?? 0);
    }

    /// <summary>When the progress deadline of the rollout ends, or null if it does not apply.</summary>
    public static DateTimeOffset? Deadline(Deployment deployment, DeploymentStatus status)
    {
        var condition = Find(status, Progressing);
        if (condition is null || !HasDeadline(deployment) || IsComplete(deployment, status)) return null;
        if (condition.Reason is "NewReplicaSetAvailable" or "ProgressDeadlineExceeded" or "DeploymentPaused") return null;
        return condition.LastUpdateTime?.Value.PlusSeconds(deployment.Spec!.ProgressDeadlineSeconds!.Value);
    }

    public static bool HasDeadline(Deployment deployment) =>
        deployment.Spec?.ProgressDeadlineSeconds is { } s and not int.MaxValue && s > 0;

    public static DeploymentCondition? Find(DeploymentStatus? status, string type) =>
        status?.Conditions?.FirstOrDefault(c => c.Type == type);

    /// <summary>Sets a condition, unless it already has this status and reason. The transition time changes with the status only.</summary>
    public static DeploymentStatus Set(DeploymentStatus status, string type, string value, string reason, string message,
        DateTimeOffset now)
    {
        var known = Find(status, type);
        if (known is not null && known.Status == value && known.Reason == reason) return status;
        var condition = new DeploymentCondition
        {
            Type = type,
            Status = value,
            Reason = reason,
            Message = message,
            LastUpdateTime = now,
            LastTransitionTime = known is not null && known.Status == value ? known.LastTransitionTime : now,
        };
        return status with { Conditions = [.. (status.Conditions ?? []).Where(c => c.Type != type), condition] };
    }

    private static DeploymentStatus Counted(Deployment deployment, IReadOnlyList<ReplicaSet> sets, ReplicaSet? current)
    {
        var total = sets.Sum(s => s.Status?.Replicas ?? 0);
        var available = sets.Sum(s => s.Status?.AvailableReplicas ?? 0);
        return (deployment.Status ?? new DeploymentStatus()) with
        {
            ObservedGeneration = deployment.Metadata?.Generation,
            Replicas = total,
            UpdatedReplicas = current?.Status?.Replicas ?? 0,
            ReadyReplicas = sets.Sum(s => s.Status?.ReadyReplicas ?? 0),
            AvailableReplicas = available,
            UnavailableReplicas = Math.Max(0, Rollout.SizeOf(sets) - available),
            TerminatingReplicas = sets.Sum(s => s.Status?.TerminatingReplicas ?? 0),
        };
    }

    private static DeploymentStatus WithAvailability(Deployment deployment, DeploymentStatus status, DateTimeOffset now) =>
        (status.AvailableReplicas ?? 0) >= RolloutBounds.Of(deployment).MinAvailable
            ? Set(status, Available, "True", "MinimumReplicasAvailable", "Deployment has minimum availability.", now)
            : Set(status, Available, "False", "MinimumReplicasUnavailable", "Deployment does not have minimum availability.", now);

    private static DeploymentStatus WithProgress(Deployment deployment, DeploymentStatus status, ReplicaSet? current, DateTimeOffset now)
    {
        if (!HasDeadline(deployment)) return status with { Conditions = Without(status.Conditions, Progressing) };
        var known = Find(deployment.Status, Progressing);
        // Scaling a complete rollout, or losing one of its pods, does not start a new one.
        if ((status.Replicas ?? 0) == (status.UpdatedReplicas ?? 0) && known?.Reason == "NewReplicaSetAvailable") return status;
        var who = current is null ? $"Deployment \"{deployment.Name}\"" : $"ReplicaSet \"{current.Name}\"";
        if (IsComplete(deployment, status))
            return Set(status, Progressing, "True", "NewReplicaSetAvailable", $"{who} has successfully progressed.", now);
        // Unlike Kubernetes, this counts it as progress if a new ReplicaSet asks for pods beside old ones after a complete rollout.
        // Otherwise a rollout whose pods are all refused would have no deadline.
        var hasBegun = known?.Reason == "NewReplicaSetAvailable" && current is not null && Rollout.SizeOf(current) > 0;
        if (hasBegun || MadeProgress(deployment.Status, status))
        {
            var moved = Set(status with { Conditions = Without(status.Conditions, Progressing) }, Progressing, "True", "ReplicaSetUpdated",
                $"{who} is progressing.", now);
            return known is not { Status: "True" } ? moved : moved with
            {
                Conditions = [.. moved.Conditions!.Select(
                    c => c.Type == Progressing ? c with { LastTransitionTime = known.LastTransitionTime } : c)],
            };
        }
        return Deadline(deployment, status) is { } deadline && deadline <= now
            ? Set(status, Progressing, "False", "ProgressDeadlineExceeded", $"{who} has timed out progressing.", now)
            : status;
    }

    private static bool MadeProgress(DeploymentStatus? before, DeploymentStatus now) =>
        (now.UpdatedReplicas ?? 0) > (before?.UpdatedReplicas ?? 0)
        || (now.Replicas ?? 0) - (now.UpdatedReplicas ?? 0) < (before?.Replicas ?? 0) - (before?.UpdatedReplicas ?? 0)
        || (now.ReadyReplicas ?? 0) > (before?.ReadyReplicas ?? 0)
        || (now.AvailableReplicas ?? 0) > (before?.AvailableReplicas ?? 0);

    private static IReadOnlyList<DeploymentCondition> Without(IReadOnlyList<DeploymentCondition>? conditions, string type) =>
        [.. (conditions ?? []).Where(c => c.Type != type)];
}
