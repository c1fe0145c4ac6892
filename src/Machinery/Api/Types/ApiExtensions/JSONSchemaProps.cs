using System.Text.Json;
using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Machinery.Api.Types.ApiExtensions;

[Doc("The schema of one value of a custom resource: its type, its constraints, and the schemas of its parts.")]
[ApiType("io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.JSONSchemaProps")]
public sealed partial record JSONSchemaProps : ApiRecord
{
    [Doc("JSON Schema's identifier of a schema; not allowed in a CustomResourceDefinition.")]
    [JsonPropertyName("id"), Field(1)]
    public string? Id { get; init; }

    [Doc("The URL of the JSON Schema dialect; not allowed in a CustomResourceDefinition.")]
    [JsonPropertyName("$schema"), Field(2)]
    public string? SchemaUri { get; init; }

    [Doc("A reference to another schema; not allowed in a CustomResourceDefinition, so repeat the schema instead.")]
    [JsonPropertyName("$ref"), Field(3)]
    public string? Ref { get; init; }

    [Doc("The text that kubectl explain shows for the value.")]
    [JsonPropertyName("description"), Field(4)]
    public string? Description { get; init; }

    [Doc("The JSON type of the value: object, array, string, integer, number or boolean.")]
    [JsonPropertyName("type"), Field(5)]
    public string? Type { get; init; }

    [Doc("A form that the value must have, such as date-time, uri, ipv4 or byte. Unknown formats are ignored.")]
    [JsonPropertyName("format"), Field(6)]
    public string? Format { get; init; }

    [Doc("A short heading for documentation; it does not affect validation.")]
    [JsonPropertyName("title"), Field(7)]
    public string? Title { get; init; }

    [Doc("The value that the API server fills in when the field is absent.")]
    [JsonPropertyName("default"), Field(8, As = UntypedValues.Json)]
    public JsonElement? Default { get; init; }

    [Doc("The highest number allowed.")]
    [JsonPropertyName("maximum"), Field(9)]
    public double? Maximum { get; init; }

    [Doc("If true, the number must be below maximum, not equal to it.")]
    [JsonPropertyName("exclusiveMaximum"), Field(10, Zero = Zero.Omitted)]
    public bool? ExclusiveMaximum { get; init; }

    [Doc("The lowest number allowed.")]
    [JsonPropertyName("minimum"), Field(11)]
    public double? Minimum { get; init; }

    [Doc("If true, the number must be above minimum, not equal to it.")]
    [JsonPropertyName("exclusiveMinimum"), Field(12, Zero = Zero.Omitted)]
    public bool? ExclusiveMinimum { get; init; }

    [Doc("The most characters that a string may have.")]
    [JsonPropertyName("maxLength"), Field(13)]
    public long? MaxLength { get; init; }

    [Doc("The fewest characters that a string may have.")]
    [JsonPropertyName("minLength"), Field(14)]
    public long? MinLength { get; init; }

    [Doc("A regular expression, in Go's syntax, that a string must contain a match of; use ^ and $ to match all of it.")]
    [JsonPropertyName("pattern"), Field(15)]
    public string? Pattern { get; init; }

    [Doc("The most items that an array may have.")]
    [JsonPropertyName("maxItems"), Field(16)]
    public long? MaxItems { get; init; }

    [Doc("The fewest items that an array may have.")]
    [JsonPropertyName("minItems"), Field(17)]
    public long? MinItems { get; init; }

    [Doc("Must not be true in a CustomResourceDefinition; use x-kubernetes-list-type: set to forbid duplicates.")]
    [JsonPropertyName("uniqueItems"), Field(18, Zero = Zero.Omitted)]
    public bool? UniqueItems { get; init; }

    [Doc("A number must be divisible by this value without a remainder.")]
    [JsonPropertyName("multipleOf"), Field(19)]
    public double? MultipleOf { get; init; }

    [Doc("The only values that are allowed.")]
    [JsonPropertyName("enum"), Field(20, List = "atomic", As = UntypedValues.Json)]
    public IReadOnlyList<JsonElement>? Enum { get; init; }

    [Doc("The most keys that an object may have.")]
    [JsonPropertyName("maxProperties"), Field(21)]
    public long? MaxProperties { get; init; }

    [Doc("The fewest keys that an object may have.")]
    [JsonPropertyName("minProperties"), Field(22)]
    public long? MinProperties { get; init; }

    [Doc("The fields that an object must have.")]
    [JsonPropertyName("required"), Field(23, List = "atomic")]
    public IReadOnlyList<string>? Required { get; init; }

    [Doc("The schema of each item of an array.")]
    [JsonPropertyName("items"), Field(24, As = UntypedValues.SchemaOrArray)]
    public SchemaOrValue? Items { get; init; }

    [Doc("Further constraints, all of which the value must meet.")]
    [JsonPropertyName("allOf"), Field(25, List = "atomic")]
    public IReadOnlyList<JSONSchemaProps>? AllOf { get; init; }

    [Doc("Alternative constraints, exactly one of which the value must meet.")]
    [JsonPropertyName("oneOf"), Field(26, List = "atomic")]
    public IReadOnlyList<JSONSchemaProps>? OneOf { get; init; }

    [Doc("Alternative constraints, at least one of which the value must meet.")]
    [JsonPropertyName("anyOf"), Field(27, List = "atomic")]
    public IReadOnlyList<JSONSchemaProps>? AnyOf { get; init; }

    [Doc("Constraints that the value must fail.")]
    [JsonPropertyName("not"), Field(28)]
    public JSONSchemaProps? Not { get; init; }

    [Doc("The fields of an object, each with its schema.")]
    [JsonPropertyName("properties"), Field(29)]
    public IReadOnlyDictionary<string, JSONSchemaProps>? Properties { get; init; }

    [Doc("Makes the object a map with any keys, and gives the schema of its values.")]
    [JsonPropertyName("additionalProperties"), Field(30, As = UntypedValues.SchemaOrBool)]
    public SchemaOrValue? AdditionalProperties { get; init; }

    [Doc("Schemas for keys that match regular expressions; not allowed in a CustomResourceDefinition.")]
    [JsonPropertyName("patternProperties"), Field(31)]
    public IReadOnlyDictionary<string, JSONSchemaProps>? PatternProperties { get; init; }

    [Doc("What the presence of a field requires of the others; not allowed in a CustomResourceDefinition.")]
    [JsonPropertyName("dependencies"), Field(32, As = UntypedValues.SchemaOrStringArray)]
    public IReadOnlyDictionary<string, JsonElement>? Dependencies { get; init; }

    [Doc("The schema of items beyond a fixed tuple; not allowed in a CustomResourceDefinition.")]
    [JsonPropertyName("additionalItems"), Field(33, As = UntypedValues.SchemaOrBool)]
    public SchemaOrValue? AdditionalItems { get; init; }

    [Doc("Named schemas for $ref to point to; not allowed in a CustomResourceDefinition.")]
    [JsonPropertyName("definitions"), Field(34)]
    public IReadOnlyDictionary<string, JSONSchemaProps>? Definitions { get; init; }

    [Doc("A link to further documentation of the value.")]
    [JsonPropertyName("externalDocs"), Field(35)]
    public ExternalDocumentation? ExternalDocs { get; init; }

    [Doc("A sample value for documentation; it does not affect validation.")]
    [JsonPropertyName("example"), Field(36, As = UntypedValues.Json)]
    public JsonElement? Example { get; init; }

    [Doc("If true, null is a valid value and is stored. Otherwise a null is dropped, or replaced by the default.")]
    [JsonPropertyName("nullable"), Field(37, Zero = Zero.Omitted)]
    public bool? Nullable { get; init; }

    [Doc("If true, the API server keeps fields of this object that the schema does not list, instead of dropping them.")]
    [JsonPropertyName("x-kubernetes-preserve-unknown-fields"), Field(38)]
    public bool? PreserveUnknownFields { get; init; }

    [Doc("If true, the value is a Kubernetes object of its own, whose apiVersion, kind and metadata are validated.")]
    [JsonPropertyName("x-kubernetes-embedded-resource"), Field(39, Zero = Zero.Omitted)]
    public bool? EmbeddedResource { get; init; }

    [Doc("If true, the value may be an integer or a string, such as 80 or http.")]
    [JsonPropertyName("x-kubernetes-int-or-string"), Field(40, Zero = Zero.Omitted)]
    public bool? IntOrString { get; init; }

    [Doc("The fields that together identify an item, if x-kubernetes-list-type is map.")]
    [JsonPropertyName("x-kubernetes-list-map-keys"), Field(41, List = "atomic")]
    public IReadOnlyList<string>? ListMapKeys { get; init; }

    [Doc("How apply merges an array: atomic (the default) replaces it, set merges unique values, and map merges items by their keys.")]
    [JsonPropertyName("x-kubernetes-list-type"), Field(42, Zero = Zero.Kept)]
    public string? ListType { get; init; }

    [Doc("How apply merges an object: granular (the default) field by field, or atomic as a whole.")]
    [JsonPropertyName("x-kubernetes-map-type"), Field(43)]
    public string? MapType { get; init; }

    [Doc("Rules in CEL that the value must pass, such as self.min <= self.max.")]
    [JsonPropertyName("x-kubernetes-validations"), Field(44, MergeKey = "rule", Strategy = "merge", List = "map", Keys = ["rule"])]
    public IReadOnlyList<ValidationRule>? Validations { get; init; }
}

[Doc("A link from a schema to documentation elsewhere.")]
[ApiType("io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.ExternalDocumentation")]
public sealed partial record ExternalDocumentation : ApiRecord
{
    [Doc("What a reader finds behind the link.")]
    [JsonPropertyName("description"), Field(1)]
    public string? Description { get; init; }

    [Doc("The address of the documentation.")]
    [JsonPropertyName("url"), Field(2)]
    public string? Url { get; init; }
}

[Doc("A check of a custom resource's value, written in CEL, with the error that a client gets if it fails.")]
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
