using MiniKube.ControlPlane.ApiServer.Admission.Policies;
using MiniKube.ControlPlane.ApiServer.Authorization;
using MiniKube.ControlPlane.ApiServer.Resources;
using MiniKube.ControlPlane.ApiServer.Storage;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.AdmissionRegistration;

namespace MiniKube.ControlPlane.ApiServer.Admission;

/// <summary>Applies the objects of the kinds ValidatingAdmissionPolicy and ValidatingAdmissionPolicyBinding.</summary>
public sealed class ValidatingPolicies(IObjectReader objects, IAuthorizer authorizer, Func<ResourceMap> served) : IValidatingAdmission
{
    public const string PluginName = "ValidatingAdmissionPolicy";

    private readonly BoundPolicies _policies = new(objects, served,
        ("validatingadmissionpolicies", p => p.As<ValidatingAdmissionPolicy>().Spec),
        ("validatingadmissionpolicybindings", b => b.As<ValidatingAdmissionPolicyBinding>().Spec));

    public string Name => PluginName;

    public bool Handles(AdmissionOperation operation) => true;

    public async ValueTask ValidateAsync(AdmissionAttributes a, CancellationToken cancellationToken)
    {
        var policies = await _policies.FindAsync(a, cancellationToken);
        if (policies.Count == 0) return;
        var decisions = new PolicyAuthorizer(authorizer, a.User, cancellationToken);
        var refusals = new List<PolicyViolation>();
        var audit = a.Context.Audit is { } audited ? new PolicyAudit(audited) : null;
        foreach (var policy in policies)
        {
            var binding = (ValidatingAdmissionPolicyBindingSpec)policy.Binding;
            if (await policy.ConvertAsync(a, cancellationToken) is not { } seen) continue;
            var (request, budget) = (AdmissionRequest.Of(a, policy.Resource), new PolicyBudget());
            foreach (var parameters in policy.Parameters)
            {
                cancellationToken.ThrowIfCancellationRequested();
                var scope = new PolicyScope(policy.Compiled, seen, decisions, request, policy.Namespace, parameters, budget);
                var annotate = audit?.AnnotationsOf(policy.Name);
                foreach (var violation in await PolicyEvaluation.EvaluateAsync(policy.Compiled, scope, policy.IgnoresErrors, annotate))
                {
                    Act(a, policy.Name, policy.BindingName, binding.ValidationActions, violation, refusals);
                    audit?.Add(policy.Name, policy.BindingName, binding.ValidationActions, violation);
                }
            }

            if (policy.Error is { } error && !policy.IgnoresErrors) refusals.Add(Refusal(policy.Name, policy.BindingName, error, "Invalid"));
        }

        audit?.Publish();
        if (refusals.Count > 0) throw new StatusException(refusals[0].ResponseTo(a));
    }

    private static void Act(AdmissionAttributes a, string policy, string binding, IReadOnlyList<string> actions, PolicyViolation violation,
        List<PolicyViolation> refusals)
    {
        if (actions.Contains("Deny")) refusals.Add(Refusal(policy, binding, violation.Message, violation.Reason));
        if (actions.Contains("Warn"))
            a.Context.AddWarning($"Validation failed for ValidatingAdmissionPolicy '{policy}' with binding '{binding}': {violation.Message}");
    }

    private static PolicyViolation Refusal(string policy, string binding, string message, string reason) =>
        new($"ValidatingAdmissionPolicy '{policy}' with binding '{binding}' denied request: {message}", reason);
}
