using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;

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

    [Doc("Which requests match, and the priority level that they are assigned to.")]
    [JsonPropertyName("spec"), Field(2, Required = true, Zero = Zero.Implied)]
    public FlowSchemaSpec? Spec { get; init; }

    [Doc("Whether the priority level that the schema names exists.")]
    [JsonPropertyName("status"), Field(3)]
    public FlowSchemaStatus? Status { get; init; }
}

[Doc("The requests that a FlowSchema matches, their priority level, and how they are divided into flows.")]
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

[Doc("Divides requests into flows, which share their priority level fairly.")]
[ApiType("io.k8s.api.flowcontrol.v1.FlowDistinguisherMethod")]
public sealed partial record FlowDistinguisherMethod : ApiRecord
{
    [Doc("ByUser makes one flow for each user, and ByNamespace one for each namespace.")]
    [Enum("ByNamespace", "ByUser")]
    [JsonPropertyName("type"), Field(1, Required = true, Zero = Zero.Implied)]
    public string Type { get => field ?? ""; init; }
}

[Doc("Points to the priority level that serves the requests of a FlowSchema.")]
[ApiType("io.k8s.api.flowcontrol.v1.PriorityLevelConfigurationReference")]
public sealed partial record PriorityLevelConfigurationReference : ApiRecord
{
    [Doc("The PriorityLevelConfiguration to use, such as workload-low. The schema is ignored while it does not exist.")]
    [JsonPropertyName("name"), Field(1, Required = true)]
    public string Name { get => field ?? ""; init; }
}

[Doc("What the API server reports about a FlowSchema.")]
[ApiType("io.k8s.api.flowcontrol.v1.FlowSchemaStatus")]
public sealed partial record FlowSchemaStatus : ApiRecord
{
    [Doc("Contains Dangling, which is True if the schema's priority level does not exist.")]
    [JsonPropertyName("conditions"), Field(1, MergeKey = "type", Strategy = "merge", List = "map", Keys = ["type"])]
    public IReadOnlyList<FlowSchemaCondition>? Conditions { get; init; }
}

[Doc("One aspect of a FlowSchema's state.")]
[ApiType("io.k8s.api.flowcontrol.v1.FlowSchemaCondition")]
public sealed partial record FlowSchemaCondition : ApiRecord
{
    [Doc("The aspect: Dangling means that the schema's priority level does not exist.")]
    [JsonPropertyName("type"), Field(1, Required = true)]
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
