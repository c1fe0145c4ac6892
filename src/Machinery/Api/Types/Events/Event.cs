using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Machinery.Api.Types.Events;

[Doc("Something that happened to an object; kept for a short while.")]
[ApiType("io.k8s.api.events.v1.Event")]
[ApiKind("events.k8s.io", "v1", "Event")]
public sealed partial record Event : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ObjectMeta? Metadata { get; init; }

    [Doc("When it happened first, with microseconds.")]
    [JsonPropertyName("eventTime"), Field(2, Required = true)]
    public MicroTime EventTime { get; init; }

    [Doc("How often and until when it has repeated; unset if it happened once.")]
    [JsonPropertyName("series"), Field(3)]
    public EventSeries? Series { get; init; }

    [Doc("Who reports it.")]
    [JsonPropertyName("reportingController"), Field(4)]
    public string? ReportingController { get; init; }

    [Doc("Which instance of it.")]
    [JsonPropertyName("reportingInstance"), Field(5)]
    public string? ReportingInstance { get; init; }

    [Doc("What was done or failed.")]
    [JsonPropertyName("action"), Field(6)]
    public string? Action { get; init; }

    [Doc("One CamelCase word for what happened.")]
    [JsonPropertyName("reason"), Field(7)]
    public string? Reason { get; init; }

    [Doc("The object it is about.")]
    [JsonPropertyName("regarding"), Field(8, Zero = Zero.Implied)]
    public ObjectReference? Regarding { get; init; }

    [Doc("A second object that is involved, such as the pod that preempted this one.")]
    [JsonPropertyName("related"), Field(9)]
    public ObjectReference? Related { get; init; }

    [Doc("What happened, for people.")]
    [JsonPropertyName("note"), Field(10)]
    public string? Note { get; init; }

    [Doc("Normal or Warning.")]
    [JsonPropertyName("type"), Field(11)]
    public string? Type { get; init; }

    [Doc("The field source of a core v1 Event; use reportingController instead.")]
    [JsonPropertyName("deprecatedSource"), Field(12, Zero = Zero.Implied)]
    public EventSource? DeprecatedSource { get; init; }

    [Doc("The field firstTimestamp of a core v1 Event; use eventTime instead.")]
    [JsonPropertyName("deprecatedFirstTimestamp"), Field(13, Zero = Zero.Null)]
    public Time? DeprecatedFirstTimestamp { get; init; }

    [Doc("The field lastTimestamp of a core v1 Event; use series.lastObservedTime instead.")]
    [JsonPropertyName("deprecatedLastTimestamp"), Field(14, Zero = Zero.Null)]
    public Time? DeprecatedLastTimestamp { get; init; }

    [Doc("The field count of a core v1 Event; use series.count instead.")]
    [JsonPropertyName("deprecatedCount"), Field(15, Zero = Zero.Omitted)]
    public int? DeprecatedCount { get; init; }
}

[ApiType("io.k8s.api.events.v1.EventList")]
[ApiKind("events.k8s.io", "v1", "EventList")]
public sealed partial record EventList : ApiRecord, IKubeList<Event>
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ListMeta? Metadata { get; init; }

    [JsonPropertyName("items"), Field(2, Required = true)]
    public IReadOnlyList<Event> Items { get => field ?? []; init; }
}

[Doc("Sums up the repetitions of an event, so that they need only one object.")]
[ApiType("io.k8s.api.events.v1.EventSeries")]
public sealed partial record EventSeries : ApiRecord
{
    [Doc("How often it had happened when the series was last written.")]
    [JsonPropertyName("count"), Field(1, Required = true)]
    public int Count { get; init; }

    [Doc("The latest repetition that is included in count.")]
    [JsonPropertyName("lastObservedTime"), Field(2, Required = true)]
    public MicroTime LastObservedTime { get; init; }
}
