using MiniKube.ControlPlane.Scheduler.Queue;
using MiniKube.Machinery.Limits;

namespace MiniKube.ControlPlane.Scheduler;

/// <summary>The limits that kube-scheduler does not have. They only change the order of work, and are not counted.</summary>
internal static class SchedulerLimits
{
    public static readonly Limit Bindings = new("pending-bindings", SchedulingQueue.SharedBindings, "bindings")
    {
        Rule = "The bindings that can be pending, for example in a webhook. Above that, the scheduler schedules only pods of "
            + "namespaces that have none, whatever their priority, up to twice that number.",
        InKubernetes = "No limit.",
    };
}
