using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Selectors;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.PodAutoscaling;

/// <summary>The value of a metric for one pod, in thousandths.</summary>
/// <param name="Time">The end of the interval in which it was measured.</param>
/// <param name="Window">The length of the interval.</param>
public readonly record struct PodMeasure(long Milli, DateTimeOffset Time, TimeSpan Window);

/// <summary>How long starting pods are given before their use of CPU counts.</summary>
public sealed record ReadinessRules(TimeSpan CpuInitializationPeriod, TimeSpan InitialReadinessDelay);

/// <summary>The pods of a target, by whether their measured value counts.</summary>
/// <param name="Values">Of the pods that count.</param>
/// <param name="Unready">They are pending, or have just started: their use says nothing about the load.</param>
/// <param name="Missing">They have no value.</param>
public sealed record MeasuredPods(IReadOnlyDictionary<string, long> Values, IReadOnlyList<string> Unready, IReadOnlyList<string> Missing)
{
    /// <summary>Mirror pods do not count: a node could use them to scale up any workload, until it receives a replica.</summary>
    public static bool IsReplica(Pod pod, Selector selector) =>
        selector.Matches(pod.Labels) && !pod.Annotations.ContainsKey(MirrorPod.Annotation);

    /// <param name="isCpu">Starting pods use more CPU than the load needs. Other metrics count from the start.</param>
    public static MeasuredPods Of(IEnumerable<Pod> pods, IReadOnlyDictionary<string, PodMeasure> measures, bool isCpu, ReadinessRules rules,
        DateTimeOffset now)
    {
        Dictionary<string, long> values = new(StringComparer.Ordinal);
        List<string> unready = [], missing = [];
        foreach (var pod in pods.Where(p => !p.IsBeingDeleted && p.Status?.Phase != PodPhase.Failed))
        {
            if (pod.Status?.Phase == "Pending") unready.Add(pod.Name);
            else if (!measures.TryGetValue(pod.Name, out var measure)) missing.Add(pod.Name);
            else if (isCpu && IsStarting(pod, measure, rules, now)) unready.Add(pod.Name);
            else values[pod.Name] = measure.Milli;
        }
        return new MeasuredPods(values, unready, missing);
    }

    private static bool IsStarting(Pod pod, PodMeasure measure, ReadinessRules rules, DateTimeOffset now)
    {
        if (pod.Condition("Ready") is not { } ready || pod.Status?.StartTime is not { } start) return true;
        var changed = ready.LastTransitionTime?.Value ?? start.Value;
        return start.Value.Plus(rules.CpuInitializationPeriod) > now
            ? ready.Status == "False" || measure.Time < changed.Plus(measure.Window)
            : ready.Status == "False" && start.Value.Plus(rules.InitialReadinessDelay) > changed;
    }
}
