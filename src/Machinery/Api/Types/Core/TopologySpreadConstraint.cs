using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Api.Types.Core;

[Doc("Spreads a group of pods evenly over nodes, zones or other domains.")]
[ApiType("io.k8s.api.core.v1.TopologySpreadConstraint")]
public sealed partial record TopologySpreadConstraint : ApiRecord
{
    [Doc("Largest allowed difference in the number of pods between domains.")]
    [JsonPropertyName("maxSkew"), Field(1, Required = true)]
    public int MaxSkew { get; init; }

    [Doc("Node label whose values are the domains.")]
    [JsonPropertyName("topologyKey"), Field(2, Required = true)]
    public string TopologyKey { get => field ?? ""; init; }

    [Doc("Whether the rule may be broken.")]
    [Enum("DoNotSchedule", "ScheduleAnyway")]
    [JsonPropertyName("whenUnsatisfiable"), Field(3, Required = true, Zero = Zero.Implied)]
    public string WhenUnsatisfiable { get => field ?? ""; init; }

    [Doc("The pods that are counted.")]
    [JsonPropertyName("labelSelector"), Field(4)]
    public LabelSelector? LabelSelector { get; init; }

    [Doc("While there are fewer eligible domains than this, each may have at most maxSkew pods. Only with DoNotSchedule.")]
    [JsonPropertyName("minDomains"), Field(5)]
    public int? MinDomains { get; init; }

    [Doc("Whether only nodes that the pod could use are counted.")]
    [Enum("Honor", "Ignore")]
    [JsonPropertyName("nodeAffinityPolicy"), Field(6, Zero = Zero.Kept)]
    public string? NodeAffinityPolicy { get; init; }

    [Doc("Whether nodes with taints not tolerated are left out.")]
    [Enum("Honor", "Ignore")]
    [JsonPropertyName("nodeTaintsPolicy"), Field(7, Zero = Zero.Kept)]
    public string? NodeTaintsPolicy { get; init; }

    [Doc("Counts only pods that share this pod's values of these labels, such as pod-template-hash for one revision.")]
    [JsonPropertyName("matchLabelKeys"), Field(8, List = "atomic")]
    public IReadOnlyList<string>? MatchLabelKeys { get; init; }
}
