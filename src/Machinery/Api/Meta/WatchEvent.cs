using System.Text.Json;
using System.Text.Json.Serialization;

namespace MiniKube.Machinery.Api.Meta;

[Doc("One message in the stream that a watch request returns.")]
[ApiType("io.k8s.apimachinery.pkg.apis.meta.v1.WatchEvent")]
public sealed partial record WatchEvent : ApiRecord
{
    [Doc("What happened: ADDED, MODIFIED, DELETED, BOOKMARK or ERROR.")]
    [JsonPropertyName("type"), Field(1, Required = true)]
    public string Type { get => field ?? ""; init; }

    [Doc("The object after the change, or its last state if it was deleted. A BOOKMARK carries a resourceVersion, and an ERROR a Status.")]
    [JsonPropertyName("object"), Field(2, Required = true)]
    public JsonElement? Object { get; init; }
}
