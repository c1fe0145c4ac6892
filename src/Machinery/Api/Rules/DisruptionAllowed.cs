using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Policy;

namespace MiniKube.Machinery.Api.Rules;

/// <summary>The condition of a disruption budget. Its controller sets it, and so does an eviction that uses the budget up.</summary>
public static class DisruptionAllowed
{
    /// <param name="allowed">The number of disruptions that the budget allows from now on.</param>
    public static Condition Of(PodDisruptionBudget budget, int allowed, DateTimeOffset now)
    {
        var (status, reason) = allowed > 0 ? ("True", "SufficientPods") : ("False", "InsufficientPods");
        var known = budget.Status?.Conditions?.FirstOrDefault(c => c.Type == "DisruptionAllowed");
        return new Condition
        {
            Type = "DisruptionAllowed",
            Status = status,
            Reason = reason,
            Message = "",
            ObservedGeneration = budget.Metadata?.Generation,
            LastTransitionTime = known is not null && known.Status == status ? known.LastTransitionTime : now,
        };
    }
}
