using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Api.Types.Core;

[Doc("Health of a part of the control plane; deprecated.")]
[ApiType("io.k8s.api.core.v1.ComponentStatus")]
[ApiKind("", "v1", "ComponentStatus")]
public sealed partial record ComponentStatus : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ObjectMeta? Metadata { get; init; }

    [Doc("The result of the API server's health check of the component.")]
    [JsonPropertyName("conditions"), Field(2, MergeKey = "type", Strategy = "merge", List = "map", Keys = ["type"])]
    public IReadOnlyList<ComponentCondition>? Conditions { get; init; }
}

[ApiType("io.k8s.api.core.v1.ComponentStatusList")]
[ApiKind("", "v1", "ComponentStatusList")]
public sealed partial record ComponentStatusList : ApiRecord, IKubeList<ComponentStatus>
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ListMeta? Metadata { get; init; }

    [JsonPropertyName("items"), Field(2, Required = true)]
    public IReadOnlyList<ComponentStatus> Items { get => field ?? []; init; }
}

[Doc("Says whether a component of the control plane has passed its health check.")]
[ApiType("io.k8s.api.core.v1.ComponentCondition")]
public sealed partial record ComponentCondition : ApiRecord
{
    [Doc("The aspect that is reported: always Healthy.")]
    [JsonPropertyName("type"), Field(1, Required = true)]
    public string Type { get => field ?? ""; init; }

    [JsonPropertyName("status"), Field(2, Required = true)]
    public string Status { get => field ?? ""; init; }

    [Doc("What the health check answered, such as ok.")]
    [JsonPropertyName("message"), Field(3)]
    public string? Message { get; init; }

    [Doc("What went wrong, if the health check failed.")]
    [JsonPropertyName("error"), Field(4)]
    public string? Error { get; init; }
}
