using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Controllers.Gateways;

/// <summary>A route of Gateway API, as far as it tells which controllers report on it. The rest is kept as unknown fields.</summary>
public sealed partial record AnyRoute : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata")]
    public ObjectMeta? Metadata { get; init; }

    [JsonPropertyName("status")]
    public AnyRouteStatus? Status { get; init; }
}

public sealed partial record AnyRouteStatus : ApiRecord
{
    [JsonPropertyName("parents")]
    public IReadOnlyList<AnyRouteParent> Parents { get => field ?? []; init; }
}

public sealed partial record AnyRouteParent : ApiRecord
{
    [JsonPropertyName("controllerName")]
    public string? ControllerName { get; init; }
}
