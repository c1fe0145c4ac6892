using MiniKube.ControlPlane.ApiServer.Admission.Policies;
using MiniKube.ControlPlane.ApiServer.Audit;
using MiniKube.ControlPlane.ApiServer.Authorization;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Storage;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.AdmissionRegistration;

namespace MiniKube.ControlPlane.ApiServer.Admission;

/// <summary>Applies the objects of the kinds ValidatingAdmissionPolicy and ValidatingAdmissionPolicyBinding.</summary>
public sealed class ValidatingPolicies(IObjectReader objects, IAuthorizer authorizer, ServedResources served) : IValidatingAdmission
{
    public const string PluginName = "ValidatingAdmissionPolicy";

    private readonly BoundPolicies _policies = new(objects, served,
        ("validatingadmissionpolicies", p => p.As<ValidatingAdmissionPolicy>().Spec),
        ("validatingadmissionpolicybindings", b => b.As<ValidatingAdmissionPolicyBinding>().Spec));

    internal Func<StaticManifests> Manifests { get => _policies.Manifests; init => _policies.Manifests = value; }

    public string Name => PluginName;

    public bool Handles(AdmissionOperation operation) => true;

    public async ValueTask ValidateAsync(AdmissionAttributes a, CancellationToken cancellationToken)
    {
        var policies = await _policies.FindAsync(a, cancellationToken);
        if (policies.Count == 0) return;
        var decisions = new PolicyAuthorizer(authorizer, a.User, cancellationToken);
        PolicyViolation? refusal = null;
        var audit = a.Context.Audit is { } audited ? new PolicyAudit(audited) : null;
        foreach (var policy in policies)
        {
            var actions = ((ValidatingAdmissionPolicyBindingSpec)policy.Binding).ValidationActions;
            if (await policy.ConvertAsync(a, cancellationToken) is not { } seen) continue;
            var (request, budget) = (AdmissionRequest.Of(a, policy.Resource), new PolicyBudget());
            foreach (var parameters in policy.Parameters)
            {
                cancellationToken.ThrowIfCancellationRequested();
                if (refusal is not null && audit is null && !actions.Contains("Warn")) break;
                var scope = new PolicyScope(policy.Compiled, seen, decisions, request, policy.Namespace, parameters, budget);
                await PolicyEvaluation.EvaluateAsync(policy.Compiled, scope, policy.IgnoresErrors, Act, audit?.AnnotationsOf(policy.Name));
            }

            if (policy.Error is { } error && !policy.IgnoresErrors) refusal ??= Refusal(policy, new PolicyViolation(error));

            void Act(PolicyViolation violation)
            {
                if (actions.Contains("Deny")) refusal ??= Refusal(policy, violation);
                // A message can be huge, and is not copied beyond the length at which the warning is certain to be shortened.
                ReadOnlySpan<char> message = violation.Message.AsSpan(0, Math.Min(violation.Message.Length, 2 * ApiLimits.WarningText));
                if (actions.Contains("Warn")) a.Context.AddWarning($"Validation failed for {Describe(policy)}: {message}");
                audit?.Add(policy.Name, policy.BindingName, actions, violation);
            }
        }

        audit?.Publish();
        if (refusal is not null) throw new StatusException(refusal.ResponseTo(a));
    }

    private static PolicyViolation Refusal(BoundPolicy policy, PolicyViolation violation) =>
        violation with { Message = $"{Describe(policy)} denied request: {violation.Message}" };

    private static string Describe(BoundPolicy policy) => $"ValidatingAdmissionPolicy '{policy.Name}' with binding '{policy.BindingName}'";
}
