using MiniKube.ControlPlane.ApiServer.Authorization;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Certificates;

namespace MiniKube.ControlPlane.ApiServer.Admission.Certificates;

/// <summary>Writing a bundle of a signer requires the permission to <c>attest</c> for that signer.</summary>
internal sealed class ClusterTrustBundleAttest(IAuthorizer authorizer) : IValidatingAdmission
{
    public const string PluginName = "ClusterTrustBundleAttest";

    public string Name => PluginName;

    public bool Handles(AdmissionOperation operation) => operation is AdmissionOperation.Create or AdmissionOperation.Update;

    public async ValueTask ValidateAsync(AdmissionAttributes a, CancellationToken cancellationToken)
    {
        if (!a.Is(SignerPermission.Group, "clustertrustbundles"))
            return;
        if (a.Object!.As<ClusterTrustBundle>().Spec?.SignerName is not { Length: > 0 } signer)
            return;

        bool changesOnlyOwners = a.OldObject is { } old && JsonEquality.Same(WithoutOwners(a.Object), WithoutOwners(old));
        if (!changesOnlyOwners && !await SignerPermission.IsGrantedAsync(authorizer, a, "attest", signer, cancellationToken))
            throw a.Forbidden($"user not permitted to attest for signerName \"{signer}\"");
    }

    /// <summary>Leaves out what the garbage collector changes.</summary>
    private static ClusterTrustBundle WithoutOwners(ApiObject obj)
    {
        var bundle = obj.As<ClusterTrustBundle>();
        ObjectMeta metadata = bundle.Metadata ?? new ObjectMeta();
        return bundle with { Metadata = metadata with { OwnerReferences = null, Finalizers = null, ManagedFields = null } };
    }
}

/// <summary>Answering a PodCertificateRequest requires the permission to <c>sign</c> for its signer. Kubernetes checks this in its
/// validation, so the refusal is 422, and no flag disables it.</summary>
internal sealed class PodCertificateSigning(IAuthorizer authorizer) : IValidatingAdmission
{
    public const string PluginName = "PodCertificateSigning";

    public string Name => PluginName;

    public bool Handles(AdmissionOperation operation) => operation is AdmissionOperation.Update;

    public async ValueTask ValidateAsync(AdmissionAttributes a, CancellationToken cancellationToken)
    {
        if (!a.Is(SignerPermission.Group, "podcertificaterequests", "status"))
            return;
        var old = a.OldObject!.As<PodCertificateRequest>();
        if (JsonEquality.Same(a.Object!.As<PodCertificateRequest>().Status, old.Status))
            return;

        string signer = old.Spec!.SignerName;
        if (await SignerPermission.IsGrantedAsync(authorizer, a, "sign", signer, cancellationToken))
            return;

        string why = $"User \"{a.User.Name}\" is not permitted to \"sign\" for signer \"{signer}\"";
        var error = FieldError.Forbidden(FieldPath.Of("spec", "signerName"), why);
        throw ApiErrors.Invalid(new GroupKind(SignerPermission.Group, a.Resource.Kind), a.Name, [error]);
    }
}
