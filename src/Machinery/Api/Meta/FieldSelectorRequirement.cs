using System.Text.Json.Serialization;

namespace MiniKube.Machinery.Api.Meta;

[Doc("One term of a field selector, which compares a field of the object with values.")]
[ApiType("io.k8s.apimachinery.pkg.apis.meta.v1.FieldSelectorRequirement")]
public sealed partial record FieldSelectorRequirement : ApiRecord
{
    [Doc("The path of the field to test, such as spec.nodeName.")]
    [JsonPropertyName("key"), Field(1, Required = true)]
    public string Key { get => field ?? ""; init; }

    [Doc("How the field is tested: In, NotIn, Exists or DoesNotExist.")]
    [JsonPropertyName("operator"), Field(2, Required = true)]
    public string Operator { get => field ?? ""; init; }

    [Doc("The values to compare with; empty for Exists and DoesNotExist.")]
    [JsonPropertyName("values"), Field(3, List = "atomic")]
    public IReadOnlyList<string>? Values { get; init; }
}
