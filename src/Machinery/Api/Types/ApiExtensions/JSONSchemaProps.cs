using System.Text.Json;
using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Machinery.Api.Types.ApiExtensions;

[ApiType("io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.JSONSchemaProps")]
public sealed partial record JSONSchemaProps : ApiRecord
{
    [JsonPropertyName("id"), Field(1)]
    public string? Id { get; init; }

    [JsonPropertyName("$schema"), Field(2)]
    public string? SchemaUri { get; init; }

    [JsonPropertyName("$ref"), Field(3)]
    public string? Ref { get; init; }

    [JsonPropertyName("description"), Field(4)]
    public string? Description { get; init; }

    [JsonPropertyName("type"), Field(5)]
    public string? Type { get; init; }

    [JsonPropertyName("format"), Field(6)]
    public string? Format { get; init; }

    [JsonPropertyName("title"), Field(7)]
    public string? Title { get; init; }

    [JsonPropertyName("default"), Field(8, As = UntypedValues.Json)]
    public JsonElement? Default { get; init; }

    [JsonPropertyName("maximum"), Field(9)]
    public double? Maximum { get; init; }

    [JsonPropertyName("exclusiveMaximum"), Field(10, Zero = Zero.Omitted)]
    public bool? ExclusiveMaximum { get; init; }

    [JsonPropertyName("minimum"), Field(11)]
    public double? Minimum { get; init; }

    [JsonPropertyName("exclusiveMinimum"), Field(12, Zero = Zero.Omitted)]
    public bool? ExclusiveMinimum { get; init; }

    [JsonPropertyName("maxLength"), Field(13)]
    public long? MaxLength { get; init; }

    [JsonPropertyName("minLength"), Field(14)]
    public long? MinLength { get; init; }

    [JsonPropertyName("pattern"), Field(15)]
    public string? Pattern { get; init; }

    [JsonPropertyName("maxItems"), Field(16)]
    public long? MaxItems { get; init; }

    [JsonPropertyName("minItems"), Field(17)]
    public long? MinItems { get; init; }

    [JsonPropertyName("uniqueItems"), Field(18, Zero = Zero.Omitted)]
    public bool? UniqueItems { get; init; }

    [JsonPropertyName("multipleOf"), Field(19)]
    public double? MultipleOf { get; init; }

    [JsonPropertyName("enum"), Field(20, List = "atomic", As = UntypedValues.Json)]
    public IReadOnlyList<JsonElement>? Enum { get; init; }

    [JsonPropertyName("maxProperties"), Field(21)]
    public long? MaxProperties { get; init; }

    [JsonPropertyName("minProperties"), Field(22)]
    public long? MinProperties { get; init; }

    [JsonPropertyName("required"), Field(23, List = "atomic")]
    public IReadOnlyList<string>? Required { get; init; }

    [JsonPropertyName("items"), Field(24, As = UntypedValues.SchemaOrArray)]
    public SchemaOrValue? Items { get; init; }

    [JsonPropertyName("allOf"), Field(25, List = "atomic")]
    public IReadOnlyList<JSONSchemaProps>? AllOf { get; init; }

    [JsonPropertyName("oneOf"), Field(26, List = "atomic")]
    public IReadOnlyList<JSONSchemaProps>? OneOf { get; init; }

    [JsonPropertyName("anyOf"), Field(27, List = "atomic")]
    public IReadOnlyList<JSONSchemaProps>? AnyOf { get; init; }

    [JsonPropertyName("not"), Field(28)]
    public JSONSchemaProps? Not { get; init; }

    [JsonPropertyName("properties"), Field(29)]
    public IReadOnlyDictionary<string, JSONSchemaProps>? Properties { get; init; }

    [JsonPropertyName("additionalProperties"), Field(30, As = UntypedValues.SchemaOrBool)]
    public SchemaOrValue? AdditionalProperties { get; init; }

    [JsonPropertyName("patternProperties"), Field(31)]
    public IReadOnlyDictionary<string, JSONSchemaProps>? PatternProperties { get; init; }

    [JsonPropertyName("dependencies"), Field(32, As = UntypedValues.SchemaOrStringArray)]
    public IReadOnlyDictionary<string, JsonElement>? Dependencies { get; init; }

    [JsonPropertyName("additionalItems"), Field(33, As = UntypedValues.SchemaOrBool)]
    public SchemaOrValue? AdditionalItems { get; init; }

    [JsonPropertyName("definitions"), Field(34)]
    public IReadOnlyDictionary<string, JSONSchemaProps>? Definitions { get; init; }

    [JsonPropertyName("externalDocs"), Field(35)]
    public ExternalDocumentation? ExternalDocs { get; init; }

    [JsonPropertyName("example"), Field(36, As = UntypedValues.Json)]
    public JsonElement? Example { get; init; }

    [JsonPropertyName("nullable"), Field(37, Zero = Zero.Omitted)]
    public bool? Nullable { get; init; }

    [JsonPropertyName("x-kubernetes-preserve-unknown-fields"), Field(38)]
    public bool? PreserveUnknownFields { get; init; }

    [JsonPropertyName("x-kubernetes-embedded-resource"), Field(39, Zero = Zero.Omitted)]
    public bool? EmbeddedResource { get; init; }

    [JsonPropertyName("x-kubernetes-int-or-string"), Field(40, Zero = Zero.Omitted)]
    public bool? IntOrString { get; init; }

    [JsonPropertyName("x-kubernetes-list-map-keys"), Field(41, List = "atomic")]
    public IReadOnlyList<string>? ListMapKeys { get; init; }

    [JsonPropertyName("x-kubernetes-list-type"), Field(42, Zero = Zero.Kept)]
    public string? ListType { get; init; }

    [JsonPropertyName("x-kubernetes-map-type"), Field(43)]
    public string? MapType { get; init; }

    [JsonPropertyName("x-kubernetes-validations"), Field(44, MergeKey = "rule", Strategy = "merge", List = "map", Keys = ["rule"])]
    public IReadOnlyList<ValidationRule>? Validations { get; init; }
}

[ApiType("io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.ExternalDocumentation")]
public sealed partial record ExternalDocumentation : ApiRecord
{
    [JsonPropertyName("description"), Field(1)]
    public string? Description { get; init; }

    [JsonPropertyName("url"), Field(2)]
    public string? Url { get; init; }
}

[ApiType("io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.ValidationRule")]
public sealed partial record ValidationRule : ApiRecord
{
    [Doc("An expression in CEL; self is the value that the rule applies to.")]
    [JsonPropertyName("rule"), Field(1, Required = true, Zero = Zero.Implied)]
    public string Rule { get => field ?? ""; init; }

    [Doc("What a client is told if the rule fails.")]
    [JsonPropertyName("message"), Field(2)]
    public string? Message { get; init; }

    [Doc("An expression in CEL that gives the message.")]
    [JsonPropertyName("messageExpression"), Field(3)]
    public string? MessageExpression { get; init; }

    [Doc("The reason of the error: FieldValueInvalid, FieldValueForbidden, FieldValueRequired or FieldValueDuplicate.")]
    [JsonPropertyName("reason"), Field(4, Zero = Zero.Kept)]
    public string? Reason { get; init; }

    [Doc("The path of the error, relative to the value.")]
    [JsonPropertyName("fieldPath"), Field(5)]
    public string? FieldPath { get; init; }

    [Doc("The rule also runs when there is no old value.")]
    [JsonPropertyName("optionalOldSelf"), Field(6)]
    public bool? OptionalOldSelf { get; init; }
}
