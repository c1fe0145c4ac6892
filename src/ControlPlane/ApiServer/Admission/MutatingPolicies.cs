using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Admission.Policies;
using MiniKube.ControlPlane.ApiServer.Admission.Webhooks;
using MiniKube.ControlPlane.ApiServer.Authorization;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Storage;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.AdmissionRegistration;

namespace MiniKube.ControlPlane.ApiServer.Admission;

/// <summary>Applies the objects of the kinds MutatingAdmissionPolicy and MutatingAdmissionPolicyBinding.</summary>
public sealed class MutatingPolicies(IObjectReader objects, IAuthorizer authorizer, ServedResources served) : IMutatingAdmission
{
    public const string PluginName = "MutatingAdmissionPolicy";

    private readonly BoundPolicies _policies = new(objects, served,
        ("mutatingadmissionpolicies", p => p.As<MutatingAdmissionPolicy>().Spec),
        ("mutatingadmissionpolicybindings", b => b.As<MutatingAdmissionPolicyBinding>().Spec));

    internal Func<StaticManifests> Manifests { get => _policies.Manifests; init => _policies.Manifests = value; }

    public string Name => PluginName;

    public bool Handles(AdmissionOperation operation) => operation is AdmissionOperation.Create or AdmissionOperation.Update;

    public async ValueTask AdmitAsync(AdmissionAttributes a, CancellationToken cancellationToken)
    {
        var policies = await _policies.FindAsync(a, cancellationToken);
        if (policies.Count == 0 || a.Object is null) return;
        var decisions = new PolicyAuthorizer(authorizer, a.User, cancellationToken);
        var reinvocation = a.Reinvocation ??= new Reinvocation();
        reinvocation.Enter(a.Object);
        string? refusal = null;
        foreach (var policy in policies)
        {
            var mutation = new PolicyMutation(a, policy, decisions);
            foreach (var parameters in policy.Parameters)
            {
                cancellationToken.ThrowIfCancellationRequested();
                var step = new Step(policy.Name, policy.BindingName, Identify(parameters));
                if (!reinvocation.Includes(step)) continue;
                if (await mutation.ApplyAsync(parameters, cancellationToken) is not { } hasChanged) continue;
                reinvocation.OnCalled(step, ((MutatingAdmissionPolicySpec)policy.Spec).ReinvocationPolicy == "IfNeeded", hasChanged);
            }

            if (mutation.Refusal is not { } reason) continue;
            refusal ??= $"policy '{policy.Name}' with binding '{policy.BindingName}' denied request: {reason}";
        }

        reinvocation.Leave(a.Object);
        // Kubernetes answers with this combination of code and reason.
        if (refusal is not null)
            throw new StatusException(new PolicyViolation(refusal).ResponseTo(a) with { Code = 403, Message = refusal });
    }

    private static string Identify(JsonObject? parameters) =>
        parameters?["metadata"] is JsonObject metadata ? $"{metadata["namespace"]}/{metadata["name"]}" : "";

    /// <summary>What a second pass may repeat.</summary>
    private sealed record Step(string Policy, string Binding, string Parameters);
}
