using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Api.Types.FlowControl;

[Doc("Limits the requests that are served at the same time, and how many may wait.")]
[ApiType("io.k8s.api.flowcontrol.v1.PriorityLevelConfiguration")]
[ApiKind("flowcontrol.apiserver.k8s.io", "v1", "PriorityLevelConfiguration")]
public sealed partial record PriorityLevelConfiguration : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ObjectMeta? Metadata { get; init; }

    [Doc("The level's share of the API server, and what happens to requests beyond it.")]
    [JsonPropertyName("spec"), Field(2, Required = true, Zero = Zero.Implied)]
    public PriorityLevelConfigurationSpec? Spec { get; init; }

    [Doc("What has been reported about the priority level.")]
    [JsonPropertyName("status"), Field(3)]
    public PriorityLevelConfigurationStatus? Status { get; init; }
}

[Doc("Whether the requests of a priority level are limited, and by how much.")]
[ApiType("io.k8s.api.flowcontrol.v1.PriorityLevelConfigurationSpec")]
public sealed partial record PriorityLevelConfigurationSpec : ApiRecord
{
    [Doc("Limited makes requests share a part of the server's capacity; Exempt serves them at once, always.")]
    [Enum("Exempt", "Limited")]
    [JsonPropertyName("type"), Field(1, Required = true, Zero = Zero.Implied)]
    public string Type { get => field ?? ""; init; }

    [Doc("The limits, if the type is Limited.")]
    [JsonPropertyName("limited"), Field(2)]
    public LimitedPriorityLevelConfiguration? Limited { get; init; }

    [Doc("What a level without limits lends to others, if the type is Exempt.")]
    [JsonPropertyName("exempt"), Field(3)]
    public ExemptPriorityLevelConfiguration? Exempt { get; init; }
}

[Doc("How many requests of a priority level are served at once, and what happens to the rest.")]
[ApiType("io.k8s.api.flowcontrol.v1.LimitedPriorityLevelConfiguration")]
public sealed partial record LimitedPriorityLevelConfiguration : ApiRecord
{
    [Doc("The share of the server that belongs to this level.")]
    [JsonPropertyName("nominalConcurrencyShares"), Field(1)]
    public int? NominalConcurrencyShares { get; init; }

    [Doc("What happens to requests that cannot be served at once.")]
    [JsonPropertyName("limitResponse"), Field(2, Required = true, Zero = Zero.Implied)]
    public LimitResponse? LimitResponse { get; init; }

    [Doc("The part of its share that other levels may borrow.")]
    [JsonPropertyName("lendablePercent"), Field(3)]
    public int? LendablePercent { get; init; }

    [Doc("How much this level may borrow, as a percentage of its share. No limit if absent.")]
    [JsonPropertyName("borrowingLimitPercent"), Field(4)]
    public int? BorrowingLimitPercent { get; init; }
}

[Doc("How a priority level without limits affects the capacity of the other levels.")]
[ApiType("io.k8s.api.flowcontrol.v1.ExemptPriorityLevelConfiguration")]
public sealed partial record ExemptPriorityLevelConfiguration : ApiRecord
{
    [Doc("The share of the server that is set aside for this level, which reduces that of the others; 0 by default.")]
    [JsonPropertyName("nominalConcurrencyShares"), Field(1)]
    public int? NominalConcurrencyShares { get; init; }

    [Doc("The percentage of that share which other levels may borrow, from 0 (the default) to 100.")]
    [JsonPropertyName("lendablePercent"), Field(2)]
    public int? LendablePercent { get; init; }
}

[Doc("What happens to a request when its priority level is fully in use.")]
[ApiType("io.k8s.api.flowcontrol.v1.LimitResponse")]
public sealed partial record LimitResponse : ApiRecord
{
    [Doc("Queue lets the request wait for its turn; Reject answers 429 Too Many Requests at once.")]
    [Enum("Queue", "Reject")]
    [JsonPropertyName("type"), Field(1, Required = true, Zero = Zero.Implied)]
    public string Type { get => field ?? ""; init; }

    [Doc("The number and length of the queues, if type is Queue.")]
    [JsonPropertyName("queuing"), Field(2)]
    public QueuingConfiguration? Queuing { get; init; }
}

[Doc("The queues of a priority level. Each flow uses only a few of them, so that a busy flow cannot block the others.")]
[ApiType("io.k8s.api.flowcontrol.v1.QueuingConfiguration")]
public sealed partial record QueuingConfiguration : ApiRecord
{
    [Doc("How many queues the level has on each API server; 64 by default.")]
    [Default("64")]
    [JsonPropertyName("queues"), Field(1, Zero = Zero.Omitted)]
    public int? Queues { get; init; }

    [Doc("The number of queues that a flow may use.")]
    [Default("8")]
    [JsonPropertyName("handSize"), Field(2, Zero = Zero.Omitted)]
    public int? HandSize { get; init; }

    [Doc("The number of requests that may wait in a queue.")]
    [Default("50")]
    [JsonPropertyName("queueLengthLimit"), Field(3, Zero = Zero.Omitted)]
    public int? QueueLengthLimit { get; init; }
}

[Doc("Holds the conditions of a priority level.")]
[ApiType("io.k8s.api.flowcontrol.v1.PriorityLevelConfigurationStatus")]
public sealed partial record PriorityLevelConfigurationStatus : ApiRecord
{
    [Doc("Observations about the priority level, at most one of each type.")]
    [JsonPropertyName("conditions"), Field(1, MergeKey = "type", Strategy = "merge", List = "map", Keys = ["type"])]
    public IReadOnlyList<PriorityLevelConfigurationCondition>? Conditions { get; init; }
}

[Doc("One aspect of a priority level's state.")]
[ApiType("io.k8s.api.flowcontrol.v1.PriorityLevelConfigurationCondition")]
public sealed partial record PriorityLevelConfigurationCondition : ApiRecord
{
    [Doc("The aspect, as one CamelCase word, such as ConcurrencyShared.")]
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

[ApiType("io.k8s.api.flowcontrol.v1.PriorityLevelConfigurationList")]
[ApiKind("flowcontrol.apiserver.k8s.io", "v1", "PriorityLevelConfigurationList")]
public sealed partial record PriorityLevelConfigurationList : ApiRecord, IKubeList<PriorityLevelConfiguration>
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ListMeta? Metadata { get; init; }

    [JsonPropertyName("items"), Field(2, Required = true)]
    public IReadOnlyList<PriorityLevelConfiguration> Items { get => field ?? []; init; }
}
