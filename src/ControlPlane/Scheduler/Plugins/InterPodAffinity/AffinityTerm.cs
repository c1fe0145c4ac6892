using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Selectors;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.Scheduler.Plugins.InterPodAffinity;

/// <summary>Returns the labels of a namespace, or none if it is unknown.</summary>
public delegate IReadOnlyDictionary<string, string> NamespaceLabels(string name);

/// <summary>A pod affinity term with the namespaces it applies to.</summary>
/// <param name="Weight">The weight of a preferred term, or 0 for a required one.</param>
internal sealed record AffinityTerm(string TopologyKey, LabelSelector? Selector, IReadOnlyList<string> Namespaces,
    LabelSelector? NamespaceSelector, int Weight)
{
    public static AffinityTerm Of(PodAffinityTerm term, PodInfo owner, int weight = 0)
    {
        var named = term.Namespaces ?? [];
        var own = named.Count == 0 && term.NamespaceSelector is null;
        return new AffinityTerm(term.TopologyKey, term.LabelSelector, own ? [owner.Namespace] : named, term.NamespaceSelector, weight);
    }

    public static IReadOnlyList<AffinityTerm> Required(PodInfo pod) =>
        [.. (pod.Spec.Affinity?.PodAffinity?.RequiredDuringSchedulingIgnoredDuringExecution ?? []).Select(t => Of(t, pod))];

    public static IReadOnlyList<AffinityTerm> RequiredAnti(PodInfo pod) =>
        [.. (pod.Spec.Affinity?.PodAntiAffinity?.RequiredDuringSchedulingIgnoredDuringExecution ?? []).Select(t => Of(t, pod))];

    /// <summary>The preferred terms. Those of anti-affinity have a negative weight.</summary>
    public static IReadOnlyList<AffinityTerm> Preferred(PodInfo pod)
    {
        var affinity = pod.Spec.Affinity?.PodAffinity?.PreferredDuringSchedulingIgnoredDuringExecution ?? [];
        var anti = pod.Spec.Affinity?.PodAntiAffinity?.PreferredDuringSchedulingIgnoredDuringExecution ?? [];
        return
        [
            .. affinity.Where(t => t.PodAffinityTerm is not null).Select(t => Of(t.PodAffinityTerm!, pod, t.Weight)),
            .. anti.Where(t => t.PodAffinityTerm is not null).Select(t => Of(t.PodAffinityTerm!, pod, -t.Weight)),
        ];
    }

    /// <summary>Whether the term matches this pod.</summary>
    public bool Matches(PodInfo pod, NamespaceLabels labelsOf) =>
        Selector is not null && SpeaksOf(pod.Namespace, labelsOf) && Selector.Matches(pod.Labels);

    private bool SpeaksOf(string ns, NamespaceLabels labelsOf) =>
        Namespaces.Contains(ns) || (NamespaceSelector is not null && NamespaceSelector.Matches(labelsOf(ns)));
}
