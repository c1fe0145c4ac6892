using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Policy;
using MiniKube.Machinery.Api.Types.Scheduling;

namespace MiniKube.Cli.Mk.Describing;

/// <summary>PodDisruptionBudgets and PriorityClasses, which decide whether a pod is evicted or preempted.</summary>
internal static class SchedulingDescription
{
    public static TabbedText Budget(PodDisruptionBudget budget)
    {
        var (spec, status) = (budget.Spec ?? new(), budget.Status ?? new());
        return Pieces.Head(budget)
            .Fields(0, ("Min available", spec.MinAvailable), ("Max unavailable", spec.MaxUnavailable),
                ("Selector", spec.Selector is null ? Pieces.Unset : Pieces.Selected(spec.Selector)))
            .Add(0, "Status:")
            .Fields(2, ("Allowed disruptions", status.DisruptionsAllowed ?? 0), ("Current", status.CurrentHealthy ?? 0),
                ("Desired", status.DesiredHealthy ?? 0), ("Total", status.ExpectedPods ?? 0));
    }

    public static TabbedText Priority(PriorityClass item) => Pieces.Head(item).Fields(0, ("Value", item.Value ?? 0),
        ("GlobalDefault", Pieces.Truth(item.GlobalDefault)), ("PreemptionPolicy", item.PreemptionPolicy),
        ("Description", item.Description ?? ""), ("Annotations", Pieces.Pairs(item.Annotations)));
}
