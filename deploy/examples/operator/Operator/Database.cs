using System.Text.Json.Serialization;
using k8s;
using k8s.Models;

namespace Databases;

/// <summary>The custom resource of config/crd.yaml.</summary>
public sealed record Database : IKubernetesObject<V1ObjectMeta>
{
    [JsonPropertyName("apiVersion")]
    public string ApiVersion { get; set; } = "example.com/v1";

    [JsonPropertyName("kind")]
    public string Kind { get; set; } = "Database";

    [JsonPropertyName("metadata")]
    public V1ObjectMeta Metadata { get; set; } = new();

    [JsonPropertyName("spec")]
    public DatabaseVersion Spec { get; init; } = new("");

    [JsonPropertyName("status")]
    public DatabaseVersion? Status { get; init; }
}

public sealed record DatabaseVersion([property: JsonPropertyName("version")] string Version);
