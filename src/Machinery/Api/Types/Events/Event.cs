using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Schema;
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

    [JsonPropertyName("eventTime"), Field(2, Required = true)]
    public MicroTime EventTime { get; init; }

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

    [JsonPropertyName("related"), Field(9)]
    public ObjectReference? Related { get; init; }

    [Doc("What happened, for people.")]
    [JsonPropertyName("note"), Field(10)]
    public string? Note { get; init; }

    [Doc("Normal or Warning.")]
    [JsonPropertyName("type"), Field(11)]
    public string? Type { get; init; }

    [JsonPropertyName("deprecatedSource"), Field(12, Zero = Zero.Implied)]
    public EventSource? DeprecatedSource { get; init; }

    [JsonPropertyName("deprecatedFirstTimestamp"), Field(13, Zero = Zero.Null)]
    public Time? DeprecatedFirstTimestamp { get; init; }

    [JsonPropertyName("deprecatedLastTimestamp"), Field(14, Zero = Zero.Null)]
    public Time? DeprecatedLastTimestamp { get; init; }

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

[ApiType("io.k8s.api.events.v1.EventSeries")]
public sealed partial record EventSeries : ApiRecord
{
    [JsonPropertyName("count"), Field(1, Required = true)]
    public int Count { get; init; }

    [JsonPropertyName("lastObservedTime"), Field(2, Required = true)]
    public MicroTime LastObservedTime { get; init; }
}
