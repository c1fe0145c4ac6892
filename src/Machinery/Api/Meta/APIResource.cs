using System.Text.Json.Serialization;

namespace MiniKube.Machinery.Api.Meta;

[Doc("A resource as discovery reports it: its names, its scope and the verbs that it accepts.")]
[ApiType("io.k8s.apimachinery.pkg.apis.meta.v1.APIResource")]
public sealed partial record APIResource : ApiRecord
{
    [Doc("The kind of the resource's objects, such as Deployment.")]
    [JsonPropertyName("kind"), Field(3, Required = true)]
    public string Kind { get => field ?? ""; init; }

    [Doc("The plural that appears in URLs, such as pods, or pods/log for a subresource.")]
    [JsonPropertyName("name"), Field(1, Required = true)]
    public string Name { get => field ?? ""; init; }

    [Doc("True if each object lives in a namespace, false if it belongs to the whole cluster.")]
    [JsonPropertyName("namespaced"), Field(2, Required = true)]
    public bool Namespaced { get; init; }

    [Doc("What clients can do with the resource, such as get, list, watch and create.")]
    [JsonPropertyName("verbs"), Field(4, Required = true)]
    public IReadOnlyList<string> Verbs { get => field ?? []; init; }

    [Doc("Abbreviations that kubectl accepts, such as po for pods.")]
    [JsonPropertyName("shortNames"), Field(5, List = "atomic")]
    public IReadOnlyList<string>? ShortNames { get; init; }

    [Doc("The singular that kubectl accepts, such as pod.")]
    [JsonPropertyName("singularName"), Field(6, Required = true)]
    public string SingularName { get => field ?? ""; init; }

    [Doc("Names under which kubectl gets this resource together with others, such as all.")]
    [JsonPropertyName("categories"), Field(7, List = "atomic")]
    public IReadOnlyList<string>? Categories { get; init; }

    [Doc("The API group of the objects, if it differs from the list's group, as for the scale subresource.")]
    [JsonPropertyName("group"), Field(8)]
    public string? Group { get; init; }

    [Doc("The API version of the objects, if it differs from the list's version.")]
    [JsonPropertyName("version"), Field(9)]
    public string? Version { get; init; }

    [Doc("An opaque value that changes when the server starts to store these objects in another version.")]
    [JsonPropertyName("storageVersionHash"), Field(10)]
    public string? StorageVersionHash { get; init; }
}

[Doc("The resources of one group and version, as discovery reports them.")]
[ApiType("io.k8s.apimachinery.pkg.apis.meta.v1.APIResourceList")]
[ApiKind("", "v1", "APIResourceList")]
public sealed partial record APIResourceList : ApiRecord
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [Doc("The group and version that the resources belong to, such as apps/v1.")]
    [JsonPropertyName("groupVersion"), Field(1, Required = true)]
    public string GroupVersion { get => field ?? ""; init; }

    [Doc("One entry for each resource and subresource.")]
    [JsonPropertyName("resources"), Field(2, Required = true, List = "atomic")]
    public IReadOnlyList<APIResource> Resources { get => field ?? []; init; }
}
