using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Resources.Validation;

/// <summary>The node labels that objects should no longer select by, and the warnings about them.</summary>
internal static class DeprecatedLabels
{
    private static readonly (string Key, string Advice, string? Stable)[] All =
    [
        Beta("beta.kubernetes.io/arch", "v1.14", WellKnownLabels.Architecture),
        Beta("beta.kubernetes.io/os", "v1.14", WellKnownLabels.OperatingSystem),
        Beta("beta.kubernetes.io/instance-type", "v1.17", WellKnownLabels.InstanceType),
        Beta("failure-domain.beta.kubernetes.io/region", "v1.17", WellKnownLabels.Region),
        Beta("failure-domain.beta.kubernetes.io/zone", "v1.17", WellKnownLabels.Zone),
        ("app.kubernetes.io/created-by", "deprecated since v1.9", null),
        ("scheduler.alpha.kubernetes.io/preferAvoidPods", "deprecated since v1.22; use Taints and Tolerations instead", null),
        ("node-role.kubernetes.io/master", "use \"node-role.kubernetes.io/control-plane\" instead", null),
    ];

    /// <summary>Null unless the label is deprecated.</summary>
    public static string? Advice(string key) => Find(key).Advice;

    /// <summary>The label that has replaced a beta label; null for other labels.</summary>
    public static string? StableForm(string key) => Find(key).Stable;

    /// <summary>The deprecated labels among the keys. Allocates nothing if there are none.</summary>
    public static (string Key, string Advice)[] In(IReadOnlyDictionary<string, string>? labels)
    {
        (string, string)[] found = [];
        foreach ((string key, string advice, _) in All)
            if (labels?.ContainsKey(key) == true)
                found = [.. found, (key, advice)];
        return found;
    }

    public static IEnumerable<string> Warnings(NodeSelector? selector, string path) =>
        (selector?.NodeSelectorTerms ?? []).SelectMany((term, i) => Warnings(term, $"{path}.nodeSelectorTerms[{i}]"));

    public static IEnumerable<string> Warnings(NodeSelectorTerm? term, string path) =>
        OfExpressions(term?.MatchExpressions?.Select(e => e.Key), path);

    public static IEnumerable<string> Warnings(LabelSelector? selector, string path) =>
        OfExpressions(selector?.MatchExpressions?.Select(e => e.Key), path)
            .Concat(In(selector?.MatchLabels).Select(label => $"{path}.matchLabels.{label.Key}: {label.Advice}"));

    private static IEnumerable<string> OfExpressions(IEnumerable<string>? keys, string path)
    {
        foreach ((int i, string key) in (keys ?? []).Index())
            if (Advice(key) is { } advice)
                yield return $"{path}.matchExpressions[{i}].key: {key} is {advice}";
    }

    private static (string? Advice, string? Stable) Find(string key)
    {
        foreach (var label in All)
            if (label.Key == key)
                return (label.Advice, label.Stable);
        return default;
    }

    private static (string, string, string?) Beta(string key, string since, string stable) =>
        (key, $"deprecated since {since}; use \"{stable}\" instead", stable);
}
