using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Api.Types.AdmissionRegistration;

/// <summary>Which requests a webhook or a policy is for.</summary>
public interface IRequestRule
{
    IReadOnlyList<string>? Operations { get; }

    IReadOnlyList<string>? ApiGroups { get; }

    IReadOnlyList<string>? ApiVersions { get; }

    IReadOnlyList<string>? Resources { get; }

    string? Scope { get; }

    /// <summary>Empty for all names.</summary>
    IReadOnlyList<string>? ResourceNames => null;
}

[Doc("Matches the requests for a webhook by operation and resource.")]
[ApiType("io.k8s.api.admissionregistration.v1.RuleWithOperations")]
public sealed partial record RuleWithOperations : ApiRecord, IRequestRule
{
    [Doc("CREATE, UPDATE, DELETE, CONNECT or * for all.")]
    [JsonPropertyName("operations"), Field(1, List = "atomic")]
    public IReadOnlyList<string>? Operations { get; init; }

    [Doc("The API groups to match: an empty string for the core group, or * for all.")]
    [JsonPropertyName("apiGroups"), Field(1, Inside = 2, List = "atomic")]
    public IReadOnlyList<string>? ApiGroups { get; init; }

    [Doc("The API versions to match, such as v1, or * for all.")]
    [JsonPropertyName("apiVersions"), Field(2, Inside = 2, List = "atomic")]
    public IReadOnlyList<string>? ApiVersions { get; init; }

    [Doc("The resources to match, such as pods, pods/status, pods/* or */scale. * means all resources, and */* also their subresources.")]
    [JsonPropertyName("resources"), Field(3, Inside = 2, List = "atomic")]
    public IReadOnlyList<string>? Resources { get; init; }

    [Doc("Cluster, Namespaced or * for both.")]
    [Default("\"*\"")]
    [JsonPropertyName("scope"), Field(4, Inside = 2, Zero = Zero.Kept)]
    public string? Scope { get; init; }
}
