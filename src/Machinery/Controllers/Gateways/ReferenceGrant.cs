using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Controllers.Gateways;

/// <summary>Lets objects of other namespaces refer to objects in the namespace of the grant.</summary>
public sealed partial record ReferenceGrant : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata")]
    public ObjectMeta? Metadata { get; init; }

    [JsonPropertyName("spec")]
    public ReferenceGrantSpec? Spec { get; init; }
}

public sealed partial record ReferenceGrantSpec : ApiRecord
{
    [JsonPropertyName("from")]
    public IReadOnlyList<GrantSource> From { get => field ?? []; init; }

    [JsonPropertyName("to")]
    public IReadOnlyList<GrantTarget> To { get => field ?? []; init; }
}

public sealed partial record GrantSource : ApiRecord
{
    [JsonPropertyName("group")]
    public string Group { get => field ?? ""; init; }

    [JsonPropertyName("kind")]
    public string Kind { get => field ?? ""; init; }

    [JsonPropertyName("namespace")]
    public string Namespace { get => field ?? ""; init; }
}

public sealed partial record GrantTarget : ApiRecord
{
    [JsonPropertyName("group")]
    public string Group { get => field ?? ""; init; }

    [JsonPropertyName("kind")]
    public string Kind { get => field ?? ""; init; }

    [JsonPropertyName("name")]
    public string? Name { get; init; }
}
