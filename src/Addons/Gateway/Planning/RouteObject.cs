using System.Text.Json;
using System.Text.Json.Serialization;
using MiniKube.Addons.Gateway.Routing;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Controllers.Gateways;

namespace MiniKube.Addons.Gateway.Planning;

/// <summary>A route of any kind. The other kinds have a part of the members of an HTTPRoute. These records have only the members
/// that are honored, so whatever is in their <see cref="ApiRecord.UnknownFields"/> is refused.</summary>
public sealed partial record RouteObject : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata")]
    public ObjectMeta? Metadata { get; init; }

    [JsonPropertyName("spec")]
    public RouteSpec? Spec { get; init; }

    [JsonPropertyName("status")]
    public RouteStatus? Status { get; init; }
}

public sealed partial record RouteSpec : ApiRecord
{
    [JsonPropertyName("parentRefs")]
    public IReadOnlyList<ParentRef> ParentRefs { get => field ?? []; init; }

    [JsonPropertyName("hostnames")]
    public IReadOnlyList<string> Hostnames { get => field ?? []; init; }

    [JsonPropertyName("rules")]
    public IReadOnlyList<RouteRule> Rules { get => field ?? []; init; }
}

public sealed partial record RouteRule : ApiRecord
{
    [JsonPropertyName("name")]
    public string? Name { get; init; }

    [JsonPropertyName("matches")]
    public IReadOnlyList<RouteMatch> Matches { get => field ?? []; init; }

    [JsonPropertyName("filters")]
    public IReadOnlyList<RouteFilter> Filters { get => field ?? []; init; }

    [JsonPropertyName("backendRefs")]
    public IReadOnlyList<BackendRef> BackendRefs { get => field ?? []; init; }

    [JsonPropertyName("timeouts")]
    public RouteTimeouts? Timeouts { get; init; }

    [JsonPropertyName("retry")]
    public RouteRetry? Retry { get; init; }
}

public sealed partial record RouteMatch : ApiRecord
{
    [JsonPropertyName("path")]
    public ValueMatch? Path { get; init; }

    [JsonPropertyName("headers")]
    public IReadOnlyList<ValueMatch> Headers { get => field ?? []; init; }

    [JsonPropertyName("queryParams")]
    public IReadOnlyList<ValueMatch> QueryParams { get => field ?? []; init; }

    /// <summary>A name in an HTTPRoute, and a <see cref="GrpcMethod"/> in a GRPCRoute.</summary>
    [JsonPropertyName("method")]
    public JsonElement? Method { get; init; }
}

public sealed partial record GrpcMethod : ApiRecord
{
    [JsonPropertyName("type")]
    public string? Type { get; init; }

    [JsonPropertyName("service")]
    public string? Service { get; init; }

    [JsonPropertyName("method")]
    public string? Method { get; init; }
}

/// <summary>The match of a path, a header or a query parameter.</summary>
public sealed partial record ValueMatch : ApiRecord
{
    [JsonPropertyName("type")]
    public string? Type { get; init; }

    [JsonPropertyName("name")]
    public string Name { get => field ?? ""; init; }

    [JsonPropertyName("value")]
    public string? Value { get; init; }
}

public sealed partial record RouteRetry : ApiRecord
{
    [JsonPropertyName("attempts")]
    public int? Attempts { get; init; }

    [JsonPropertyName("codes")]
    public IReadOnlyList<int> Codes { get => field ?? []; init; }

    [JsonPropertyName("backoff")]
    public string? Backoff { get; init; }
}

public sealed partial record RouteTimeouts : ApiRecord
{
    [JsonPropertyName("request")]
    public string? Request { get; init; }

    [JsonPropertyName("backendRequest")]
    public string? BackendRequest { get; init; }
}

public sealed partial record RouteStatus : ApiRecord
{
    [JsonPropertyName("parents")]
    public IReadOnlyList<ParentStatus> Parents { get => field ?? []; init; }
}

public sealed partial record ParentStatus : ApiRecord
{
    [JsonPropertyName("parentRef")]
    public ParentRef? ParentRef { get; init; }

    [JsonPropertyName("controllerName")]
    public string ControllerName { get => field ?? ""; init; }

    [JsonPropertyName("conditions")]
    public IReadOnlyList<Condition> Conditions { get => field ?? []; init; }
}
