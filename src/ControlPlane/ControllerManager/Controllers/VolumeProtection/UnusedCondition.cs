using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.VolumeProtection;

/// <summary>The condition of a bound claim that says since when no pod has used it.</summary>
internal static class UnusedCondition
{
    private const string Type = "Unused";

    /// <returns>Null if the claim's status is right already.</returns>
    public static PersistentVolumeClaimStatus? StatusOf(PersistentVolumeClaim claim, IEnumerable<Pod> users, DateTimeOffset now)
    {
        if (claim is not { IsBeingDeleted: false, Status: { Phase: "Bound" } status })
        {
            return null;
        }

        var wanted = users.All(HasEnded)
            ? Condition("True", "NoPodsUsingPVC", "No pods are currently referencing this PVC")
            : Condition("False", "PodUsingPVC", "A pod is currently referencing this PVC");
        var conditions = status.Conditions ?? [];
        return conditions.Any(c => c.Type == Type && c.Status == wanted.Status)
            ? null
            : status with { Conditions = [.. conditions.Where(c => c.Type != Type), wanted] };

        PersistentVolumeClaimCondition Condition(string value, string reason, string message) =>
            new() { Type = Type, Status = value, Reason = reason, Message = message, LastTransitionTime = new Time(now) };
    }

    public static bool HasEnded(Pod pod) => pod.IsTerminal || (pod.IsBeingDeleted && !HasRunningContainer(pod.Status));

    private static bool HasRunningContainer(PodStatus? status) =>
        (status?.InitContainerStatuses ?? []).Concat(status?.ContainerStatuses ?? []).Concat(status?.EphemeralContainerStatuses ?? [])
            .Any(container => container.State is null or { Terminated: null, Waiting: null });
}
