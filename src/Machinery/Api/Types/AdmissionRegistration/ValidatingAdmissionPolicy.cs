using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.Machinery.Api.Types.AdmissionRegistration;

[Doc("Rules that refuse objects, written as expressions.")]
[ApiType("io.k8s.api.admissionregistration.v1.ValidatingAdmissionPolicy")]
[ApiKind("admissionregistration.k8s.io", "v1", "ValidatingAdmissionPolicy")]
public sealed partial record ValidatingAdmissionPolicy : ApiRecord, IKubeObject
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ObjectMeta? Metadata { get; init; }

    [Doc("Which requests the policy matches, and the rules that they must pass.")]
    [JsonPropertyName("spec"), Field(2, Zero = Zero.Implied)]
    public ValidatingAdmissionPolicySpec? Spec { get; init; }

    [Doc("Problems that the cluster has found in the policy's expressions.")]
    [JsonPropertyName("status"), Field(3)]
    public ValidatingAdmissionPolicyStatus? Status { get; init; }
}

[Doc("The requests that a validating policy matches and its rules. It takes effect only through a binding.")]
[ApiType("io.k8s.api.admissionregistration.v1.ValidatingAdmissionPolicySpec")]
public sealed partial record ValidatingAdmissionPolicySpec : ApiRecord, IPolicySpec
{
    [Doc("The kind of the parameter objects, which expressions can read as params.")]
    [JsonPropertyName("paramKind"), Field(1)]
    public ParamKind? ParamKind { get; init; }

    [Doc("The requests that the policy is for.")]
    [JsonPropertyName("matchConstraints"), Field(2)]
    public MatchResources? MatchConstraints { get; init; }

    [Doc("The CEL rules that a matching request must all pass.")]
    [JsonPropertyName("validations"), Field(3, List = "atomic")]
    public IReadOnlyList<Validation>? Validations { get; init; }

    [Doc("What happens to a request if an expression cannot be evaluated: Fail (the default) treats it as refused, and Ignore skips the policy.")]
    [Default("\"Fail\""), Enum("Fail", "Ignore")]
    [JsonPropertyName("failurePolicy"), Field(4, Zero = Zero.Kept)]
    public string? FailurePolicy { get; init; }

    [Doc("Values, computed in CEL, that are added to the audit event of a matching request.")]
    [JsonPropertyName("auditAnnotations"), Field(5, List = "atomic")]
    public IReadOnlyList<AuditAnnotation>? AuditAnnotations { get; init; }

    [Doc("Further conditions for a request. Each has to be true.")]
    [JsonPropertyName("matchConditions"), Field(6, MergeKey = "name", Strategy = "merge", List = "map", Keys = ["name"])]
    public IReadOnlyList<MatchCondition>? MatchConditions { get; init; }

    [Doc("Named expressions that the other expressions can use.")]
    [JsonPropertyName("variables"), Field(7, MergeKey = "name", Strategy = "merge", List = "map", Keys = ["name"])]
    public IReadOnlyList<Variable>? Variables { get; init; }
}

[Doc("One rule of a policy, written in CEL, with the error that a request gets if it breaks the rule.")]
[ApiType("io.k8s.api.admissionregistration.v1.Validation")]
public sealed partial record Validation : ApiRecord
{
    [Doc("Has to be true for an object to be accepted.")]
    [JsonPropertyName("expression"), Field(1, Required = true)]
    public string Expression { get => field ?? ""; init; }

    [Doc("What a refused user is told.")]
    [JsonPropertyName("message"), Field(2)]
    public string? Message { get; init; }

    [Doc("The reason in the answer to a refused request: Invalid (the default), Forbidden, Unauthorized or RequestEntityTooLarge.")]
    [JsonPropertyName("reason"), Field(3, Zero = Zero.Kept)]
    public string? Reason { get; init; }

    [Doc("Makes the message, in place of a fixed one.")]
    [JsonPropertyName("messageExpression"), Field(4)]
    public string? MessageExpression { get; init; }
}

[Doc("A named CEL expression of a policy, which is evaluated when it is first used.")]
[ApiType("io.k8s.api.admissionregistration.v1.Variable", MapType = "atomic")]
public sealed partial record Variable : ApiRecord
{
    [Doc("Other expressions read the value as variables.NAME.")]
    [JsonPropertyName("name"), Field(1, Required = true, Zero = Zero.Implied)]
    public string Name { get => field ?? ""; init; }

    [Doc("The CEL expression that computes the value. It can use the variables before it in the list.")]
    [JsonPropertyName("expression"), Field(2, Required = true)]
    public string Expression { get => field ?? ""; init; }
}

[Doc("A value that a policy adds to the audit event of a request.")]
[ApiType("io.k8s.api.admissionregistration.v1.AuditAnnotation")]
public sealed partial record AuditAnnotation : ApiRecord
{
    [Doc("The annotation appears in the audit event as POLICY/KEY.")]
    [JsonPropertyName("key"), Field(1, Required = true, Zero = Zero.Implied)]
    public string Key { get => field ?? ""; init; }

    [Doc("A string, or null for no annotation.")]
    [JsonPropertyName("valueExpression"), Field(2, Required = true)]
    public string ValueExpression { get => field ?? ""; init; }
}

[Doc("The kind of the objects that configure a policy, such as ConfigMap or a custom resource.")]
[ApiType("io.k8s.api.admissionregistration.v1.ParamKind", MapType = "atomic")]
public sealed partial record ParamKind : ApiRecord
{
    [Doc("The group and version of the parameter objects, such as v1 or example.com/v1.")]
    [JsonPropertyName("apiVersion"), Field(1)]
    public string? ApiVersion { get; init; }

    [Doc("The kind of the parameter objects, such as ConfigMap.")]
    [JsonPropertyName("kind"), Field(2)]
    public string? Kind { get; init; }
}

[Doc("The result of checking a policy's expressions.")]
[ApiType("io.k8s.api.admissionregistration.v1.ValidatingAdmissionPolicyStatus")]
public sealed partial record ValidatingAdmissionPolicyStatus : ApiRecord
{
    [JsonPropertyName("observedGeneration"), Field(1, Zero = Zero.Omitted)]
    public long? ObservedGeneration { get; init; }

    [Doc("What is wrong with the expressions for the types that the policy matches.")]
    [JsonPropertyName("typeChecking"), Field(2)]
    public TypeChecking? TypeChecking { get; init; }

    [Doc("Observations about the policy, at most one of each type.")]
    [JsonPropertyName("conditions"), Field(3, List = "map", Keys = ["type"])]
    public IReadOnlyList<Condition>? Conditions { get; init; }
}

[Doc("The result of checking a policy's expressions against the schemas of the kinds that it matches.")]
[ApiType("io.k8s.api.admissionregistration.v1.TypeChecking")]
public sealed partial record TypeChecking : ApiRecord
{
    [Doc("One entry for each expression with a type error. The policy stays in effect despite them.")]
    [JsonPropertyName("expressionWarnings"), Field(1, List = "atomic")]
    public IReadOnlyList<ExpressionWarning>? ExpressionWarnings { get; init; }
}

[Doc("A type error in one expression of a policy.")]
[ApiType("io.k8s.api.admissionregistration.v1.ExpressionWarning")]
public sealed partial record ExpressionWarning : ApiRecord
{
    [Doc("The field with the expression.")]
    [JsonPropertyName("fieldRef"), Field(2, Required = true)]
    public string FieldRef { get => field ?? ""; init; }

    [Doc("What the type checker found, such as a field that the kind does not have.")]
    [JsonPropertyName("warning"), Field(3, Required = true)]
    public string Warning { get => field ?? ""; init; }
}

[ApiType("io.k8s.api.admissionregistration.v1.ValidatingAdmissionPolicyList")]
[ApiKind("admissionregistration.k8s.io", "v1", "ValidatingAdmissionPolicyList")]
public sealed partial record ValidatingAdmissionPolicyList : ApiRecord, IKubeList<ValidatingAdmissionPolicy>
{
    [JsonPropertyName("apiVersion")]
    public string? ApiVersion { get; init; }

    [JsonPropertyName("kind")]
    public string? Kind { get; init; }

    [JsonPropertyName("metadata"), Field(1)]
    public ListMeta? Metadata { get; init; }

    [JsonPropertyName("items"), Field(2, Required = true)]
    public IReadOnlyList<ValidatingAdmissionPolicy> Items { get => field ?? []; init; }
}
