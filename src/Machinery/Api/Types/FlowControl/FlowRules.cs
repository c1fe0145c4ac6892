using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Api.Types.FlowControl;

[Doc("Matches requests of one of the subjects that match one of the rules.")]
[ApiType("io.k8s.api.flowcontrol.v1.PolicyRulesWithSubjects")]
public sealed partial record PolicyRulesWithSubjects : ApiRecord
{
    [Doc("The users, groups and service accounts whose requests match; at least one.")]
    [JsonPropertyName("subjects"), Field(1, Required = true, List = "atomic")]
    public IReadOnlyList<Subject> Subjects { get => field ?? []; init; }

    [Doc("Matches requests for API objects, by verb, resource and namespace.")]
    [JsonPropertyName("resourceRules"), Field(2, List = "atomic")]
    public IReadOnlyList<ResourcePolicyRule>? ResourceRules { get; init; }

    [Doc("Matches requests for other paths, such as /healthz.")]
    [JsonPropertyName("nonResourceRules"), Field(3, List = "atomic")]
    public IReadOnlyList<NonResourcePolicyRule>? NonResourceRules { get; init; }
}

[Doc("A user, group or service account whose requests a FlowSchema matches.")]
[ApiType("io.k8s.api.flowcontrol.v1.Subject")]
public sealed partial record Subject : ApiRecord
{
    [Doc("User, Group or ServiceAccount: the name of the member that is set.")]
    [Enum("Group", "ServiceAccount", "User")]
    [JsonPropertyName("kind"), Field(1, Required = true, Zero = Zero.Implied)]
    public string Kind { get => field ?? ""; init; }

    [Doc("The user to match, if kind is User.")]
    [JsonPropertyName("user"), Field(2)]
    public UserSubject? User { get; init; }

    [Doc("The group whose members match, if kind is Group.")]
    [JsonPropertyName("group"), Field(3)]
    public GroupSubject? Group { get; init; }

    [Doc("The service account to match, if kind is ServiceAccount.")]
    [JsonPropertyName("serviceAccount"), Field(4)]
    public ServiceAccountSubject? ServiceAccount { get; init; }
}

[Doc("Matches the requests of a user.")]
[ApiType("io.k8s.api.flowcontrol.v1.UserSubject")]
public sealed partial record UserSubject : ApiRecord
{
    [Doc("The authenticated user name, or * for all users.")]
    [JsonPropertyName("name"), Field(1, Required = true)]
    public string Name { get => field ?? ""; init; }
}

[Doc("Matches the requests of every member of a group.")]
[ApiType("io.k8s.api.flowcontrol.v1.GroupSubject")]
public sealed partial record GroupSubject : ApiRecord
{
    [Doc("The group, such as system:authenticated, or * for all groups.")]
    [JsonPropertyName("name"), Field(1, Required = true)]
    public string Name { get => field ?? ""; init; }
}

[Doc("Matches the requests of one service account, or of all in a namespace.")]
[ApiType("io.k8s.api.flowcontrol.v1.ServiceAccountSubject")]
public sealed partial record ServiceAccountSubject : ApiRecord
{
    [Doc("The namespace that the service account is in; required.")]
    [JsonPropertyName("namespace"), Field(1, Required = true)]
    public string Namespace { get => field ?? ""; init; }

    [Doc("The service account, or * for all in the namespace.")]
    [JsonPropertyName("name"), Field(2, Required = true)]
    public string Name { get => field ?? ""; init; }
}

[Doc("Matches a request for API objects if its verb, group, resource and namespace all match.")]
[ApiType("io.k8s.api.flowcontrol.v1.ResourcePolicyRule")]
public sealed partial record ResourcePolicyRule : ApiRecord
{
    [Doc("The verbs to match, such as list or watch, or * for all.")]
    [JsonPropertyName("verbs"), Field(1, Required = true, List = "set")]
    public IReadOnlyList<string> Verbs { get => field ?? []; init; }

    [Doc("The API groups to match: an empty string for the core group, or * for all.")]
    [JsonPropertyName("apiGroups"), Field(2, Required = true, List = "set")]
    public IReadOnlyList<string> ApiGroups { get => field ?? []; init; }

    [Doc("The resources to match, such as pods or nodes/status, or * for all.")]
    [JsonPropertyName("resources"), Field(3, Required = true, List = "set")]
    public IReadOnlyList<string> Resources { get => field ?? []; init; }

    [Doc("Matches requests without a namespace.")]
    [JsonPropertyName("clusterScope"), Field(4, Zero = Zero.Omitted)]
    public bool? ClusterScope { get; init; }

    [Doc("Matches requests in these namespaces.")]
    [JsonPropertyName("namespaces"), Field(5, List = "set")]
    public IReadOnlyList<string>? Namespaces { get; init; }
}

[Doc("Matches a request for a path that is not a resource if its method and path both match.")]
[ApiType("io.k8s.api.flowcontrol.v1.NonResourcePolicyRule")]
public sealed partial record NonResourcePolicyRule : ApiRecord
{
    [Doc("The HTTP methods to match, in lower case, or * for all.")]
    [JsonPropertyName("verbs"), Field(1, Required = true, List = "set")]
    public IReadOnlyList<string> Verbs { get => field ?? []; init; }

    [Doc("The paths to match, such as /healthz, /healthz/* for all below it, or * for all.")]
    [JsonPropertyName("nonResourceURLs"), Field(6, Required = true, List = "set")]
    public IReadOnlyList<string> NonResourceURLs { get => field ?? []; init; }
}
