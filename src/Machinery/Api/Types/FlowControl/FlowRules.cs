using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Machinery.Api.Types.FlowControl;

[Doc("Matches requests of one of the subjects that match one of the rules.")]
[ApiType("io.k8s.api.flowcontrol.v1.PolicyRulesWithSubjects")]
public sealed partial record PolicyRulesWithSubjects : ApiRecord
{
    [JsonPropertyName("subjects"), Field(1, Required = true, List = "atomic")]
    public IReadOnlyList<Subject> Subjects { get => field ?? []; init; }

    [JsonPropertyName("resourceRules"), Field(2, List = "atomic")]
    public IReadOnlyList<ResourcePolicyRule>? ResourceRules { get; init; }

    [JsonPropertyName("nonResourceRules"), Field(3, List = "atomic")]
    public IReadOnlyList<NonResourcePolicyRule>? NonResourceRules { get; init; }
}

[ApiType("io.k8s.api.flowcontrol.v1.Subject")]
public sealed partial record Subject : ApiRecord
{
    [Enum("Group", "ServiceAccount", "User")]
    [JsonPropertyName("kind"), Field(1, Required = true, Zero = Zero.Implied)]
    public string Kind { get => field ?? ""; init; }

    [JsonPropertyName("user"), Field(2)]
    public UserSubject? User { get; init; }

    [JsonPropertyName("group"), Field(3)]
    public GroupSubject? Group { get; init; }

    [JsonPropertyName("serviceAccount"), Field(4)]
    public ServiceAccountSubject? ServiceAccount { get; init; }
}

[ApiType("io.k8s.api.flowcontrol.v1.UserSubject")]
public sealed partial record UserSubject : ApiRecord
{
    [JsonPropertyName("name"), Field(1, Required = true)]
    public string Name { get => field ?? ""; init; }
}

[ApiType("io.k8s.api.flowcontrol.v1.GroupSubject")]
public sealed partial record GroupSubject : ApiRecord
{
    [JsonPropertyName("name"), Field(1, Required = true)]
    public string Name { get => field ?? ""; init; }
}

[ApiType("io.k8s.api.flowcontrol.v1.ServiceAccountSubject")]
public sealed partial record ServiceAccountSubject : ApiRecord
{
    [JsonPropertyName("namespace"), Field(1, Required = true)]
    public string Namespace { get => field ?? ""; init; }

    [JsonPropertyName("name"), Field(2, Required = true)]
    public string Name { get => field ?? ""; init; }
}

[ApiType("io.k8s.api.flowcontrol.v1.ResourcePolicyRule")]
public sealed partial record ResourcePolicyRule : ApiRecord
{
    [JsonPropertyName("verbs"), Field(1, Required = true, List = "set")]
    public IReadOnlyList<string> Verbs { get => field ?? []; init; }

    [JsonPropertyName("apiGroups"), Field(2, Required = true, List = "set")]
    public IReadOnlyList<string> ApiGroups { get => field ?? []; init; }

    [JsonPropertyName("resources"), Field(3, Required = true, List = "set")]
    public IReadOnlyList<string> Resources { get => field ?? []; init; }

    [Doc("Matches requests without a namespace.")]
    [JsonPropertyName("clusterScope"), Field(4, Zero = Zero.Omitted)]
    public bool? ClusterScope { get; init; }

    [Doc("Matches requests in these namespaces.")]
    [JsonPropertyName("namespaces"), Field(5, List = "set")]
    public IReadOnlyList<string>? Namespaces { get; init; }
}

[ApiType("io.k8s.api.flowcontrol.v1.NonResourcePolicyRule")]
public sealed partial record NonResourcePolicyRule : ApiRecord
{
    [JsonPropertyName("verbs"), Field(1, Required = true, List = "set")]
    public IReadOnlyList<string> Verbs { get => field ?? []; init; }

    [JsonPropertyName("nonResourceURLs"), Field(6, Required = true, List = "set")]
    public IReadOnlyList<string> NonResourceURLs { get => field ?? []; init; }
}
