using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Admission;
using MiniKube.ControlPlane.ApiServer.Authorization.Rbac;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;

namespace MiniKube.ControlPlane.ApiServer.Protections.Admission;

/// <summary>RbacEscalation, after a check that no webhook or policy has changed what the control plane grants. A webhook can make the
/// garbage collector write any object that it matches, and must not get its permissions that way.</summary>
public sealed class MutatedGrants(RbacEscalation escalation, RbacAuthorizer rbac) : IValidatingAdmission
{
    private static readonly string[] Grants = ["rules", "aggregationRule", "subjects", "roleRef"];

    public string Name => escalation.Name;

    public bool Handles(AdmissionOperation operation) => escalation.Handles(operation);

    public async ValueTask ValidateAsync(AdmissionAttributes attributes, CancellationToken cancellationToken)
    {
        if (attributes is { Resource: { Group: "rbac.authorization.k8s.io", IsCustom: false }, Object: { BeforeMutation: { } sent } obj }
            && Callers.IsControlPlane(attributes.User) && await ChangedGrantAsync(attributes, sent, obj, cancellationToken) is { } changed)
            throw attributes.Forbidden($"a mutating webhook or policy cannot change {changed} in a request from the control plane");
        await escalation.ValidateAsync(attributes, cancellationToken);
    }

    // Labels that no aggregated role selects may change, so that a webhook that labels all objects does not block the controllers.
    private async ValueTask<string?> ChangedGrantAsync(AdmissionAttributes a, ApiObject sent, ApiObject mutated,
        CancellationToken cancellationToken)
    {
        if (Array.Find(Grants, m => !JsonNode.DeepEquals(mutated.Document[m], sent.Document[m])) is { } member) return member;
        if (a.Resource.Resource != "clusterroles") return null;
        var policy = await rbac.PolicyAsync(cancellationToken);
        return policy.JoinsAggregation(sent.Metadata.Labels, mutated.Metadata.Labels) ? "aggregation labels" : null;
    }
}
