using MiniKube.ControlPlane.ApiServer.Admission.Policies;
using MiniKube.ControlPlane.ApiServer.Authorization;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Types.AdmissionRegistration;

namespace MiniKube.ControlPlane.ApiServer.Admission;

/// <summary>A policy can show its parameters in a message, or copy them into an object. Therefore its author must be allowed to read all
/// objects of their kind, and the author of a binding those that it refers to.</summary>
public sealed class PolicyParamAccess(IObjectReader objects, IAuthorizer authorizer, Func<ResourceMap> served) : IValidatingAdmission
{
    public const string PluginName = "PolicyParamAccess";

    private const string Group = "admissionregistration.k8s.io";
    private const string Validating = "validatingadmissionpolicies";
    private const string Mutating = "mutatingadmissionpolicies";
    private const string Any = "*";

    public string Name => PluginName;

    public bool Handles(AdmissionOperation operation) => operation is AdmissionOperation.Create or AdmissionOperation.Update;

    public async ValueTask ValidateAsync(AdmissionAttributes a, CancellationToken cancellationToken)
    {
        if (a.Resource.Group != Group) return;
        switch (a.Resource.Resource)
        {
            case Validating or Mutating
                when SpecOf(a.Object) is { ParamKind: { } kind } spec && !(a.Context.IsStrict
                    ? JsonEquality.Same(spec, SpecOf(a.OldObject))
                    : JsonEquality.Same(kind, SpecOf(a.OldObject)?.ParamKind)):
                if (!await MayAsync(a, "get", kind, Any, Any, cancellationToken))
                    throw a.Forbidden($"user \"{a.User.Name}\" must have \"get\" permission on all objects of the referenced paramKind");
                break;
            case "validatingadmissionpolicybindings":
                await CheckBindingAsync(a, Validating, cancellationToken);
                break;
            case "mutatingadmissionpolicybindings":
                await CheckBindingAsync(a, Mutating, cancellationToken);
                break;
        }
    }

    private async ValueTask CheckBindingAsync(AdmissionAttributes a, string policies, CancellationToken cancellationToken)
    {
        if (BindingOf(a.Object) is not { ParamRef: { } reference } binding || JsonEquality.Same(binding, BindingOf(a.OldObject))) return;
        if (!a.Context.IsStrict && BindingOf(a.OldObject) is { } old && old.PolicyName == binding.PolicyName
            && JsonEquality.Same(reference, old.ParamRef))
            return;
        var policy = await objects.GetFreshAsync(objects.Resource(Group, policies), "", binding.PolicyName ?? "", cancellationToken);
        var verb = string.IsNullOrEmpty(reference.Name) ? "list" : "get";
        if (!await MayAsync(a, verb, SpecOf(policy)?.ParamKind, reference.Namespace ?? "", reference.Name ?? "", cancellationToken))
            throw a.Forbidden($"user \"{a.User.Name}\" does not have \"{verb}\" permission on the objects referenced by paramRef");
    }

    /// <param name="kind">Null if it is not known yet, and so may be any.</param>
    private async ValueTask<bool> MayAsync(
        AdmissionAttributes a, string verb, ParamKind? kind, string ns, string name, CancellationToken cancellationToken)
    {
        var (group, version) = kind?.ApiVersion?.Split('/') switch { [var g, var v] => (g, v), [var v] => ("", v), _ => (Any, Any) };
        var question = new AuthorizationAttributes
        {
            User = a.User,
            Verb = verb,
            IsResourceRequest = true,
            Group = group,
            Version = version,
            Resource = (kind is null ? null : PolicyParams.ResourceOf(kind, served()))?.Resource ?? Any,
            Namespace = ns,
            Name = name,
        };
        return (await authorizer.AuthorizeAsync(question, cancellationToken)).IsAllowed;
    }

    internal static IPolicySpec? SpecOf(ApiObject? policy) => policy?.Kind == nameof(MutatingAdmissionPolicy)
        ? policy.As<MutatingAdmissionPolicy>().Spec
        : policy?.As<ValidatingAdmissionPolicy>().Spec;

    internal static IPolicyBindingSpec? BindingOf(ApiObject? binding) => binding?.Kind == nameof(MutatingAdmissionPolicyBinding)
        ? binding.As<MutatingAdmissionPolicyBinding>().Spec
        : binding?.As<ValidatingAdmissionPolicyBinding>().Spec;
}
