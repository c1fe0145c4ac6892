using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Api.Types.AdmissionRegistration;

[Doc("Mutates objects during admission, using expressions.")]
[ApiType("io.k8s.api.admissionregistration.v1.MutatingAdmissionPolicy")]
[ApiKind("admissionregistration.k8s.io", "v1", "MutatingAdmissionPolicy")]
public sealed partial record MutatingAdmissionPolicy : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ObjectMeta? Metadata { get; init; }

    [Doc("Which requests the policy matches, and how it changes their objects.")]
    [JsonPropertyName("spec"), Field(2, Zero = Zero.Implied)]
    public MutatingAdmissionPolicySpec? Spec { get; init; }
}

[Doc("The requests that a mutating policy matches and the changes that it makes. It takes effect only through a binding.")]
[ApiType("io.k8s.api.admissionregistration.v1.MutatingAdmissionPolicySpec")]
public sealed partial record MutatingAdmissionPolicySpec : ApiRecord, IPolicySpec
{
    [Doc("The kind of the parameter objects, which expressions can read as params.")]
    [JsonPropertyName("paramKind"), Field(1)]
    public ParamKind? ParamKind { get; init; }

    [Doc("The requests that the policy is for: they create or update objects.")]
    [JsonPropertyName("matchConstraints"), Field(2)]
    public MatchResources? MatchConstraints { get; init; }

    [Doc("Named expressions that the other expressions can use.")]
    [JsonPropertyName("variables"), Field(3, List = "atomic")]
    public IReadOnlyList<Variable>? Variables { get; init; }

    [Doc("The changes, one after the other.")]
    [JsonPropertyName("mutations"), Field(4, List = "atomic")]
    public IReadOnlyList<Mutation>? Mutations { get; init; }

    [Doc("What happens to a request if an expression cannot be evaluated: Fail (the default) treats it as refused, and Ignore skips the policy.")]
    [Default("\"Fail\""), Enum("Fail", "Ignore")]
    [JsonPropertyName("failurePolicy"), Field(5, Zero = Zero.Kept)]
    public string? FailurePolicy { get; init; }

    [Doc("Further conditions for a request. Each has to be true.")]
    [JsonPropertyName("matchConditions"), Field(6, MergeKey = "name", Strategy = "merge", List = "map", Keys = ["name"])]
    public IReadOnlyList<MatchCondition>? MatchConditions { get; init; }

    [Doc("Whether the policy is applied again if the object has changed since.")]
    [Enum("IfNeeded", "Never")]
    [JsonPropertyName("reinvocationPolicy"), Field(7)]
    public string? ReinvocationPolicy { get; init; }
}

[Doc("One change that a policy makes to an object, as an apply configuration or a JSON patch.")]
[ApiType("io.k8s.api.admissionregistration.v1.Mutation")]
public sealed partial record Mutation : ApiRecord
{
    [Doc("Which of the two kinds of patches the expression makes.")]
    [JsonPropertyName("patchType"), Field(2, Required = true)]
    public string PatchType { get => field ?? ""; init; }

    [Doc("The fields to merge into the object, if patchType is ApplyConfiguration.")]
    [JsonPropertyName("applyConfiguration"), Field(3)]
    public ApplyConfiguration? ApplyConfiguration { get; init; }

    [Doc("The operations to run on the object, if patchType is JSONPatch.")]
    [JsonPropertyName("jsonPatch"), Field(4)]
    public JSONPatch? JsonPatch { get; init; }
}

[Doc("A partial object, built in CEL, that is merged into the request's object as in server-side apply.")]
[ApiType("io.k8s.api.admissionregistration.v1.ApplyConfiguration")]
public sealed partial record ApplyConfiguration : ApiRecord
{
    [Doc("Makes an Object with the fields that are set: Object{spec: Object.spec{replicas: 3}}.")]
    [JsonPropertyName("expression"), Field(1)]
    public string? Expression { get; init; }
}

[Doc("A JSON patch (RFC 6902), built in CEL, that is applied to the request's object.")]
[ApiType("io.k8s.api.admissionregistration.v1.JSONPatch")]
public sealed partial record JSONPatch : ApiRecord
{
    [Doc("Makes a list of operations: [JSONPatch{op: \"add\", path: \"/spec/replicas\", value: 3}].")]
    [JsonPropertyName("expression"), Field(1)]
    public string? Expression { get; init; }
}

[ApiType("io.k8s.api.admissionregistration.v1.MutatingAdmissionPolicyList")]
[ApiKind("admissionregistration.k8s.io", "v1", "MutatingAdmissionPolicyList")]
public sealed partial record MutatingAdmissionPolicyList : ApiRecord, IKubeList<MutatingAdmissionPolicy>
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ListMeta? Metadata { get; init; }

    [JsonPropertyName("items"), Field(2, Required = true)]
    public IReadOnlyList<MutatingAdmissionPolicy> Items { get => field ?? []; init; }
}

[Doc("Puts a policy into effect, with parameters and for a part of the cluster.")]
[ApiType("io.k8s.api.admissionregistration.v1.MutatingAdmissionPolicyBinding")]
[ApiKind("admissionregistration.k8s.io", "v1", "MutatingAdmissionPolicyBinding")]
public sealed partial record MutatingAdmissionPolicyBinding : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ObjectMeta? Metadata { get; init; }

    [Doc("Which policy takes effect, for which requests, and with which parameters.")]
    [JsonPropertyName("spec"), Field(2, Zero = Zero.Implied)]
    public MutatingAdmissionPolicyBindingSpec? Spec { get; init; }
}

[Doc("Connects a mutating policy with its parameters and the requests that it applies to.")]
[ApiType("io.k8s.api.admissionregistration.v1.MutatingAdmissionPolicyBindingSpec")]
public sealed partial record MutatingAdmissionPolicyBindingSpec : ApiRecord, IPolicyBindingSpec
{
    [Doc("The MutatingAdmissionPolicy to put into effect. The binding does nothing while that policy does not exist.")]
    [JsonPropertyName("policyName"), Field(1)]
    public string? PolicyName { get; init; }

    [Doc("Which objects the policy gets as params.")]
    [JsonPropertyName("paramRef"), Field(2)]
    public ParamRef? ParamRef { get; init; }

    [Doc("Restricts the requests that the policy is for.")]
    [JsonPropertyName("matchResources"), Field(3)]
    public MatchResources? MatchResources { get; init; }
}

[ApiType("io.k8s.api.admissionregistration.v1.MutatingAdmissionPolicyBindingList")]
[ApiKind("admissionregistration.k8s.io", "v1", "MutatingAdmissionPolicyBindingList")]
public sealed partial record MutatingAdmissionPolicyBindingList : ApiRecord, IKubeList<MutatingAdmissionPolicyBinding>
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ListMeta? Metadata { get; init; }

    [JsonPropertyName("items"), Field(2, Required = true)]
    public IReadOnlyList<MutatingAdmissionPolicyBinding> Items { get => field ?? []; init; }
}
