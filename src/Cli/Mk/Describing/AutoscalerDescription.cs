using MiniKube.Machinery.Api.Types.Autoscaling;

namespace MiniKube.Cli.Mk.Describing;

/// <summary>HorizontalPodAutoscalers, with the current and the target value of each metric.</summary>
internal static class AutoscalerDescription
{
    private const string Unknown = "<unknown>";

    public static TabbedText Of(HorizontalPodAutoscaler autoscaler)
    {
        var (spec, status) = (autoscaler.Spec ?? new(), autoscaler.Status ?? new());
        var text = Pieces.Head(autoscaler).LabelsAndAnnotations(autoscaler).Created(autoscaler)
            .Fields(0, ("Reference", $"{spec.ScaleTargetRef?.Kind}/{spec.ScaleTargetRef?.Name}"), ("Metrics", "( current / target )"))
            .Lines(1, spec.Metrics?.Select((metric, index) => Metric(metric, status.CurrentMetrics?.ElementAtOrDefault(index))))
            .Fields(0, ("Min replicas", Pieces.OrUnset(spec.MinReplicas)), ("Max replicas", spec.MaxReplicas));
        if (spec.Behavior is { } behavior)
            text.Add(0, "Behavior:").Rules("Scale Up", behavior.ScaleUp).Rules("Scale Down", behavior.ScaleDown);
        return text.Add(0, $"{spec.ScaleTargetRef?.Kind} pods:\t{status.CurrentReplicas ?? 0} current / {status.DesiredReplicas} desired")
            .Conditions("Type\tStatus\tReason\tMessage", status.Conditions?.Select(c => $"{c.Type}\t{c.Status}\t{c.Reason}\t{c.Message}"));
    }

    private static string Metric(MetricSpec metric, MetricStatus? status) => metric switch
    {
        { External: { } m } => $"\"{m.Metric?.Name}\" {Either(m.Target, status?.External?.Current, m.Target?.AverageValue is not null)}",
        { Object: { } m } => $"\"{m.Metric?.Name}\" on {m.DescribedObject?.Kind}/{m.DescribedObject?.Name} "
            + Either(m.Target, status?.Object?.Current, m.Target?.Type == "AverageValue"),
        { Pods: { } m } => $"\"{m.Metric?.Name}\" on pods{Average(m.Target, status?.Pods?.Current)}",
        { Resource: { } m } => $"resource {m.Name} on pods{Usage(m.Target, status?.Resource?.Current)}",
        { ContainerResource: { } m } =>
            $"resource {m.Name} of container \"{m.Container}\" on pods{Usage(m.Target, status?.ContainerResource?.Current)}",
        _ => $"<unknown metric type \"{metric.Type}\">",
    };

    private static string Either(MetricTarget? target, MetricValueStatus? current, bool isAverage) => isAverage
        ? $"(target average value){Average(target, current)}"
        : $"(target value):\t{current?.Value?.ToString() ?? Unknown} / {target?.Value}";

    private static string Average(MetricTarget? target, MetricValueStatus? current) =>
        $":\t{current?.AverageValue?.ToString() ?? Unknown} / {target?.AverageValue}";

    private static string Usage(MetricTarget? target, MetricValueStatus? current)
    {
        if (target?.AverageValue is not null) return Average(target, current);
        var used = current?.AverageUtilization is { } percent ? $"{percent}% ({current.AverageValue})" : Unknown;
        return $"  (as a percentage of request):\t{used} / {(target?.AverageUtilization is { } wanted ? $"{wanted}%" : "<auto>")}";
    }

    private static TabbedText Rules(this TabbedText text, string direction, HPAScalingRules? rules)
    {
        if (rules is null) return text;
        text.Add(1, direction + ":");
        if (rules.StabilizationWindowSeconds is { } window) text.Add(2, $"Stabilization Window: {window} seconds");
        return rules.Policies is { Count: > 0 } policies
            ? text.Add(2, $"Select Policy: {rules.SelectPolicy ?? "Max"}").Add(2, "Policies:")
                .Lines(3, policies.Select(p => $"- Type: {p.Type}\tValue: {p.Value}\tPeriod: {p.PeriodSeconds} seconds"))
            : text;
    }
}
