using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Machinery.Api.Types.Core;

[Doc("Selects the nodes that match at least one of its terms.")]
[ApiType("io.k8s.api.core.v1.NodeSelector", MapType = "atomic")]
public sealed partial record NodeSelector : ApiRecord
{
    [Doc("Terms of which one must match.")]
    [JsonPropertyName("nodeSelectorTerms"), Field(1, Required = true, List = "atomic")]
    public IReadOnlyList<NodeSelectorTerm> NodeSelectorTerms { get => field ?? []; init; }
}

[Doc("Matches the nodes that meet all of its requirements. An empty term matches no node.")]
[ApiType("io.k8s.api.core.v1.NodeSelectorTerm", MapType = "atomic")]
public sealed partial record NodeSelectorTerm : ApiRecord
{
    [Doc("Tests of the node's labels.")]
    [JsonPropertyName("matchExpressions"), Field(1, List = "atomic")]
    public IReadOnlyList<NodeSelectorRequirement>? MatchExpressions { get; init; }

    [Doc("Tests of the node's fields; only metadata.name can be used.")]
    [JsonPropertyName("matchFields"), Field(2, List = "atomic")]
    public IReadOnlyList<NodeSelectorRequirement>? MatchFields { get; init; }
}

[Doc("One test of a node's label or field.")]
[ApiType("io.k8s.api.core.v1.NodeSelectorRequirement")]
public sealed partial record NodeSelectorRequirement : ApiRecord
{
    [Doc("The label or field to test, such as topology.kubernetes.io/zone.")]
    [JsonPropertyName("key"), Field(1, Required = true)]
    public string Key { get => field ?? ""; init; }

    [Doc("How the label relates to the values.")]
    [Enum("DoesNotExist", "Exists", "Gt", "In", "Lt", "NotIn")]
    [JsonPropertyName("operator"), Field(2, Required = true)]
    public string Operator { get => field ?? ""; init; }

    [Doc("The values to compare with: at least one for In and NotIn, none for Exists and DoesNotExist, and one integer for Gt and Lt.")]
    [JsonPropertyName("values"), Field(3, List = "atomic")]
    public IReadOnlyList<string>? Values { get; init; }
}
