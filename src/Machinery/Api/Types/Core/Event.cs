using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Api.Types.Core;

[Doc("Something that happened to an object; kept for a short while.")]
[ApiType("io.k8s.api.core.v1.Event")]
[ApiKind("", "v1", "Event")]
public sealed partial record Event : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1, Required = true)]
    public ObjectMeta? Metadata { get; init; }

    [Doc("The object it is about.")]
    [JsonPropertyName("involvedObject"), Field(2, Required = true, Zero = Zero.Implied)]
    public ObjectReference? InvolvedObject { get; init; }

    [Doc("One CamelCase word for what happened.")]
    [JsonPropertyName("reason"), Field(3)]
    public string? Reason { get; init; }

    [Doc("What happened, for people.")]
    [JsonPropertyName("message"), Field(4)]
    public string? Message { get; init; }

    [Doc("Who reports it.")]
    [JsonPropertyName("source"), Field(5, Zero = Zero.Implied)]
    public EventSource? Source { get; init; }

    [Doc("When it happened first.")]
    [JsonPropertyName("firstTimestamp"), Field(6, Zero = Zero.Null)]
    public Time? FirstTimestamp { get; init; }

    [Doc("When it happened last.")]
    [JsonPropertyName("lastTimestamp"), Field(7, Zero = Zero.Null)]
    public Time? LastTimestamp { get; init; }

    [Doc("How often it happened.")]
    [JsonPropertyName("count"), Field(8, Zero = Zero.Omitted)]
    public int? Count { get; init; }

    [Doc("Normal or Warning.")]
    [JsonPropertyName("type"), Field(9)]
    public string? Type { get; init; }

    [Doc("When it happened first, with microseconds.")]
    [JsonPropertyName("eventTime"), Field(10, Zero = Zero.Null)]
    public MicroTime? EventTime { get; init; }

    [Doc("How often and until when it has repeated; unset if it happened once.")]
    [JsonPropertyName("series"), Field(11)]
    public EventSeries? Series { get; init; }

    [Doc("What the reporter did or failed to do, such as Binding.")]
    [JsonPropertyName("action"), Field(12)]
    public string? Action { get; init; }

    [Doc("A second object that is involved, such as the pod that preempted this one.")]
    [JsonPropertyName("related"), Field(13)]
    public ObjectReference? Related { get; init; }

    [Doc("The controller that reports it, such as default-scheduler.")]
    [JsonPropertyName("reportingComponent"), Field(14, Zero = Zero.Implied)]
    public string? ReportingComponent { get; init; }

    [Doc("Which instance of the controller reports it, such as the name of its node.")]
    [JsonPropertyName("reportingInstance"), Field(15, Zero = Zero.Implied)]
    public string? ReportingInstance { get; init; }
}

[ApiType("io.k8s.api.core.v1.EventList")]
[ApiKind("", "v1", "EventList")]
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
[ApiType("io.k8s.api.core.v1.EventSeries")]
public sealed partial record EventSeries : ApiRecord
{
    [Doc("How often it had happened when the series was last written.")]
    [JsonPropertyName("count"), Field(1, Zero = Zero.Omitted)]
    public int? Count { get; init; }

    [Doc("The latest repetition that is included in count.")]
    [JsonPropertyName("lastObservedTime"), Field(2, Zero = Zero.Null)]
    public MicroTime? LastObservedTime { get; init; }
}

[Doc("The reporter of an event.")]
[ApiType("io.k8s.api.core.v1.EventSource")]
public sealed partial record EventSource : ApiRecord
{
    [Doc("The program that reports the event, such as kubelet.")]
    [JsonPropertyName("component"), Field(1)]
    public string? Component { get; init; }

    [Doc("The node on which that program runs.")]
    [JsonPropertyName("host"), Field(2)]
    public string? Host { get; init; }
}
