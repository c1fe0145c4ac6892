using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Api.Types.ApiExtensions;

[Doc("Adds a kind to the API.")]
[ApiType("io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceDefinition")]
[ApiKind("apiextensions.k8s.io", "v1", "CustomResourceDefinition")]
public sealed partial record CustomResourceDefinition : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ObjectMeta? Metadata { get; init; }

    [Doc("The names, scope, versions and schemas of the new kind.")]
    [JsonPropertyName("spec"), Field(2, Required = true, Zero = Zero.Implied)]
    public CustomResourceDefinitionSpec? Spec { get; init; }

    [Doc("Whether the kind is served yet, and under which names.")]
    [JsonPropertyName("status"), Field(3)]
    public CustomResourceDefinitionStatus? Status { get; init; }
}

[ApiType("io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceDefinitionList")]
[ApiKind("apiextensions.k8s.io", "v1", "CustomResourceDefinitionList")]
public sealed partial record CustomResourceDefinitionList : ApiRecord, IKubeList<CustomResourceDefinition>
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ListMeta? Metadata { get; init; }

    [JsonPropertyName("items"), Field(2, Required = true)]
    public IReadOnlyList<CustomResourceDefinition> Items { get => field ?? []; init; }
}

[Doc("Defines a custom resource: what it is called, whether it is namespaced, and the schema of each version.")]
[ApiType("io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceDefinitionSpec")]
public sealed partial record CustomResourceDefinitionSpec : ApiRecord
{
    [Doc("The group that serves the kind; the name of the definition is <plural>.<group>.")]
    [JsonPropertyName("group"), Field(1, Required = true)]
    public string Group { get => field ?? ""; init; }

    [Doc("What the kind is called.")]
    [JsonPropertyName("names"), Field(3, Required = true, Zero = Zero.Implied)]
    public CustomResourceDefinitionNames? Names { get; init; }

    [Doc("Whether objects belong to a namespace: Cluster or Namespaced.")]
    [JsonPropertyName("scope"), Field(4, Required = true)]
    public string Scope { get => field ?? ""; init; }

    [Doc("The versions of the kind; one of them is the form in which objects are stored.")]
    [JsonPropertyName("versions"), Field(7, Required = true, List = "atomic")]
    public IReadOnlyList<CustomResourceDefinitionVersion> Versions { get => field ?? []; init; }

    [Doc("How objects are converted between versions.")]
    [JsonPropertyName("conversion"), Field(9)]
    public CustomResourceConversion? Conversion { get; init; }

    [Doc("Deprecated: set x-kubernetes-preserve-unknown-fields in the schema instead.")]
    [JsonPropertyName("preserveUnknownFields"), Field(10, Zero = Zero.Omitted)]
    public bool? PreserveUnknownFields { get; init; }
}

[Doc("The names by which a custom resource is known in URLs, manifests and kubectl.")]
[ApiType("io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceDefinitionNames")]
public sealed partial record CustomResourceDefinitionNames : ApiRecord
{
    [Doc("The kind, in CamelCase and singular.")]
    [JsonPropertyName("kind"), Field(4, Required = true)]
    public string Kind { get => field ?? ""; init; }

    [Doc("The lower-case plural that appears in URLs and RBAC rules, such as widgets.")]
    [JsonPropertyName("plural"), Field(1, Required = true)]
    public string Plural { get => field ?? ""; init; }

    [Doc("The singular that kubectl accepts; the kind in lower case by default.")]
    [JsonPropertyName("singular"), Field(2)]
    public string? Singular { get; init; }

    [Doc("Short names for clients, such as po for pods.")]
    [JsonPropertyName("shortNames"), Field(3, List = "atomic")]
    public IReadOnlyList<string>? ShortNames { get; init; }

    [Doc("Defaults to the kind followed by List.")]
    [JsonPropertyName("listKind"), Field(5)]
    public string? ListKind { get; init; }

    [Doc("Groups of resources that clients can ask for together, such as all.")]
    [JsonPropertyName("categories"), Field(6, List = "atomic")]
    public IReadOnlyList<string>? Categories { get; init; }
}

[Doc("What the API server has made of a CustomResourceDefinition.")]
[ApiType("io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceDefinitionStatus")]
public sealed partial record CustomResourceDefinitionStatus : ApiRecord
{
    [Doc("NamesAccepted, Established and Terminating.")]
    [JsonPropertyName("conditions"), Field(1, List = "map", Keys = ["type"], Zero = Zero.Null)]
    public IReadOnlyList<CustomResourceDefinitionCondition>? Conditions { get; init; }

    [Doc("The names under which the kind is served.")]
    [JsonPropertyName("acceptedNames"), Field(2, Zero = Zero.Implied)]
    public CustomResourceDefinitionNames? AcceptedNames { get; init; }

    [Doc("The versions in which objects may be stored. They cannot be removed from the spec.")]
    [JsonPropertyName("storedVersions"), Field(3, List = "atomic", Zero = Zero.Null)]
    public IReadOnlyList<string>? StoredVersions { get; init; }

    [JsonPropertyName("observedGeneration"), Field(4, Zero = Zero.Omitted)]
    public long? ObservedGeneration { get; init; }
}

[Doc("One aspect of a CustomResourceDefinition's state, such as whether its kind is served.")]
[ApiType("io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceDefinitionCondition")]
public sealed partial record CustomResourceDefinitionCondition : ApiRecord
{
    [Doc("The aspect, such as NamesAccepted, Established or Terminating.")]
    [JsonPropertyName("type"), Field(1, Required = true)]
    public string Type { get => field ?? ""; init; }

    [JsonPropertyName("status"), Field(2, Required = true)]
    public string Status { get => field ?? ""; init; }

    [JsonPropertyName("lastTransitionTime"), Field(3, Zero = Zero.Null)]
    public Time? LastTransitionTime { get; init; }

    [JsonPropertyName("reason"), Field(4)]
    public string? Reason { get; init; }

    [JsonPropertyName("message"), Field(5)]
    public string? Message { get; init; }

    [JsonPropertyName("observedGeneration"), Field(6, Zero = Zero.Omitted)]
    public long? ObservedGeneration { get; init; }
}
