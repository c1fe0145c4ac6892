using System.Text.Json.Serialization;

namespace MiniKube.Machinery.Api.Meta;

[Doc("One aspect of an object's state.")]
[ApiType("io.k8s.apimachinery.pkg.apis.meta.v1.Condition")]
public sealed partial record Condition : ApiRecord
{
    [Doc("The aspect that the condition reports on, as one CamelCase word such as Ready.")]
    [JsonPropertyName("type"), Field(1, Required = true)]
    public string Type { get => field ?? ""; init; }

    [JsonPropertyName("status"), Field(2, Required = true)]
    public string Status { get => field ?? ""; init; }

    [JsonPropertyName("observedGeneration"), Field(3, Zero = Zero.Omitted)]
    public long? ObservedGeneration { get; init; }

    [JsonPropertyName("lastTransitionTime"), Field(4, Required = true)]
    public Time LastTransitionTime { get; init; }

    [JsonPropertyName("reason"), Field(5, Required = true)]
    public string Reason { get => field ?? ""; init; }

    [JsonPropertyName("message"), Field(6, Required = true)]
    public string Message { get => field ?? ""; init; }
}
