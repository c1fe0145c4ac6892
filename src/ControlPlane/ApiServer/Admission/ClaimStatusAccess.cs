using MiniKube.ControlPlane.ApiServer.Authorization;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Types.Devices;

namespace MiniKube.ControlPlane.ApiServer.Admission;

/// <summary>Requires a permission for each part of a ResourceClaim's status: <c>resourceclaims/binding</c> for the allocation and the
/// reservations, and <c>resourceclaims/driver</c> for what a driver reports. Unlike Kubernetes, this is a plugin, which an administrator
/// can disable until the roles of older drivers have been extended.</summary>
internal sealed class ClaimStatusAccess(IAuthorizer authorizer) : IValidatingAdmission
{
    public const string PluginName = "ClaimStatusAccess";

    public string Name => PluginName;

    public bool Handles(AdmissionOperation operation) => operation == AdmissionOperation.Update;

    public ValueTask ValidateAsync(AdmissionAttributes attributes, CancellationToken cancellationToken) =>
        attributes.Is("resource.k8s.io", "resourceclaims", "status") ? CheckAsync(attributes, cancellationToken) : default;

    private async ValueTask CheckAsync(AdmissionAttributes a, CancellationToken cancellationToken)
    {
        var (status, old) = (a.Object!.As<ResourceClaim>().Status ?? new(), a.OldObject!.As<ResourceClaim>().Status ?? new());
        var verb = a.Context.Verb;
        FieldErrors errors = [];
        if (!JsonEquality.Same(Binding(status), Binding(old))
            && await RefusalAsync([Question(a, verb, "binding", "", "")], cancellationToken) is { } refusal)
            errors.Forbidden(FieldPath.Of("status", "allocation"), "changing status.allocation or status.reservedFor requires "
                + $"resource=\"resourceclaims/binding\", verb=\"{verb}\" permission: {refusal}");

        foreach (var driver in status.Allocation is null ? [] : ChangedDrivers(status, old))
        {
            string[] verbs =
                RunsOnNodeOf(status, a.User) ? [$"associated-node:{verb}", $"arbitrary-node:{verb}"] : [$"arbitrary-node:{verb}"];
            if (await RefusalAsync(verbs.Select(v => Question(a, v, "driver", a.Namespace, driver)), cancellationToken) is { } reason)
                errors.Forbidden(FieldPath.Of("status", "devices"), "changing status.devices requires "
                    + $"resource=\"resourceclaims/driver\", verb=\"[{string.Join(' ', verbs)}]\" permission: {reason}");
        }

        if (errors.Count > 0) throw ApiErrors.Invalid(new(a.Resource.Group, a.Resource.Kind), a.Name, [.. errors]);
    }

    private static ResourceClaimStatus Binding(ResourceClaimStatus status) =>
        new() { Allocation = status.Allocation, ReservedFor = status.ReservedFor is [] ? null : status.ReservedFor };

    private static IEnumerable<string> ChangedDrivers(ResourceClaimStatus status, ResourceClaimStatus old) =>
        (status.Devices ?? []).Concat(old.Devices ?? []).GroupBy(d => (d.Driver, d.Pool, d.Device, d.ShareID))
            .Where(versions => versions.ToArray() is not [var now, var before] || !JsonEquality.Same(now, before))
            .Select(versions => versions.Key.Driver).Distinct().Order(StringComparer.Ordinal);

    /// <summary>Whether the user is the service account of a pod on the one node to which the claim is allocated.</summary>
    private static bool RunsOnNodeOf(ResourceClaimStatus status, UserInfo user) =>
        status.Allocation?.NodeSelector?.NodeSelectorTerms is [{ MatchExpressions: null or [], MatchFields: [var requirement] }]
        && requirement is { Key: "metadata.name", Operator: "In", Values: [var node] }
        && user.Name.StartsWith("system:serviceaccount:", StringComparison.Ordinal)
        && user.Extra.GetValueOrDefault(UserInfo.NodeOfToken) is [var own] && own == node;

    /// <summary>Null if any of the permissions is granted, and otherwise the refusal of the first.</summary>
    private async ValueTask<string?> RefusalAsync(IEnumerable<AuthorizationAttributes> questions, CancellationToken cancellationToken)
    {
        string? first = null;
        foreach (var question in questions)
        {
            var decision = await authorizer.AuthorizeAsync(question, cancellationToken);
            if (decision.IsAllowed) return null;
            first ??= Refusals.Forbidden(question, decision.Reason).Message;
        }

        return first;
    }

    private static AuthorizationAttributes Question(AdmissionAttributes a, string verb, string subresource, string ns, string name) => new()
    {
        User = a.User,
        Verb = verb,
        IsResourceRequest = true,
        Group = a.Resource.Group,
        Version = a.Resource.Version,
        Resource = a.Resource.Resource,
        Subresource = subresource,
        Namespace = ns,
        Name = name,
    };
}
