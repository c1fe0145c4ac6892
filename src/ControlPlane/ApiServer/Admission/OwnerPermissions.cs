using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Authorization;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;

namespace MiniKube.ControlPlane.ApiServer.Admission;

/// <summary>Changing the owners of an object can get it deleted, so it requires the permission to delete it. Blocking the deletion of an
/// owner requires the permission to update the finalizers of that owner.</summary>
/// <param name="findKind">Finds the resource of an apiVersion and a kind.</param>
public sealed class OwnerPermissions(
    IAuthorizer authorizer, Func<string, string, CancellationToken, ValueTask<ResourceDescriptor?>> findKind) : IValidatingAdmission
{
    public const string PluginName = "OwnerReferencesPermissionEnforcement";

    private const string Any = "*";

    public string Name => PluginName;

    public bool Handles(AdmissionOperation operation) => operation is AdmissionOperation.Create or AdmissionOperation.Update;

    public async ValueTask ValidateAsync(AdmissionAttributes attributes, CancellationToken cancellationToken)
    {
        var (owners, old) = (OwnersOf(attributes.Object), OwnersOf(attributes.OldObject));
        if (attributes.Is("", "pods", "status") || !attributes.HasWholeObject || JsonNode.DeepEquals(owners, old)) return;
        var deletion = Question(attributes, "delete", attributes.Resource, attributes.ObjectName);
        if (attributes.Operation is not AdmissionOperation.Create
            && await RefusalAsync(deletion with { Subresource = attributes.Subresource }, cancellationToken) is { } reason)
            throw attributes.Forbidden($"cannot set an ownerRef on a resource you can't delete: {reason}, <nil>");
        foreach (var owner in Blocking(owners).ExceptBy(Blocking(old).Select(o => o.Uid), o => o.Uid))
            await CheckFinalizersAsync(attributes, owner, cancellationToken);
    }

    private async ValueTask CheckFinalizersAsync(AdmissionAttributes a, OwnerReference owner, CancellationToken cancellationToken)
    {
        var any = Question(a, "update", resource: null, Any) with { Subresource = "finalizers" };
        if (await RefusalAsync(any, cancellationToken) is null) return;
        var resource = await findKind(owner.ApiVersion, owner.Kind, cancellationToken) ?? throw a.Forbidden(
            $"cannot set blockOwnerDeletion in this case because cannot find RESTMapping for APIVersion {owner.ApiVersion} Kind "
            + $"{owner.Kind}: no matches for kind \"{owner.Kind}\" in version \"{owner.ApiVersion}\"");
        var finalizers = Question(a, "update", resource, owner.Name) with { Subresource = "finalizers" };
        if (await RefusalAsync(finalizers, cancellationToken) is { } why)
            throw a.Forbidden(
                $"cannot set blockOwnerDeletion if an ownerReference refers to a resource you can't set finalizers on: {why}, <nil>");
    }

    /// <param name="resource">Null for all resources of the cluster.</param>
    private static AuthorizationAttributes Question(AdmissionAttributes a, string verb, ResourceDescriptor? resource, string name) => new()
    {
        User = a.User,
        Verb = verb,
        IsResourceRequest = true,
        Group = resource?.Group ?? Any,
        Version = resource?.Version ?? Any,
        Resource = resource?.Resource ?? Any,
        Namespace = resource is { Namespaced: true } ? a.Namespace : "",
        Name = name,
    };

    private async ValueTask<string?> RefusalAsync(AuthorizationAttributes question, CancellationToken cancellationToken) =>
        await authorizer.AuthorizeAsync(question, cancellationToken) is { IsAllowed: false } refusal ? refusal.Reason ?? "" : null;

    private static JsonArray OwnersOf(ApiObject? obj) => obj?.Document["metadata"]?["ownerReferences"] as JsonArray ?? [];

    private static IEnumerable<OwnerReference> Blocking(JsonArray owners) =>
        owners.OfType<JsonObject>().Select(o => ApiJson.FromDocument<OwnerReference>(o)).Where(o => o.BlockOwnerDeletion == true);
}
