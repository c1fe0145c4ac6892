using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Selectors;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Machinery.Api.Rules;

/// <summary>Returns the labels of a namespace, or none if it is unknown.</summary>
public delegate IReadOnlyDictionary<string, string> NamespaceLabels(string name);

/// <summary>A pod affinity term with the namespaces it applies to.</summary>
/// <param name="Weight">The weight of a preferred term, or 0 for a required one.</param>
public sealed record AffinityTerm(string TopologyKey, LabelSelector? Selector, IReadOnlyList<string> Namespaces,
    LabelSelector? NamespaceSelector, int Weight)
{
    public static AffinityTerm Of(PodAffinityTerm term, IKubeObject owner, int weight = 0)
    {
        var named = term.Namespaces ?? [];
        var own = named.Count == 0 && term.NamespaceSelector is null;
        return new AffinityTerm(term.TopologyKey, term.LabelSelector, own ? [owner.Namespace] : named, term.NamespaceSelector, weight);
    }

    public static IReadOnlyList<AffinityTerm> Required(IKubeObject pod, PodSpec spec) =>
        [.. (spec.Affinity?.PodAffinity?.RequiredDuringSchedulingIgnoredDuringExecution ?? []).Select(t => Of(t, pod))];

    public static IReadOnlyList<AffinityTerm> RequiredAnti(IKubeObject pod, PodSpec spec) =>
        [.. (spec.Affinity?.PodAntiAffinity?.RequiredDuringSchedulingIgnoredDuringExecution ?? []).Select(t => Of(t, pod))];

    /// <summary>The preferred terms. Those of anti-affinity have a negative weight.</summary>
    public static IReadOnlyList<AffinityTerm> Preferred(IKubeObject pod, PodSpec spec)
    {
        var affinity = spec.Affinity?.PodAffinity?.PreferredDuringSchedulingIgnoredDuringExecution ?? [];
        var anti = spec.Affinity?.PodAntiAffinity?.PreferredDuringSchedulingIgnoredDuringExecution ?? [];
        return
        [
            .. affinity.Where(t => t.PodAffinityTerm is not null).Select(t => Of(t.PodAffinityTerm!, pod, t.Weight)),
            .. anti.Where(t => t.PodAffinityTerm is not null).Select(t => Of(t.PodAffinityTerm!, pod, -t.Weight)),
        ];
    }

    /// <summary>Whether the term matches this pod.</summary>
    public bool Matches(IKubeObject pod, NamespaceLabels labelsOf) =>
        Selector is not null && AppliesTo(pod.Namespace, labelsOf) && Selector.Matches(pod.Labels);

    private bool AppliesTo(string ns, NamespaceLabels labelsOf) =>
        Namespaces.Contains(ns) || (NamespaceSelector is not null && NamespaceSelector.Matches(labelsOf(ns)));
}
