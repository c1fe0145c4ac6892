using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Controllers.Gateways;

/// <summary>Names the controller that serves the Gateways of this class.</summary>
public sealed partial record GatewayClass : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata")]
    public ObjectMeta? Metadata { get; init; }

    [JsonPropertyName("spec")]
    public GatewayClassSpec? Spec { get; init; }

    [JsonPropertyName("status")]
    public GatewayClassStatus? Status { get; init; }
}

public sealed partial record GatewayClassSpec : ApiRecord
{
    [JsonPropertyName("controllerName")]
    public string ControllerName { get => field ?? ""; init; }

    [JsonPropertyName("description")]
    public string? Description { get; init; }
}

public sealed partial record GatewayClassStatus : ApiRecord
{
    [JsonPropertyName("conditions")]
    public IReadOnlyList<Condition> Conditions { get => field ?? []; init; }

    [JsonPropertyName("supportedFeatures")]
    public IReadOnlyList<SupportedFeature>? SupportedFeatures { get; init; }
}

public sealed partial record SupportedFeature : ApiRecord
{
    [JsonPropertyName("name")]
    public string Name { get => field ?? ""; init; }
}
