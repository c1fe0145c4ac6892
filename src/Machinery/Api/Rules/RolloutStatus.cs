using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Apps;

namespace MiniKube.Machinery.Api.Rules;

/// <summary>How far a rollout is.</summary>
/// <param name="Text">In kubectl's words.</param>
public sealed record RolloutStatus(string Text, bool IsDone = false, bool HasFailed = false)
{
    public static RolloutStatus Of(Deployment deployment)
    {
        var (name, status) = (deployment.Name, deployment.Status);
        if ((status?.ObservedGeneration ?? 0) < (deployment.Metadata?.Generation ?? 0))
            return new("Waiting for deployment spec update to be observed...");
        if (status?.Conditions?.FirstOrDefault(c => c.Type == "Progressing")?.Reason == "ProgressDeadlineExceeded")
            return new($"deployment \"{name}\" exceeded its progress deadline", HasFailed: true);
        var (wanted, all) = (deployment.Spec?.Replicas ?? 1, status?.Replicas ?? 0);
        var (updated, available) = (status?.UpdatedReplicas ?? 0, status?.AvailableReplicas ?? 0);
        if (updated < wanted) return Waiting($"{updated} out of {wanted} new replicas have been updated");
        if (all > updated) return Waiting($"{all - updated} old replicas are pending termination");
        if (available < updated) return Waiting($"{available} of {updated} updated replicas are available");
        return new($"deployment \"{name}\" successfully rolled out", IsDone: true);

        RolloutStatus Waiting(string what) => new($"Waiting for deployment \"{name}\" rollout to finish: {what}...");
    }

    public static RolloutStatus Of(DaemonSet set)
    {
        var (name, status) = (set.Name, set.Status);
        if (status is null || (status.ObservedGeneration ?? 0) < (set.Metadata?.Generation ?? 0))
            return new("Waiting for daemon set spec update to be observed...");
        var (wanted, updated, available) =
            (status.DesiredNumberScheduled, status.UpdatedNumberScheduled ?? 0, status.NumberAvailable ?? 0);
        if (updated < wanted) return Waiting($"{updated} out of {wanted} new pods have been updated");
        if (available < wanted) return Waiting($"{available} of {wanted} updated pods are available");
        return new($"daemon set \"{name}\" successfully rolled out", IsDone: true);

        RolloutStatus Waiting(string what) => new($"Waiting for daemon set \"{name}\" rollout to finish: {what}...");
    }

    public static RolloutStatus Of(StatefulSet set)
    {
        if (set.Status is not { ObservedGeneration: > 0 } status || status.ObservedGeneration < set.Metadata?.Generation)
            return new("Waiting for statefulset spec update to be observed...");
        var (wanted, ready, updated) = (set.Spec?.Replicas ?? 1, status.ReadyReplicas ?? 0, status.UpdatedReplicas ?? 0);
        if (ready < wanted) return new($"Waiting for {wanted - ready} pods to be ready...");
        if (set.Spec?.UpdateStrategy?.RollingUpdate is { } rolling)
            return wanted - rolling.Partition is { } affected && updated < affected
                ? new($"Waiting for partitioned roll out to finish: {updated} out of {affected} new pods have been updated...")
                : new($"partitioned roll out complete: {updated} new pods have been updated...", IsDone: true);
        var revision = status.UpdateRevision;
        return revision == status.CurrentRevision
            ? new($"statefulset rolling update complete {status.CurrentReplicas ?? 0} pods at revision {revision}...", IsDone: true)
            : new($"waiting for statefulset rolling update to complete {updated} pods at revision {revision}...");
    }
}
