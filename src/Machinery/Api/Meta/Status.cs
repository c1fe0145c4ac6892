using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Machinery.Api.Meta;

/// <summary>The Status kind of v1.</summary>
[ApiType("io.k8s.apimachinery.pkg.apis.meta.v1.Status")]
[ApiKind("", "v1", "Status")]
public sealed partial record Status : ApiRecord
{
    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ListMeta? Metadata { get; init; }

    [JsonPropertyName("status"), Field(2)]
    public string? StatusValue { get; init; }

    [JsonPropertyName("message"), Field(3)]
    public string? Message { get; init; }

    [JsonPropertyName("reason"), Field(4)]
    public string? Reason { get; init; }

    [JsonPropertyName("details"), Field(5)]
    public StatusDetails? Details { get; init; }

    [JsonPropertyName("code"), Field(6)]
    public int? Code { get; init; }
}

[ApiType("io.k8s.apimachinery.pkg.apis.meta.v1.StatusDetails")]
public sealed partial record StatusDetails : ApiRecord
{
    [JsonPropertyName("name"), Field(1)]
    public string? Name { get; init; }

    [JsonPropertyName("group"), Field(2)]
    public string? Group { get; init; }

    [JsonPropertyName("kind"), Field(3)]
    public string? Kind { get; init; }

    [JsonPropertyName("uid"), Field(6)]
    public string? Uid { get; init; }

    [JsonPropertyName("causes"), Field(4, List = "atomic")]
    public IReadOnlyList<StatusCause>? Causes { get; init; }

    [JsonPropertyName("retryAfterSeconds"), Field(5)]
    public int? RetryAfterSeconds { get; init; }
}

[ApiType("io.k8s.apimachinery.pkg.apis.meta.v1.StatusCause")]
public sealed partial record StatusCause : ApiRecord
{
    [JsonPropertyName("reason"), Field(1)]
    public string? Reason { get; init; }

    [JsonPropertyName("message"), Field(2)]
    public string? Message { get; init; }

    [JsonPropertyName("field"), Field(3)]
    public string? Field { get; init; }
}
