using System.Text.Json;
using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Api.Types.ApiExtensions;

[Doc("One version of a custom resource, with its schema, subresources and columns.")]
[ApiType("io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceDefinitionVersion")]
public sealed partial record CustomResourceDefinitionVersion : ApiRecord
{
    [Doc("The version in paths and in apiVersion, such as v1 or v2beta1.")]
    [JsonPropertyName("name"), Field(1, Required = true, Zero = Zero.Implied)]
    public string Name { get => field ?? ""; init; }

    [Doc("Whether clients can use this version; if false, its URLs answer 404.")]
    [JsonPropertyName("served"), Field(2, Required = true)]
    public bool Served { get; init; }

    [Doc("Whether objects are stored in this version.")]
    [JsonPropertyName("storage"), Field(3, Required = true)]
    public bool Storage { get; init; }

    [Doc("The shape of the objects.")]
    [JsonPropertyName("schema"), Field(4)]
    public CustomResourceValidation? Schema { get; init; }

    [Doc("Turns on the endpoints /status and /scale for this version.")]
    [JsonPropertyName("subresources"), Field(5)]
    public CustomResourceSubresources? Subresources { get; init; }

    [Doc("What kubectl get shows besides the name.")]
    [JsonPropertyName("additionalPrinterColumns"), Field(6, List = "atomic")]
    public IReadOnlyList<CustomResourceColumnDefinition>? AdditionalPrinterColumns { get; init; }

    [Doc("Requests for this version are answered with a warning.")]
    [JsonPropertyName("deprecated"), Field(7, Zero = Zero.Omitted)]
    public bool? Deprecated { get; init; }

    [Doc("The text of that warning, if the default does not suit.")]
    [JsonPropertyName("deprecationWarning"), Field(8, Zero = Zero.Kept)]
    public string? DeprecationWarning { get; init; }

    [Doc("Fields that field selectors can use, at most 8.")]
    [JsonPropertyName("selectableFields"), Field(9, List = "atomic")]
    public IReadOnlyList<SelectableField>? SelectableFields { get; init; }
}

[Doc("Holds the schema of one version of a custom resource.")]
[ApiType("io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceValidation")]
public sealed partial record CustomResourceValidation : ApiRecord
{
    [Doc("The schema by which objects are validated and defaulted. Fields that it does not list are dropped.")]
    [JsonPropertyName("openAPIV3Schema"), Field(1)]
    public JSONSchemaProps? OpenAPIV3Schema { get; init; }
}

[Doc("The optional endpoints /status and /scale of a custom resource.")]
[ApiType("io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceSubresources")]
public sealed partial record CustomResourceSubresources : ApiRecord
{
    [Doc("Set it to {} to serve /status. Then only that endpoint changes the status, and such changes do not increase metadata.generation.")]
    [JsonPropertyName("status"), Field(1, As = UntypedValues.SubresourceStatus)]
    public JsonElement? Status { get; init; }

    [Doc("Serves /scale, so that kubectl scale and autoscalers work on the resource.")]
    [JsonPropertyName("scale"), Field(2)]
    public CustomResourceSubresourceScale? Scale { get; init; }
}

[Doc("Says which fields of a custom resource its /scale endpoint reads and writes.")]
[ApiType("io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceSubresourceScale")]
public sealed partial record CustomResourceSubresourceScale : ApiRecord
{
    [Doc("The field with the wanted number of replicas, such as .spec.replicas; under .spec and without arrays.")]
    [JsonPropertyName("specReplicasPath"), Field(1, Required = true, Zero = Zero.Implied)]
    public string SpecReplicasPath { get => field ?? ""; init; }

    [Doc("The field with the present number of replicas, such as .status.replicas; under .status and without arrays.")]
    [JsonPropertyName("statusReplicasPath"), Field(2, Required = true, Zero = Zero.Implied)]
    public string StatusReplicasPath { get => field ?? ""; init; }

    [Doc("A path under .status or .spec to a selector in string form.")]
    [JsonPropertyName("labelSelectorPath"), Field(3)]
    public string? LabelSelectorPath { get; init; }
}

[Doc("A column that kubectl get shows for a custom resource.")]
[ApiType("io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceColumnDefinition")]
public sealed partial record CustomResourceColumnDefinition : ApiRecord
{
    [Doc("The heading of the column; kubectl prints it in capitals.")]
    [JsonPropertyName("name"), Field(1, Required = true, Zero = Zero.Implied)]
    public string Name { get => field ?? ""; init; }

    [Doc("The type of the values: integer, number, string, boolean or date. A date is shown as an age.")]
    [JsonPropertyName("type"), Field(2, Required = true, Zero = Zero.Implied)]
    public string Type { get => field ?? ""; init; }

    [Doc("A hint for clients about the values, such as int32 or date-time.")]
    [JsonPropertyName("format"), Field(3)]
    public string? Format { get; init; }

    [Doc("Explains the column to people, in clients that show it.")]
    [JsonPropertyName("description"), Field(4)]
    public string? Description { get; init; }

    [Doc("Columns with a priority above 0 are shown with -o wide only.")]
    [JsonPropertyName("priority"), Field(5, Zero = Zero.Omitted)]
    public int? Priority { get; init; }

    [Doc("Where the value is found in the object, such as .spec.replicas.")]
    [JsonPropertyName("jsonPath"), Field(6, Required = true, Zero = Zero.Implied)]
    public string JsonPath { get => field ?? ""; init; }
}

[Doc("A field of a custom resource that can be used in field selectors, as in kubectl get --field-selector.")]
[ApiType("io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.SelectableField")]
public sealed partial record SelectableField : ApiRecord
{
    [Doc("A path without arrays to a string, an integer or a boolean, such as .spec.color.")]
    [JsonPropertyName("jsonPath"), Field(1, Required = true, Zero = Zero.Implied)]
    public string JsonPath { get => field ?? ""; init; }
}
