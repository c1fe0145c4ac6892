using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Devices;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.DeviceTaintEviction;

/// <summary>What the status of a DeviceTaintRule reports.</summary>
/// <param name="Pending">The pods that the rule will evict, or would if its effect were NoExecute.</param>
/// <param name="Evicted">How many pods it has evicted since the controller started.</param>
internal sealed record RuleProgress(IReadOnlyList<Pod> Pending, int Evicted, int PublishedDevices, int AllocatedDevices)
{
    public const string ConditionType = "EvictionInProgress";

    public Condition ConditionOf(DeviceTaintRule rule, DateTimeOffset now)
    {
        var (reason, message) = rule.Spec?.Taint?.Effect switch
        {
            Taints.NoExecute when Pending.Count > 0 =>
                ("PodsPendingEviction", $"{Count(Pending.Count, "pod needs", "pods need")} to be evicted in {Namespaces}."),
            Taints.NoExecute => (Evicted > 0 ? "Completed" : "NotStarted", ""),
            "None" => ("NoEffect", Preview),
            _ => ("OtherEffect", "Eviction only happens for the NoExecute effect."),
        };
        var evicted = Evicted > 0 ? $"{Count(Evicted, "pod", "pods")} evicted since starting the controller." : "";
        return new Condition
        {
            Type = ConditionType,
            Status = reason == "PodsPendingEviction" ? "True" : "False",
            Reason = reason,
            Message = $"{message} {evicted}".Trim(),
            ObservedGeneration = rule.Metadata?.Generation,
            LastTransitionTime = new Time(now),
        };
    }

    private string Namespaces => Count(Pending.DistinctBy(pod => pod.Namespace).Count(), "namespace", "different namespaces");

    private string Preview => $"{Count(PublishedDevices, "published device", "published devices")} selected. "
        + $"{Count(AllocatedDevices, "allocated device", "allocated devices")} selected. "
        + $"{Count(Pending.Count, "pod", "pods")} would be evicted in {Namespaces} if the effect was NoExecute. "
        + "This information will not be updated again. Recreate the DeviceTaintRule to trigger an update.";

    private static string Count(int number, string one, string several) => $"{number} {(number == 1 ? one : several)}";
}
