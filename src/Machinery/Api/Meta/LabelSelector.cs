using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Machinery.Api.Meta;

[Doc("Selects objects by labels; all terms must hold. Empty selects all.")]
[ApiType("io.k8s.apimachinery.pkg.apis.meta.v1.LabelSelector", MapType = "atomic")]
public sealed partial record LabelSelector : ApiRecord
{
    [Doc("Labels with exactly these values.")]
    [JsonPropertyName("matchLabels"), Field(1)]
    public IReadOnlyDictionary<string, string>? MatchLabels { get; init; }

    [Doc("Tests of labels with an operator such as In or Exists; all of them must hold.")]
    [JsonPropertyName("matchExpressions"), Field(2, List = "atomic")]
    public IReadOnlyList<LabelSelectorRequirement>? MatchExpressions { get; init; }
}

[Doc("One term of a label selector, which compares a label with values.")]
[ApiType("io.k8s.apimachinery.pkg.apis.meta.v1.LabelSelectorRequirement")]
public sealed partial record LabelSelectorRequirement : ApiRecord
{
    [Doc("The label to test, such as app.")]
    [JsonPropertyName("key"), Field(1, Required = true)]
    public string Key { get => field ?? ""; init; }

    [Doc("In, NotIn, Exists or DoesNotExist.")]
    [JsonPropertyName("operator"), Field(2, Required = true)]
    public string Operator { get => field ?? ""; init; }

    [Doc("Values to compare with; none for Exists and DoesNotExist.")]
    [JsonPropertyName("values"), Field(3, List = "atomic")]
    public IReadOnlyList<string>? Values { get; init; }
}
