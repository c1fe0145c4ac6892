using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Machinery.Api.Types.Core;

[ApiType("io.k8s.api.core.v1.NodeSelector", MapType = "atomic")]
public sealed partial record NodeSelector : ApiRecord
{
    [Doc("Terms of which one must match.")]
    [JsonPropertyName("nodeSelectorTerms"), Field(1, Required = true, List = "atomic")]
    public IReadOnlyList<NodeSelectorTerm> NodeSelectorTerms { get => field ?? []; init; }
}

[ApiType("io.k8s.api.core.v1.NodeSelectorTerm", MapType = "atomic")]
public sealed partial record NodeSelectorTerm : ApiRecord
{
    [JsonPropertyName("matchExpressions"), Field(1, List = "atomic")]
    public IReadOnlyList<NodeSelectorRequirement>? MatchExpressions { get; init; }

    [JsonPropertyName("matchFields"), Field(2, List = "atomic")]
    public IReadOnlyList<NodeSelectorRequirement>? MatchFields { get; init; }
}

[ApiType("io.k8s.api.core.v1.NodeSelectorRequirement")]
public sealed partial record NodeSelectorRequirement : ApiRecord
{
    [JsonPropertyName("key"), Field(1, Required = true)]
    public string Key { get => field ?? ""; init; }

    [Doc("How the label relates to the values.")]
    [Enum("DoesNotExist", "Exists", "Gt", "In", "Lt", "NotIn")]
    [JsonPropertyName("operator"), Field(2, Required = true)]
    public string Operator { get => field ?? ""; init; }

    [JsonPropertyName("values"), Field(3, List = "atomic")]
    public IReadOnlyList<string>? Values { get; init; }
}
