using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Machinery.Api.Types.AdmissionRegistration;

[Doc("Puts a policy into effect, with parameters and for a part of the cluster.")]
[ApiType("io.k8s.api.admissionregistration.v1.ValidatingAdmissionPolicyBinding")]
[ApiKind("admissionregistration.k8s.io", "v1", "ValidatingAdmissionPolicyBinding")]
public sealed partial record ValidatingAdmissionPolicyBinding : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ObjectMeta? Metadata { get; init; }

    [Doc("Which policy takes effect, for which requests, and with which parameters.")]
    [JsonPropertyName("spec"), Field(2, Required = true, Zero = Zero.Implied)]
    public ValidatingAdmissionPolicyBindingSpec? Spec { get; init; }
}

[Doc("Connects a validating policy with its parameters, the requests that it applies to, and the consequence of a violation.")]
[ApiType("io.k8s.api.admissionregistration.v1.ValidatingAdmissionPolicyBindingSpec")]
public sealed partial record ValidatingAdmissionPolicyBindingSpec : ApiRecord, IPolicyBindingSpec
{
    [Doc("The ValidatingAdmissionPolicy to put into effect. The binding does nothing while that policy does not exist.")]
    [JsonPropertyName("policyName"), Field(1, Required = true)]
    public string PolicyName { get => field ?? ""; init; }

    [Doc("Which objects the policy gets as params.")]
    [JsonPropertyName("paramRef"), Field(2)]
    public ParamRef? ParamRef { get; init; }

    [Doc("Restricts the requests that the policy is for.")]
    [JsonPropertyName("matchResources"), Field(3)]
    public MatchResources? MatchResources { get; init; }

    [Doc("What happens to a request that a rule refuses: Deny, Warn, Audit.")]
    [JsonPropertyName("validationActions"), Field(4, Required = true, List = "set", Zero = Zero.Omitted)]
    public IReadOnlyList<string> ValidationActions { get => field ?? []; init; }
}

[Doc("Finds the parameter objects of a policy, by name or by labels.")]
[ApiType("io.k8s.api.admissionregistration.v1.ParamRef", MapType = "atomic")]
public sealed partial record ParamRef : ApiRecord
{
    [Doc("The one object to use as parameters. Set either this or selector.")]
    [JsonPropertyName("name"), Field(1)]
    public string? Name { get; init; }

    [Doc("Where to look for namespaced parameters; if empty, in the namespace of the request.")]
    [JsonPropertyName("namespace"), Field(2)]
    public string? Namespace { get; init; }

    [Doc("Finds the parameter objects by their labels; the policy is evaluated once for each. Set either this or name.")]
    [JsonPropertyName("selector"), Field(3)]
    public LabelSelector? Selector { get; init; }

    [Doc("What happens to a request if there is no such object.")]
    [Enum("Deny", "Allow")]
    [JsonPropertyName("parameterNotFoundAction"), Field(4, Zero = Zero.Kept)]
    public string? ParameterNotFoundAction { get; init; }
}

[ApiType("io.k8s.api.admissionregistration.v1.ValidatingAdmissionPolicyBindingList")]
[ApiKind("admissionregistration.k8s.io", "v1", "ValidatingAdmissionPolicyBindingList")]
public sealed partial record ValidatingAdmissionPolicyBindingList : ApiRecord, IKubeList<ValidatingAdmissionPolicyBinding>
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ListMeta? Metadata { get; init; }

    [JsonPropertyName("items"), Field(2, Required = true)]
    public IReadOnlyList<ValidatingAdmissionPolicyBinding> Items { get => field ?? []; init; }
}
