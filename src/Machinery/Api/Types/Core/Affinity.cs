using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Machinery.Api.Types.Core;

[ApiType("io.k8s.api.core.v1.Affinity")]
public sealed partial record Affinity : ApiRecord
{
    [Doc("Rules about nodes.")]
    [JsonPropertyName("nodeAffinity"), Field(1)]
    public NodeAffinity? NodeAffinity { get; init; }

    [Doc("Rules that keep pods together.")]
    [JsonPropertyName("podAffinity"), Field(2)]
    public PodAffinity? PodAffinity { get; init; }

    [Doc("Rules that keep pods apart.")]
    [JsonPropertyName("podAntiAffinity"), Field(3)]
    public PodAntiAffinity? PodAntiAffinity { get; init; }
}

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

[ApiType("io.k8s.api.core.v1.PreferredSchedulingTerm")]
public sealed partial record PreferredSchedulingTerm : ApiRecord
{
    [JsonPropertyName("weight"), Field(1, Required = true)]
    public int Weight { get; init; }

    [JsonPropertyName("preference"), Field(2, Required = true, Zero = Zero.Implied)]
    public NodeSelectorTerm? Preference { get; init; }
}

[ApiType("io.k8s.api.core.v1.PodAffinity")]
public sealed partial record PodAffinity : ApiRecord
{
    [JsonPropertyName("requiredDuringSchedulingIgnoredDuringExecution"), Field(1, List = "atomic")]
    public IReadOnlyList<PodAffinityTerm>? RequiredDuringSchedulingIgnoredDuringExecution { get; init; }

    [JsonPropertyName("preferredDuringSchedulingIgnoredDuringExecution"), Field(2, List = "atomic")]
    public IReadOnlyList<WeightedPodAffinityTerm>? PreferredDuringSchedulingIgnoredDuringExecution { get; init; }
}

[ApiType("io.k8s.api.core.v1.PodAntiAffinity")]
public sealed partial record PodAntiAffinity : ApiRecord
{
    [JsonPropertyName("requiredDuringSchedulingIgnoredDuringExecution"), Field(1, List = "atomic")]
    public IReadOnlyList<PodAffinityTerm>? RequiredDuringSchedulingIgnoredDuringExecution { get; init; }

    [JsonPropertyName("preferredDuringSchedulingIgnoredDuringExecution"), Field(2, List = "atomic")]
    public IReadOnlyList<WeightedPodAffinityTerm>? PreferredDuringSchedulingIgnoredDuringExecution { get; init; }
}

[ApiType("io.k8s.api.core.v1.PodAffinityTerm")]
public sealed partial record PodAffinityTerm : ApiRecord
{
    [Doc("The pods meant.")]
    [JsonPropertyName("labelSelector"), Field(1)]
    public LabelSelector? LabelSelector { get; init; }

    [Doc("Namespaces of the pods meant; the pod's own if none.")]
    [JsonPropertyName("namespaces"), Field(2, List = "atomic")]
    public IReadOnlyList<string>? Namespaces { get; init; }

    [Doc("Node label whose values are the domains.")]
    [JsonPropertyName("topologyKey"), Field(3, Required = true)]
    public string TopologyKey { get => field ?? ""; init; }

    [JsonPropertyName("namespaceSelector"), Field(4)]
    public LabelSelector? NamespaceSelector { get; init; }

    [JsonPropertyName("matchLabelKeys"), Field(5, List = "atomic")]
    public IReadOnlyList<string>? MatchLabelKeys { get; init; }

    [JsonPropertyName("mismatchLabelKeys"), Field(6, List = "atomic")]
    public IReadOnlyList<string>? MismatchLabelKeys { get; init; }
}

[ApiType("io.k8s.api.core.v1.WeightedPodAffinityTerm")]
public sealed partial record WeightedPodAffinityTerm : ApiRecord
{
    [JsonPropertyName("weight"), Field(1, Required = true)]
    public int Weight { get; init; }

    [JsonPropertyName("podAffinityTerm"), Field(2, Required = true, Zero = Zero.Implied)]
    public PodAffinityTerm? PodAffinityTerm { get; init; }
}
