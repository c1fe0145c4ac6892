using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Api.Types.Networking;

[Doc("A kind of Ingress, and the controller that takes care of it.")]
[ApiType("io.k8s.api.networking.v1.IngressClass")]
[ApiKind("networking.k8s.io", "v1", "IngressClass")]
public sealed partial record IngressClass : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ObjectMeta? Metadata { get; init; }

    [Doc("The controller that serves the Ingresses of this class, and its settings.")]
    [JsonPropertyName("spec"), Field(2, Zero = Zero.Implied)]
    public IngressClassSpec? Spec { get; init; }
}

[Doc("Says which controller serves the Ingresses of a class.")]
[ApiType("io.k8s.api.networking.v1.IngressClassSpec")]
public sealed partial record IngressClassSpec : ApiRecord
{
    [Doc("The name by which a controller recognizes its classes, such as example.com/ingress; cannot change.")]
    [JsonPropertyName("controller"), Field(1)]
    public string? Controller { get; init; }

    [Doc("An object with further settings, in a form that the controller defines.")]
    [JsonPropertyName("parameters"), Field(2)]
    public IngressClassParametersReference? Parameters { get; init; }
}

[ApiType("io.k8s.api.networking.v1.IngressClassList")]
[ApiKind("networking.k8s.io", "v1", "IngressClassList")]
public sealed partial record IngressClassList : ApiRecord, IKubeList<IngressClass>
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ListMeta? Metadata { get; init; }

    [JsonPropertyName("items"), Field(2, Required = true)]
    public IReadOnlyList<IngressClass> Items { get => field ?? []; init; }
}

[Doc("Points to the object that holds an ingress controller's settings for a class.")]
[ApiType("io.k8s.api.networking.v1.IngressClassParametersReference")]
public sealed partial record IngressClassParametersReference : ApiRecord
{
    [Doc("The kind of the object, usually a custom resource of the controller.")]
    [JsonPropertyName("kind"), Field(2, Required = true)]
    public string Kind { get => field ?? ""; init; }

    [Doc("The API group of the kind; unset for the core group.")]
    [JsonPropertyName("apiGroup"), Field(1, Zero = Zero.Kept)]
    public string? ApiGroup { get; init; }

    [Doc("The object's metadata.name.")]
    [JsonPropertyName("name"), Field(3, Required = true)]
    public string Name { get => field ?? ""; init; }

    [Doc("Cluster (the default) if the object has no namespace, otherwise Namespace.")]
    [Default("\"Cluster\""), Enum("Cluster", "Namespace")]
    [JsonPropertyName("scope"), Field(4, Zero = Zero.Kept)]
    public string? Scope { get; init; }

    [Doc("The namespace that the object is in; required if scope is Namespace, and forbidden otherwise.")]
    [JsonPropertyName("namespace"), Field(5, Zero = Zero.Kept)]
    public string? Namespace { get; init; }
}
