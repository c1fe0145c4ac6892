using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Requests.Validation;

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

    /// <param name="checkValues">For preferred terms, whose values are not validated.</param>
    public static IEnumerable<string> Warnings(NodeSelectorTerm? term, string path, bool checkValues = false)
    {
        foreach ((int i, NodeSelectorRequirement expression) in (term?.MatchExpressions ?? []).Index())
        {
            if (OfKey(expression.Key, path, i) is { } warning)
                yield return warning;
            foreach ((int j, string value) in ((checkValues ? expression.Values : null) ?? []).Index())
                foreach (string complaint in NameRules.LabelValue(value)?.Split(NameRules.Separator) ?? [])
                    yield return $"{path}.matchExpressions[{i}].values[{j}]: {value} is invalid, {complaint}";
        }
    }

    public static IEnumerable<string> Warnings(LabelSelector? selector, string path) =>
        (selector?.MatchExpressions ?? []).Select((e, i) => OfKey(e.Key, path, i)).OfType<string>()
            .Concat(In(selector?.MatchLabels).Select(label => $"{path}.matchLabels.{label.Key}: {label.Advice}"));

    private static string? OfKey(string key, string path, int index) =>
        Advice(key) is { } advice ? $"{path}.matchExpressions[{index}].key: {key} is {advice}" : null;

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
