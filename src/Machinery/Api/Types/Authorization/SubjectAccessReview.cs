using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Api.Types.Authorization;

[Doc("Asks whether a user may do something.")]
[ApiType("io.k8s.api.authorization.v1.SubjectAccessReview")]
[ApiKind("authorization.k8s.io", "v1", "SubjectAccessReview")]
public sealed partial record SubjectAccessReview : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ObjectMeta? Metadata { get; init; }

    [Doc("The user and the action to ask about.")]
    [JsonPropertyName("spec"), Field(2, Required = true, Zero = Zero.Implied)]
    public SubjectAccessReviewSpec? Spec { get; init; }

    [Doc("The server's answer: whether the action is allowed, and why.")]
    [JsonPropertyName("status"), Field(3)]
    public SubjectAccessReviewStatus? Status { get; init; }
}

[Doc("A user and an action for the authorizers to decide on.")]
[ApiType("io.k8s.api.authorization.v1.SubjectAccessReviewSpec")]
public sealed partial record SubjectAccessReviewSpec : ApiRecord
{
    [Doc("An action on API objects, such as listing pods. Set either this or nonResourceAttributes.")]
    [JsonPropertyName("resourceAttributes"), Field(1)]
    public ResourceAttributes? ResourceAttributes { get; init; }

    [Doc("A request for another path, such as /healthz. Set either this or resourceAttributes.")]
    [JsonPropertyName("nonResourceAttributes"), Field(2)]
    public NonResourceAttributes? NonResourceAttributes { get; init; }

    [Doc("The user to ask about. If empty, only the permissions of the groups count.")]
    [JsonPropertyName("user"), Field(3)]
    public string? User { get; init; }

    [Doc("The groups to assume for the user; the server does not look them up.")]
    [JsonPropertyName("groups"), Field(4, List = "atomic")]
    public IReadOnlyList<string>? Groups { get; init; }

    [Doc("Further attributes of the user, as an authenticator would give them.")]
    [JsonPropertyName("extra"), Field(5)]
    public IReadOnlyDictionary<string, IReadOnlyList<string>>? Extra { get; init; }

    [Doc("The uid of the user, for authorizers that use it.")]
    [JsonPropertyName("uid"), Field(6)]
    public string? Uid { get; init; }
}

[Doc("The decision of the authorizers on an action.")]
[ApiType("io.k8s.api.authorization.v1.SubjectAccessReviewStatus")]
public sealed partial record SubjectAccessReviewStatus : ApiRecord
{
    [Doc("True if the action is permitted.")]
    [JsonPropertyName("allowed"), Field(1, Required = true)]
    public bool Allowed { get; init; }

    [Doc("An explanation of the decision, such as the role binding that allows the action.")]
    [JsonPropertyName("reason"), Field(2)]
    public string? Reason { get; init; }

    [Doc("What went wrong during the check, such as a missing role. There can be a decision despite it.")]
    [JsonPropertyName("evaluationError"), Field(3)]
    public string? EvaluationError { get; init; }

    [Doc("True if an authorizer has forbidden the action outright, as opposed to none having allowed it.")]
    [JsonPropertyName("denied"), Field(4, Zero = Zero.Omitted)]
    public bool? Denied { get; init; }
}

[Doc("An action on API objects, in the terms that authorization uses.")]
[ApiType("io.k8s.api.authorization.v1.ResourceAttributes")]
public sealed partial record ResourceAttributes : ApiRecord
{
    [Doc("Where the action takes place; empty for all namespaces, or for a resource that has none.")]
    [JsonPropertyName("namespace"), Field(1)]
    public string? Namespace { get; init; }

    [Doc("What is done, such as get, list, watch, create, update, patch or delete, or * for all.")]
    [JsonPropertyName("verb"), Field(2)]
    public string? Verb { get; init; }

    [Doc("Such as apps for deployments; empty for the core group, or * for all groups.")]
    [JsonPropertyName("group"), Field(3)]
    public string? Group { get; init; }

    [Doc("Such as v1, or * for all versions. RBAC ignores it.")]
    [JsonPropertyName("version"), Field(4)]
    public string? Version { get; init; }

    [Doc("The plural name of the resource, such as pods, or * for all.")]
    [JsonPropertyName("resource"), Field(5)]
    public string? Resource { get; init; }

    [Doc("The part of the object that is used, such as log or status; empty for the object itself.")]
    [JsonPropertyName("subresource"), Field(6)]
    public string? Subresource { get; init; }

    [Doc("The one object that is acted on; empty for all.")]
    [JsonPropertyName("name"), Field(7)]
    public string? Name { get; init; }

    [Doc("The field selector of a list, watch or deletecollection, for authorizers that allow only some objects.")]
    [JsonPropertyName("fieldSelector"), Field(8)]
    public FieldSelectorAttributes? FieldSelector { get; init; }

    [Doc("The label selector of a list, watch or deletecollection, for authorizers that allow only some objects.")]
    [JsonPropertyName("labelSelector"), Field(9)]
    public LabelSelectorAttributes? LabelSelector { get; init; }
}

[Doc("A request for a path that is not a resource, in the terms that authorization uses.")]
[ApiType("io.k8s.api.authorization.v1.NonResourceAttributes")]
public sealed partial record NonResourceAttributes : ApiRecord
{
    [Doc("The path that is requested, such as /metrics.")]
    [JsonPropertyName("path"), Field(1)]
    public string? Path { get; init; }

    [Doc("The HTTP method in lower case, such as get.")]
    [JsonPropertyName("verb"), Field(2)]
    public string? Verb { get; init; }
}

[Doc("The field selector of a request under review, as text or as terms, but not both.")]
[ApiType("io.k8s.api.authorization.v1.FieldSelectorAttributes")]
public sealed partial record FieldSelectorAttributes : ApiRecord
{
    [Doc("The selector as it appears in a URL, such as spec.nodeName=node-1.")]
    [JsonPropertyName("rawSelector"), Field(1)]
    public string? RawSelector { get; init; }

    [Doc("The selector as a list of terms, all of which must hold.")]
    [JsonPropertyName("requirements"), Field(2, List = "atomic")]
    public IReadOnlyList<FieldSelectorRequirement>? Requirements { get; init; }
}

[Doc("The label selector of a request under review, as text or as terms, but not both.")]
[ApiType("io.k8s.api.authorization.v1.LabelSelectorAttributes")]
public sealed partial record LabelSelectorAttributes : ApiRecord
{
    [Doc("The selector as it appears in a URL, such as app=web.")]
    [JsonPropertyName("rawSelector"), Field(1)]
    public string? RawSelector { get; init; }

    [Doc("The selector as a list of terms, all of which must hold.")]
    [JsonPropertyName("requirements"), Field(2, List = "atomic")]
    public IReadOnlyList<LabelSelectorRequirement>? Requirements { get; init; }
}
