using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Policy;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.Disruption;

/// <summary>Computes how many disruptions a PodDisruptionBudget allows now. The eviction subresource checks this number.</summary>
public static class DisruptionPlan
{
    /// <summary>After this time, an eviction that was allowed but not followed by a deletion no longer counts.</summary>
    public static readonly TimeSpan EvictionTimeout = TimeSpan.FromMinutes(2);

    /// <param name="pods">The pods that the budget selects.</param>
    /// <param name="expected">The number of pods that there should be.</param>
    public static PodDisruptionBudgetStatus Status(PodDisruptionBudget budget, IReadOnlyCollection<Pod> pods, int expected,
        DateTimeOffset now)
    {
        var present = pods.Where(p => !p.IsBeingDeleted).Select(p => p.Name).ToHashSet(StringComparer.Ordinal);
        var disrupted = (budget.Status?.DisruptedPods ?? new Dictionary<string, Time>())
            .Where(d => now - d.Value.Value < EvictionTimeout && present.Contains(d.Key))
            .ToDictionary(d => d.Key, d => d.Value, StringComparer.Ordinal);
        var healthy = pods.Count(p => !p.IsBeingDeleted && !disrupted.ContainsKey(p.Name) && p.IsReady);
        var desired = budget.Spec?.MaxUnavailable is { } unavailable
            ? Math.Max(0, expected - (unavailable.Resolve(expected, roundUp: true) ?? 0))
            : budget.Spec?.MinAvailable?.Resolve(expected, roundUp: true) ?? 0;
        var allowed = expected > 0 ? Math.Max(0, healthy - desired) : 0;
        return new PodDisruptionBudgetStatus
        {
            ObservedGeneration = budget.Metadata?.Generation,
            DisruptedPods = disrupted.Count == 0 ? null : disrupted,
            CurrentHealthy = healthy,
            DesiredHealthy = desired,
            ExpectedPods = expected,
            DisruptionsAllowed = allowed,
            Conditions = With(budget, DisruptionAllowed.Of(budget, allowed, now)),
        };
    }

    /// <summary>The pods whose eviction was allowed, but not followed by a deletion in time.</summary>
    public static IEnumerable<Pod> NotDeleted(PodDisruptionBudget budget, IEnumerable<Pod> pods, DateTimeOffset now) =>
        budget.Status?.DisruptedPods is { Count: > 0 } disrupted
            ? pods.Where(p => !p.IsBeingDeleted && disrupted.TryGetValue(p.Name, out var at) && now - at.Value >= EvictionTimeout)
            : [];

    /// <summary>Whether the budget is relative to the number of pods that controllers want.</summary>
    public static bool NeedsScale(PodDisruptionBudget budget) =>
        budget.Spec is { MaxUnavailable: not null } or { MinAvailable.Text: not null };

    /// <summary>No disruption is allowed while that number is unknown. The counts stay as they were.</summary>
    public static PodDisruptionBudgetStatus Failed(PodDisruptionBudget budget, string problem, DateTimeOffset now)
    {
        var status = budget.Status ?? new PodDisruptionBudgetStatus();
        var condition = DisruptionAllowed.Of(budget, 0, now) with
        {
            Reason = "SyncFailed",
            Message = LongText.Shorten(problem),
            ObservedGeneration = status.ObservedGeneration,
        };
        return status with { DisruptionsAllowed = 0, Conditions = With(budget, condition) };
    }

    public static Condition? FailureOf(PodDisruptionBudget budget) =>
        budget.Status?.Conditions?.FirstOrDefault(c => c.Reason == "SyncFailed");

    private static Condition[] With(PodDisruptionBudget budget, Condition condition)
    {
        var all = budget.Status?.Conditions ?? [];
        if (all.All(c => c.Type != condition.Type)) return [.. all, condition];
        return [.. all.Select(c => c.Type == condition.Type ? condition : c)];
    }
}
