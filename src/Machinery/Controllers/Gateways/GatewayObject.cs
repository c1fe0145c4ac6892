using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Controllers.Gateways;

/// <summary>The kind <c>Gateway</c>, whose name the namespace of the add-on hides. These records have only the members that are
/// honored, so whatever is in their <see cref="ApiRecord.UnknownFields"/> is refused.</summary>
public sealed partial record GatewayObject : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata")]
    public ObjectMeta? Metadata { get; init; }

    [JsonPropertyName("spec")]
    public GatewaySpec? Spec { get; init; }

    [JsonPropertyName("status")]
    public GatewayStatus? Status { get; init; }
}

public sealed partial record GatewaySpec : ApiRecord
{
    [JsonPropertyName("gatewayClassName")]
    public string GatewayClassName { get => field ?? ""; init; }

    [JsonPropertyName("listeners")]
    public IReadOnlyList<Listener> Listeners { get => field ?? []; init; }

    [JsonPropertyName("addresses")]
    public IReadOnlyList<GatewayAddress>? Addresses { get; init; }

    [JsonPropertyName("allowedListeners")]
    public AllowedListeners? AllowedListeners { get; init; }

    [JsonPropertyName("tls")]
    public GatewayTls? Tls { get; init; }
}

/// <summary>The namespaces whose ListenerSets may attach.</summary>
public sealed partial record AllowedListeners : ApiRecord
{
    [JsonPropertyName("namespaces")]
    public RouteNamespaces? Namespaces { get; init; }
}

public sealed partial record GatewayAddress : ApiRecord
{
    [JsonPropertyName("type")]
    public string? Type { get; init; }

    [JsonPropertyName("value")]
    public string? Value { get; init; }
}

public sealed partial record Listener : ApiRecord
{
    [JsonPropertyName("name")]
    public string Name { get => field ?? ""; init; }

    [JsonPropertyName("hostname")]
    public string? Hostname { get; init; }

    [JsonPropertyName("port")]
    public int Port { get; init; }

    [JsonPropertyName("protocol")]
    public string Protocol { get => field ?? ""; init; }

    [JsonPropertyName("tls")]
    public ListenerTls? Tls { get; init; }

    [JsonPropertyName("allowedRoutes")]
    public AllowedRoutes? AllowedRoutes { get; init; }
}

public sealed partial record ListenerTls : ApiRecord
{
    [JsonPropertyName("mode")]
    public string? Mode { get; init; }

    [JsonPropertyName("certificateRefs")]
    public IReadOnlyList<ObjectRef> CertificateRefs { get => field ?? []; init; }
}

public sealed partial record ObjectRef : ApiRecord
{
    [JsonPropertyName("group")]
    public string Group { get => field ?? ""; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("namespace")]
    public string? Namespace { get; init; }

    [JsonPropertyName("name")]
    public string Name { get => field ?? ""; init; }
}

public sealed partial record AllowedRoutes : ApiRecord
{
    [JsonPropertyName("namespaces")]
    public RouteNamespaces? Namespaces { get; init; }

    [JsonPropertyName("kinds")]
    public IReadOnlyList<RouteKind>? Kinds { get; init; }
}

public sealed partial record RouteNamespaces : ApiRecord
{
    [JsonPropertyName("from")]
    public string? From { get; init; }

    [JsonPropertyName("selector")]
    public LabelSelector? Selector { get; init; }
}

public sealed partial record RouteKind : ApiRecord
{
    [JsonPropertyName("group")]
    public string? Group { get; init; }

    [JsonPropertyName("kind")]
    public string Kind { get => field ?? ""; init; }
}

public sealed partial record GatewayStatus : ApiRecord
{
    [JsonPropertyName("addresses")]
    public IReadOnlyList<GatewayAddress> Addresses { get => field ?? []; init; }

    [JsonPropertyName("conditions")]
    public IReadOnlyList<Condition> Conditions { get => field ?? []; init; }

    [JsonPropertyName("listeners")]
    public IReadOnlyList<ListenerStatus> Listeners { get => field ?? []; init; }

    [JsonPropertyName("attachedListenerSets")]
    public int? AttachedListenerSets { get; init; }
}

public sealed partial record ListenerStatus : ApiRecord
{
    [JsonPropertyName("name")]
    public string Name { get => field ?? ""; init; }

    [JsonPropertyName("supportedKinds")]
    public IReadOnlyList<RouteKind> SupportedKinds { get => field ?? []; init; }

    [JsonPropertyName("attachedRoutes")]
    public int AttachedRoutes { get; init; }

    [JsonPropertyName("conditions")]
    public IReadOnlyList<Condition> Conditions { get => field ?? []; init; }
}
