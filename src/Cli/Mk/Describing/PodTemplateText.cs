using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Cli.Mk.Describing;

/// <summary>A pod template, as it appears in descriptions of workloads and in <c>rollout history --revision</c>.</summary>
public static class PodTemplateText
{
    /// <summary>The text alone, with tabs instead of columns, as in kubectl's history.</summary>
    public static string Of(PodTemplateSpec template)
    {
        var text = new TabbedText();
        text.Template(template);
        return text.Unaligned();
    }

    internal static void Template(this TabbedText text, PodTemplateSpec? template)
    {
        text.Labels(template?.Metadata?.Labels, level: 1);
        if (template?.Metadata?.Annotations is { Count: > 0 } annotations) text.Annotations(annotations, level: 1);
        var spec = template?.Spec;
        if (spec?.ServiceAccountName is { Length: > 0 } account) text.Add(1, $"Service Account:\t{account}");
        text.Containers("Init Containers", spec?.InitContainers, null, pod: null);
        text.Containers("Containers", spec?.Containers, null, pod: null);
        text.Volumes(spec?.Volumes, template: true);
        text.SpreadConstraints(spec, level: 1);
        if (spec?.PriorityClassName is { Length: > 0 } priority) text.Add(1, $"Priority Class Name:\t{priority}");
        text.Placement(spec, level: 1);
        text.SchedulingGroup(spec, level: 1);
    }

    internal static void SchedulingGroup(this TabbedText text, PodSpec? spec, int level)
    {
        if (spec?.SchedulingGroup is { } group) text.Add(level, "SchedulingGroup:").Add(1, $"PodGroupName:\t{group.PodGroupName}");
    }

    internal static void Placement(this TabbedText text, PodSpec? spec, int level)
    {
        text.Labels(spec?.NodeSelector, "Node-Selectors", level);
        var first = true;
        foreach (var toleration in (spec?.Tolerations ?? []).OrderBy(t => t.Key ?? "", StringComparer.Ordinal))
        {
            text.Add(level, $"{(first ? "Tolerations:" : "")}\t{Toleration(toleration)}");
            first = false;
        }

        if (first) text.Add(level, "Tolerations:\t<none>");
    }

    internal static void SpreadConstraints(this TabbedText text, PodSpec? spec, int level)
    {
        var title = "Topology Spread Constraints:";
        foreach (var spread in (spec?.TopologySpreadConstraints ?? []).OrderBy(c => c.TopologyKey, StringComparer.Ordinal))
        {
            var selector = spread.LabelSelector is null ? "" : $" for selector {Pieces.Selected(spread.LabelSelector)}";
            text.Add(level,
                $"{title}\t{spread.TopologyKey}:{spread.WhenUnsatisfiable} when max skew {spread.MaxSkew} is exceeded{selector}");
            title = "";
        }
    }

    private static string Toleration(Toleration toleration)
    {
        var words = toleration.Key ?? "";
        if (toleration.Value is { Length: > 0 } value) words += "=" + value;
        if (toleration.Effect is { Length: > 0 } effect) words += ":" + effect;
        if (toleration.Operator == "Exists" && string.IsNullOrEmpty(toleration.Value))
            words += words.Length == 0 ? "op=Exists" : " op=Exists";
        return toleration.TolerationSeconds is { } seconds ? $"{words} for {seconds}s" : words;
    }
}
