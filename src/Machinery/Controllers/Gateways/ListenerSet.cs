using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Controllers.Gateways;

/// <summary>Further listeners for a Gateway, which may come from another namespace.</summary>
public sealed partial record ListenerSet : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata")]
    public ObjectMeta? Metadata { get; init; }

    [JsonPropertyName("spec")]
    public ListenerSetSpec? Spec { get; init; }

    [JsonPropertyName("status")]
    public ListenerSetStatus? Status { get; init; }
}

public sealed partial record ListenerSetSpec : ApiRecord
{
    [JsonPropertyName("parentRef")]
    public ParentRef? ParentRef { get; init; }

    [JsonPropertyName("listeners")]
    public IReadOnlyList<Listener> Listeners { get => field ?? []; init; }
}

public sealed partial record ListenerSetStatus : ApiRecord
{
    [JsonPropertyName("conditions")]
    public IReadOnlyList<Condition> Conditions { get => field ?? []; init; }

    [JsonPropertyName("listeners")]
    public IReadOnlyList<ListenerStatus> Listeners { get => field ?? []; init; }
}

public sealed partial record ParentRef : ApiRecord
{
    [JsonPropertyName("group")]
    public string? Group { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("namespace")]
    public string? Namespace { get; init; }

    [JsonPropertyName("name")]
    public string Name { get => field ?? ""; init; }

    [JsonPropertyName("sectionName")]
    public string? SectionName { get; init; }

    [JsonPropertyName("port")]
    public int? Port { get; init; }
}
