using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Storage;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Types.AdmissionRegistration;

namespace MiniKube.ControlPlane.ApiServer.Admission.Policies;

/// <summary>A policy that a binding puts into effect for a request.</summary>
/// <param name="Resource">The resource in the version that the policy is written for.</param>
/// <param name="Namespace">The namespace of the request, if it is in one.</param>
/// <param name="Parameters">The policy is evaluated once for each.</param>
/// <param name="Error">Why the binding cannot be applied, if it cannot.</param>
internal sealed record BoundPolicy(
    string Name, IPolicySpec Spec, CompiledPolicy Compiled, string BindingName, IPolicyBindingSpec Binding, ResourceDescriptor Resource,
    JsonObject? Namespace, IEnumerable<JsonObject?> Parameters, string? Error)
{
    public bool IgnoresErrors => Spec.FailurePolicy == "Ignore";

    /// <summary>The request in the policy's version. Null if the conversion fails and the policy ignores errors.</summary>
    public async ValueTask<AdmissionAttributes?> ConvertAsync(AdmissionAttributes a, CancellationToken cancellationToken)
    {
        try
        {
            return await RequestMatch.InVersionAsync(a, Resource, cancellationToken);
        }
        catch (StatusException e) when (IgnoresErrors && !VersionConversion.ExceededLimit(e))
        {
            return null;
        }
    }
}

/// <summary>Finds the policies of one kind that are for a request.</summary>
internal sealed class BoundPolicies(
    IObjectReader objects, ServedResources served, (string Resource, Func<StoredObject, IPolicySpec?> SpecOf) policy,
    (string Resource, Func<StoredObject, IPolicyBindingSpec?> SpecOf) binding)
{
    private const string Group = "admissionregistration.k8s.io";

    private readonly ConditionalWeakTable<StoredObject, CompiledPolicy> _compiled = new();
    private readonly PolicyParams _params = new(objects, served);

    public Func<StaticManifests> Manifests { get; set; } = () => StaticManifests.None;

    /// <summary>Those from files come first.</summary>
    public async ValueTask<IReadOnlyList<BoundPolicy>> FindAsync(AdmissionAttributes a, CancellationToken cancellationToken)
    {
        if (IsReview(a.Resource)) return [];
        var manifests = Manifests();
        var ofFiles = await FindAsync(a, manifests.Of(binding.Resource), manifests.Of(policy.Resource), cancellationToken);
        if (IsPolicyOrBinding(a.Resource)) return ofFiles;
        var bindings = await objects.SnapshotAsync(objects.Resource(Group, binding.Resource), cancellationToken);
        if (bindings.Items.Count == 0) return ofFiles;
        var policies = await objects.SnapshotAsync(objects.Resource(Group, policy.Resource), cancellationToken);
        return [.. ofFiles, .. await FindAsync(a, bindings.Items, policies.Items, cancellationToken)];
    }

    private async ValueTask<IReadOnlyList<BoundPolicy>> FindAsync(
        AdmissionAttributes a, SortedObjects bindings, SortedObjects policies, CancellationToken cancellationToken)
    {
        if (bindings.Count == 0) return [];
        var space = await RequestNamespace.FindAsync(a, cancellationToken);
        var found = new List<BoundPolicy>();
        foreach (var stored in bindings.Range())
        {
            if (binding.SpecOf(stored) is not { PolicyName: { } name } bound || policies.Find(name) is not { } source
                || policy.SpecOf(source) is not { } spec)
                continue;
            if (RequestMatch.Match(spec.MatchConstraints, a, space.Labels, served.Current) is not { } resource
                || RequestMatch.Match(bound.MatchResources, a, space.Labels, served.Current) is null)
                continue;
            var compiled = _compiled.GetValue(source, _ => new CompiledPolicy(spec, isStored: true));
            var (parameters, error) = await ParametersAsync(spec, bound, a, cancellationToken);
            found.Add(new BoundPolicy(name, spec, compiled, stored.Name, bound, resource, space.Object?.Document, parameters, error));
        }

        return found;
    }

    /// <summary>No policy applies to a question that changes nothing.</summary>
    private static bool IsReview(ResourceDescriptor resource) =>
        resource is { IsCustom: false, Group: "authentication.k8s.io" or "authorization.k8s.io" };

    /// <summary>Stored policies do not apply to policies and bindings, so that a mistake can be repaired.</summary>
    private static bool IsPolicyOrBinding(ResourceDescriptor resource) =>
        resource is { IsCustom: false, Group: Group, Resource: not ("mutatingwebhookconfigurations" or "validatingwebhookconfigurations") };

    private async ValueTask<(IEnumerable<JsonObject?> Parameters, string? Error)> ParametersAsync(
        IPolicySpec policy, IPolicyBindingSpec binding, AdmissionAttributes a, CancellationToken cancellationToken)
    {
        try
        {
            var ignoresErrors = policy.FailurePolicy == "Ignore";
            return (await _params.FindAsync(policy.ParamKind, binding.ParamRef, a, ignoresErrors, cancellationToken), null);
        }
        catch (Exception e) when (e is PolicyConfigurationException || PolicyParams.IsFailedConversion(e))
        {
            return ([], $"failed to configure binding: {e.Message}");
        }
    }
}
