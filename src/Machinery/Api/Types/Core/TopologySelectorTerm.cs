using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Machinery.Api.Types.Core;

[Doc("A part of the cluster, such as some zones, given by labels of its nodes. An empty term matches nothing.")]
[ApiType("io.k8s.api.core.v1.TopologySelectorTerm", MapType = "atomic")]
public sealed partial record TopologySelectorTerm : ApiRecord
{
    [Doc("Tests that a node's labels must all pass.")]
    [JsonPropertyName("matchLabelExpressions"), Field(1, List = "atomic")]
    public IReadOnlyList<TopologySelectorLabelRequirement>? MatchLabelExpressions { get; init; }
}

[Doc("Requires that a label of a node has one of several values.")]
[ApiType("io.k8s.api.core.v1.TopologySelectorLabelRequirement")]
public sealed partial record TopologySelectorLabelRequirement : ApiRecord
{
    [Doc("The label to test, such as topology.kubernetes.io/zone.")]
    [JsonPropertyName("key"), Field(1, Required = true, Zero = Zero.Implied)]
    public string Key { get => field ?? ""; init; }

    [Doc("The label must have one of these values.")]
    [JsonPropertyName("values"), Field(2, Required = true, List = "atomic")]
    public IReadOnlyList<string> Values { get => field ?? []; init; }
}
