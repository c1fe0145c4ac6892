using MiniKube.Machinery.Api.Meta;

namespace MiniKube.ControlPlane.ControllerManager.Controllers;

/// <summary>Values as Go prints them into Kubernetes' events and conditions.</summary>
internal static class GoText
{
    public static string Of(LabelSelector? selector)
    {
        if (selector is null) return "nil";
        var labels = (selector.MatchLabels ?? new Dictionary<string, string>())
            .OrderBy(label => label.Key, StringComparer.Ordinal)
            .Select(label => $"{label.Key}: {label.Value},");
        var expressions = (selector.MatchExpressions ?? [])
            .Select(e => $"LabelSelectorRequirement{{Key:{e.Key},Operator:{e.Operator},Values:[{string.Join(' ', e.Values ?? [])}],}},");
        return $"&LabelSelector{{MatchLabels:map[string]string{{{string.Concat(labels)}}},"
            + $"MatchExpressions:[]LabelSelectorRequirement{{{string.Concat(expressions)}}},}}";
    }
}
