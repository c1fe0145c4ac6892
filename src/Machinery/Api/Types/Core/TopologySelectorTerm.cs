using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Machinery.Api.Types.Core;

[ApiType("io.k8s.api.core.v1.TopologySelectorTerm", MapType = "atomic")]
public sealed partial record TopologySelectorTerm : ApiRecord
{
    [JsonPropertyName("matchLabelExpressions"), Field(1, List = "atomic")]
    public IReadOnlyList<TopologySelectorLabelRequirement>? MatchLabelExpressions { get; init; }
}

[ApiType("io.k8s.api.core.v1.TopologySelectorLabelRequirement")]
public sealed partial record TopologySelectorLabelRequirement : ApiRecord
{
    [JsonPropertyName("key"), Field(1, Required = true, Zero = Zero.Implied)]
    public string Key { get => field ?? ""; init; }

    [JsonPropertyName("values"), Field(2, Required = true, List = "atomic")]
    public IReadOnlyList<string> Values { get => field ?? []; init; }
}
