using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Api.Types.Core;

[Doc("Rules by which the scheduler places a pod, based on the labels of nodes and of other pods.")]
[ApiType("io.k8s.api.core.v1.Affinity")]
public sealed partial record Affinity : ApiRecord
{
    [Doc("Restricts the pod to, or makes it prefer, nodes with certain labels.")]
    [JsonPropertyName("nodeAffinity"), Field(1)]
    public NodeAffinity? NodeAffinity { get; init; }

    [Doc("Rules that keep pods together.")]
    [JsonPropertyName("podAffinity"), Field(2)]
    public PodAffinity? PodAffinity { get; init; }

    [Doc("Rules that keep pods apart.")]
    [JsonPropertyName("podAntiAffinity"), Field(3)]
    public PodAntiAffinity? PodAntiAffinity { get; init; }
}

[Doc("The nodes that a pod needs or prefers. A running pod stays where it is if their labels change.")]
[ApiType("io.k8s.api.core.v1.NodeAffinity")]
public sealed partial record NodeAffinity : ApiRecord
{
    [Doc("Must hold when the pod is placed.")]
    [JsonPropertyName("requiredDuringSchedulingIgnoredDuringExecution"), Field(1)]
    public NodeSelector? RequiredDuringSchedulingIgnoredDuringExecution { get; init; }

    [Doc("Adds its weight to nodes where it holds.")]
    [JsonPropertyName("preferredDuringSchedulingIgnoredDuringExecution"), Field(2, List = "atomic")]
    public IReadOnlyList<PreferredSchedulingTerm>? PreferredDuringSchedulingIgnoredDuringExecution { get; init; }
}

[Doc("A preference for certain nodes, and how much it counts.")]
[ApiType("io.k8s.api.core.v1.PreferredSchedulingTerm")]
public sealed partial record PreferredSchedulingTerm : ApiRecord
{
    [Doc("How much a matching node is favored, from 1 to 100; the weights of all matching terms add up.")]
    [JsonPropertyName("weight"), Field(1, Required = true)]
    public int Weight { get; init; }

    [Doc("The labels or fields that a node needs to get the weight.")]
    [JsonPropertyName("preference"), Field(2, Required = true, Zero = Zero.Implied)]
    public NodeSelectorTerm? Preference { get; init; }
}

[Doc("Places a pod in the same node, zone or other domain as certain other pods.")]
[ApiType("io.k8s.api.core.v1.PodAffinity")]
public sealed partial record PodAffinity : ApiRecord
{
    [Doc("The pod is scheduled only where each term finds a matching pod in the domain. It is not moved if that changes later.")]
    [JsonPropertyName("requiredDuringSchedulingIgnoredDuringExecution"), Field(1, List = "atomic")]
    public IReadOnlyList<PodAffinityTerm>? RequiredDuringSchedulingIgnoredDuringExecution { get; init; }

    [Doc("The scheduler favors domains with matching pods, but can place the pod elsewhere.")]
    [JsonPropertyName("preferredDuringSchedulingIgnoredDuringExecution"), Field(2, List = "atomic")]
    public IReadOnlyList<WeightedPodAffinityTerm>? PreferredDuringSchedulingIgnoredDuringExecution { get; init; }
}

[Doc("Keeps a pod out of the nodes, zones or other domains where certain other pods run.")]
[ApiType("io.k8s.api.core.v1.PodAntiAffinity")]
public sealed partial record PodAntiAffinity : ApiRecord
{
    [Doc("The pod is scheduled only where no term finds a matching pod in the domain. It is not moved if that changes later.")]
    [JsonPropertyName("requiredDuringSchedulingIgnoredDuringExecution"), Field(1, List = "atomic")]
    public IReadOnlyList<PodAffinityTerm>? RequiredDuringSchedulingIgnoredDuringExecution { get; init; }

    [Doc("The scheduler avoids domains with matching pods, but can still place the pod there.")]
    [JsonPropertyName("preferredDuringSchedulingIgnoredDuringExecution"), Field(2, List = "atomic")]
    public IReadOnlyList<WeightedPodAffinityTerm>? PreferredDuringSchedulingIgnoredDuringExecution { get; init; }
}

[Doc("A set of pods to be near to or away from, and the node label that defines what near means.")]
[ApiType("io.k8s.api.core.v1.PodAffinityTerm")]
public sealed partial record PodAffinityTerm : ApiRecord
{
    [Doc("The labels of the other pods. If unset, no pod matches.")]
    [JsonPropertyName("labelSelector"), Field(1)]
    public LabelSelector? LabelSelector { get; init; }

    [Doc("Namespaces of the pods meant; the pod's own if none.")]
    [JsonPropertyName("namespaces"), Field(2, List = "atomic")]
    public IReadOnlyList<string>? Namespaces { get; init; }

    [Doc("Node label whose values are the domains.")]
    [JsonPropertyName("topologyKey"), Field(3, Required = true)]
    public string TopologyKey { get => field ?? ""; init; }

    [Doc("Also looks for the pods in namespaces with these labels; {} means all namespaces.")]
    [JsonPropertyName("namespaceSelector"), Field(4)]
    public LabelSelector? NamespaceSelector { get; init; }

    [Doc("Labels whose values the other pods must share with this pod, such as pod-template-hash.")]
    [JsonPropertyName("matchLabelKeys"), Field(5, List = "atomic")]
    public IReadOnlyList<string>? MatchLabelKeys { get; init; }

    [Doc("Labels in which the other pods must differ from this pod, such as a tenant's name.")]
    [JsonPropertyName("mismatchLabelKeys"), Field(6, List = "atomic")]
    public IReadOnlyList<string>? MismatchLabelKeys { get; init; }
}

[Doc("A preference to be near to or away from certain pods, and how much it counts.")]
[ApiType("io.k8s.api.core.v1.WeightedPodAffinityTerm")]
public sealed partial record WeightedPodAffinityTerm : ApiRecord
{
    [Doc("How much this term counts against the other preferences, from 1 to 100.")]
    [JsonPropertyName("weight"), Field(1, Required = true)]
    public int Weight { get; init; }

    [Doc("The other pods, and the domain that is shared with them or avoided.")]
    [JsonPropertyName("podAffinityTerm"), Field(2, Required = true, Zero = Zero.Implied)]
    public PodAffinityTerm? PodAffinityTerm { get; init; }
}
