using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Machinery.Api.Rules;

/// <summary>The phases of a pod.</summary>
public static class PodPhase
{
    public const string Pending = "Pending";
    public const string Running = "Running";
    public const string Succeeded = "Succeeded";
    public const string Failed = "Failed";

    /// <summary>Whether all containers have ended and none will be restarted.</summary>
    public static bool IsTerminal(string? phase) => phase is Succeeded or Failed;
}

/// <summary>What a pod's status says about the pod as a whole.</summary>
public static class PodState
{
    extension(Pod pod)
    {
        public string Phase => pod.Status?.Phase ?? PodPhase.Pending;

        /// <inheritdoc cref="PodPhase.IsTerminal"/>
        public bool IsTerminal => PodPhase.IsTerminal(pod.Status?.Phase);

        /// <summary>Whether the pod is neither terminal nor being deleted.</summary>
        public bool IsActive => !pod.IsTerminal && !pod.IsBeingDeleted;

        public bool IsReady => pod.Condition("Ready")?.Status == "True";

        public PodCondition? Condition(string type) => pod.Status?.Conditions?.FirstOrDefault(c => c.Type == type);

        /// <summary>Whether the pod has been ready for at least <paramref name="minReadySeconds"/>.</summary>
        public bool IsAvailable(int minReadySeconds, DateTimeOffset now) => pod.AvailableAt(minReadySeconds) is { } at && at <= now;

        /// <summary>When the pod becomes, or became, available; null while it is not ready.</summary>
        public DateTimeOffset? AvailableAt(int minReadySeconds)
        {
            if (!pod.IsReady) return null;
            if (minReadySeconds == 0) return DateTimeOffset.MinValue;
            return pod.Condition("Ready")!.LastTransitionTime is { } since ? since.Value.PlusSeconds(minReadySeconds) : null;
        }

        /// <summary>How many seconds the containers have to end before they are killed.</summary>
        public long GracePeriodSeconds => pod.Metadata?.DeletionGracePeriodSeconds ?? pod.SpecGracePeriodSeconds;

        /// <summary>The grace period that applies unless a deletion or a probe specifies another.</summary>
        public long SpecGracePeriodSeconds => pod.Spec?.TerminationGracePeriodSeconds ?? 30;

        /// <summary>The restarts of the container that was restarted most often.</summary>
        public int Restarts => (pod.Status?.ContainerStatuses ?? []).Select(c => c.RestartCount).DefaultIfEmpty(0).Max();

        public bool HasFinalizer(string finalizer) => pod.Metadata?.Finalizers?.Contains(finalizer) ?? false;
    }
}
