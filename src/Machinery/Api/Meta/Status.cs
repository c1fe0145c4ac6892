using System.Text.Json.Serialization;

namespace MiniKube.Machinery.Api.Meta;

/// <summary>The Status kind of v1.</summary>
[Doc("The API server's answer when a request fails, or succeeds without an object to return.")]
[ApiType("io.k8s.apimachinery.pkg.apis.meta.v1.Status")]
[ApiKind("", "v1", "Status")]
public sealed partial record Status : ApiRecord
{
    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [Doc("Usually empty. If a paged list has expired, it can hold a continue token to go on with.")]
    [JsonPropertyName("metadata"), Field(1)]
    public ListMeta? Metadata { get; init; }

    [Doc("The outcome of the request: Success or Failure.")]
    [JsonPropertyName("status"), Field(2)]
    public string? StatusValue { get; init; }

    [Doc("What happened, in words for people; kubectl prints it.")]
    [JsonPropertyName("message"), Field(3)]
    public string? Message { get; init; }

    [Doc("Why the request failed, as one word for programs, such as NotFound, Conflict or Invalid.")]
    [JsonPropertyName("reason"), Field(4)]
    public string? Reason { get; init; }

    [Doc("The object that the answer is about, and the individual causes of a failure.")]
    [JsonPropertyName("details"), Field(5)]
    public StatusDetails? Details { get; init; }

    [Doc("The HTTP status code that goes with this answer, such as 404.")]
    [JsonPropertyName("code"), Field(6)]
    public int? Code { get; init; }
}

[Doc("The object that a Status is about, and what exactly was wrong.")]
[ApiType("io.k8s.apimachinery.pkg.apis.meta.v1.StatusDetails")]
public sealed partial record StatusDetails : ApiRecord
{
    [Doc("The name of the object that the answer is about.")]
    [JsonPropertyName("name"), Field(1)]
    public string? Name { get; init; }

    [Doc("The API group of that object; empty for the core group.")]
    [JsonPropertyName("group"), Field(2)]
    public string? Group { get; init; }

    [Doc("The kind or resource that the answer is about, such as Pod or pods.")]
    [JsonPropertyName("kind"), Field(3)]
    public string? Kind { get; init; }

    [Doc("The uid of the object that the answer is about, such as the one that was deleted.")]
    [JsonPropertyName("uid"), Field(6)]
    public string? Uid { get; init; }

    [Doc("The individual problems, such as one for each invalid field.")]
    [JsonPropertyName("causes"), Field(4, List = "atomic")]
    public IReadOnlyList<StatusCause>? Causes { get; init; }

    [Doc("Seconds that the client should wait before it tries again.")]
    [JsonPropertyName("retryAfterSeconds"), Field(5)]
    public int? RetryAfterSeconds { get; init; }
}

[Doc("One of the problems that made a request fail.")]
[ApiType("io.k8s.apimachinery.pkg.apis.meta.v1.StatusCause")]
public sealed partial record StatusCause : ApiRecord
{
    [Doc("The type of the problem, as one word for programs, such as FieldValueRequired.")]
    [JsonPropertyName("reason"), Field(1)]
    public string? Reason { get; init; }

    [Doc("The problem in words for people.")]
    [JsonPropertyName("message"), Field(2)]
    public string? Message { get; init; }

    [Doc("The path of the field at fault, such as spec.containers[0].image.")]
    [JsonPropertyName("field"), Field(3)]
    public string? Field { get; init; }
}
