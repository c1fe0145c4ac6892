using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Api.Types.Authorization;

[Doc("Asks what the caller may do in a namespace.")]
[ApiType("io.k8s.api.authorization.v1.SelfSubjectRulesReview")]
[ApiKind("authorization.k8s.io", "v1", "SelfSubjectRulesReview")]
public sealed partial record SelfSubjectRulesReview : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ObjectMeta? Metadata { get; init; }

    [Doc("The namespace to ask about.")]
    [JsonPropertyName("spec"), Field(2, Required = true, Zero = Zero.Implied)]
    public SelfSubjectRulesReviewSpec? Spec { get; init; }

    [Doc("The server's answer: the permissions of the caller.")]
    [JsonPropertyName("status"), Field(3)]
    public SubjectRulesReviewStatus? Status { get; init; }
}

[Doc("Says where to list the caller's permissions, as kubectl auth can-i --list does.")]
[ApiType("io.k8s.api.authorization.v1.SelfSubjectRulesReviewSpec")]
public sealed partial record SelfSubjectRulesReviewSpec : ApiRecord
{
    [Doc("The namespace whose permissions are listed, together with the cluster-wide ones; required.")]
    [JsonPropertyName("namespace"), Field(1)]
    public string? Namespace { get; init; }
}

[Doc("The permissions that a user has in a namespace. Use it for display, and an access review for decisions.")]
[ApiType("io.k8s.api.authorization.v1.SubjectRulesReviewStatus")]
public sealed partial record SubjectRulesReviewStatus : ApiRecord
{
    [Doc("What the user may do with API objects, in no order and possibly with duplicates.")]
    [JsonPropertyName("resourceRules"), Field(1, Required = true, List = "atomic")]
    public IReadOnlyList<ResourceRule> ResourceRules { get => field ?? []; init; }

    [Doc("Which other paths the user may request, such as /healthz.")]
    [JsonPropertyName("nonResourceRules"), Field(2, Required = true, List = "atomic")]
    public IReadOnlyList<NonResourceRule> NonResourceRules { get => field ?? []; init; }

    [Doc("True if the user may have more permissions, because an authorizer such as a webhook cannot list its rules.")]
    [JsonPropertyName("incomplete"), Field(3, Required = true)]
    public bool Incomplete { get; init; }

    [Doc("What went wrong while the rules were collected, such as a binding to a missing role.")]
    [JsonPropertyName("evaluationError"), Field(4)]
    public string? EvaluationError { get; init; }
}

[Doc("Verbs that a user may use on certain resources.")]
[ApiType("io.k8s.api.authorization.v1.ResourceRule")]
public sealed partial record ResourceRule : ApiRecord
{
    [Doc("The allowed verbs, such as get, list or delete, or * for all.")]
    [JsonPropertyName("verbs"), Field(1, Required = true, List = "atomic")]
    public IReadOnlyList<string> Verbs { get => field ?? []; init; }

    [Doc("The API groups of the resources: an empty string for the core group, or * for all.")]
    [JsonPropertyName("apiGroups"), Field(2, List = "atomic")]
    public IReadOnlyList<string>? ApiGroups { get; init; }

    [Doc("The resources, such as pods or pods/log, or * for all.")]
    [JsonPropertyName("resources"), Field(3, List = "atomic")]
    public IReadOnlyList<string>? Resources { get; init; }

    [Doc("The only objects that the rule covers; empty for all.")]
    [JsonPropertyName("resourceNames"), Field(4, List = "atomic")]
    public IReadOnlyList<string>? ResourceNames { get; init; }
}

[Doc("HTTP methods that a user may use on paths that are not resources.")]
[ApiType("io.k8s.api.authorization.v1.NonResourceRule")]
public sealed partial record NonResourceRule : ApiRecord
{
    [Doc("The allowed HTTP methods in lower case, such as get, or * for all.")]
    [JsonPropertyName("verbs"), Field(1, Required = true, List = "atomic")]
    public IReadOnlyList<string> Verbs { get => field ?? []; init; }

    [Doc("The paths, such as /healthz; a final * matches any rest.")]
    [JsonPropertyName("nonResourceURLs"), Field(2, List = "atomic")]
    public IReadOnlyList<string>? NonResourceURLs { get; init; }
}
