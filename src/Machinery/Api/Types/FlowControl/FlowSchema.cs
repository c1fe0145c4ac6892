using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Machinery.Api.Types.FlowControl;

[Doc("Assigns requests to a priority level, and says which of them form a flow.")]
[ApiType("io.k8s.api.flowcontrol.v1.FlowSchema")]
[ApiKind("flowcontrol.apiserver.k8s.io", "v1", "FlowSchema")]
public sealed partial record FlowSchema : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ObjectMeta? Metadata { get; init; }

    [JsonPropertyName("spec"), Field(2, Zero = Zero.Implied)]
    public FlowSchemaSpec? Spec { get; init; }

    [JsonPropertyName("status"), Field(3)]
    public FlowSchemaStatus? Status { get; init; }
}

[ApiType("io.k8s.api.flowcontrol.v1.FlowSchemaSpec")]
public sealed partial record FlowSchemaSpec : ApiRecord
{
    [Doc("The priority level of the requests.")]
    [JsonPropertyName("priorityLevelConfiguration"), Field(1, Required = true, Zero = Zero.Implied)]
    public PriorityLevelConfigurationReference? PriorityLevelConfiguration { get; init; }

    [Doc("A request belongs to the schema with the lowest value among those that match it.")]
    [Default("1000")]
    [JsonPropertyName("matchingPrecedence"), Field(2, Zero = Zero.Omitted)]
    public int? MatchingPrecedence { get; init; }

    [Doc("How requests are divided into flows. Without it, they are one flow.")]
    [JsonPropertyName("distinguisherMethod"), Field(3)]
    public FlowDistinguisherMethod? DistinguisherMethod { get; init; }

    [Doc("Requests that match one of these rules belong to this schema.")]
    [JsonPropertyName("rules"), Field(4, List = "atomic")]
    public IReadOnlyList<PolicyRulesWithSubjects>? Rules { get; init; }
}

[ApiType("io.k8s.api.flowcontrol.v1.FlowDistinguisherMethod")]
public sealed partial record FlowDistinguisherMethod : ApiRecord
{
    [Enum("ByNamespace", "ByUser")]
    [JsonPropertyName("type"), Field(1, Required = true, Zero = Zero.Implied)]
    public string Type { get => field ?? ""; init; }
}

[ApiType("io.k8s.api.flowcontrol.v1.PriorityLevelConfigurationReference")]
public sealed partial record PriorityLevelConfigurationReference : ApiRecord
{
    [JsonPropertyName("name"), Field(1, Required = true)]
    public string Name { get => field ?? ""; init; }
}

[ApiType("io.k8s.api.flowcontrol.v1.FlowSchemaStatus")]
public sealed partial record FlowSchemaStatus : ApiRecord
{
    [JsonPropertyName("conditions"), Field(1, MergeKey = "type", Strategy = "merge", List = "map", Keys = ["type"])]
    public IReadOnlyList<FlowSchemaCondition>? Conditions { get; init; }
}

[ApiType("io.k8s.api.flowcontrol.v1.FlowSchemaCondition")]
public sealed partial record FlowSchemaCondition : ApiRecord
{
    [JsonPropertyName("type"), Field(1)]
    public string? Type { get; init; }

    [JsonPropertyName("status"), Field(2)]
    public string? Status { get; init; }

    [JsonPropertyName("lastTransitionTime"), Field(3, Zero = Zero.Null)]
    public Time? LastTransitionTime { get; init; }

    [JsonPropertyName("reason"), Field(4)]
    public string? Reason { get; init; }

    [JsonPropertyName("message"), Field(5)]
    public string? Message { get; init; }
}

[ApiType("io.k8s.api.flowcontrol.v1.FlowSchemaList")]
[ApiKind("flowcontrol.apiserver.k8s.io", "v1", "FlowSchemaList")]
public sealed partial record FlowSchemaList : ApiRecord, IKubeList<FlowSchema>
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ListMeta? Metadata { get; init; }

    [JsonPropertyName("items"), Field(2, Required = true)]
    public IReadOnlyList<FlowSchema> Items { get => field ?? []; init; }
}
