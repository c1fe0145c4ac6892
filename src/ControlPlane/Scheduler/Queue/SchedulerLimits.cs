using MiniKube.Machinery.Limits;

namespace MiniKube.ControlPlane.Scheduler.Queue;

/// <summary>The limits that kube-scheduler does not have. They only change the order of work.</summary>
internal static class SchedulerLimits
{
    public static readonly Limit Bindings = new("pending-bindings", 2 * SchedulingQueue.SharedBindings, "bindings")
    {
        Rule = "The bindings that the scheduler has sent, and that have no response yet. Further pods wait.",
        InKubernetes = "Only the rate of the scheduler's client applies.",
    };

    public static readonly Limit Turns = new("scheduling-turns", SchedulingQueue.SharedBindings, "bindings")
    {
        IsForTenants = true,
        Rule = "Among pods of the same priority, namespaces take turns. While this many bindings are pending, for example in a "
            + "webhook, only namespaces that have none get a turn, whatever their priority.",
        InKubernetes = "Pods are scheduled by priority, and then by age.",
    };
}
