using MiniKube.ControlPlane.ApiServer.Authorization;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Certificates;

namespace MiniKube.ControlPlane.ApiServer.Admission.Certificates;

/// <summary>Approving or denying a request requires the permission to <c>approve</c> for its signer.</summary>
public sealed class CertificateApproval(IAuthorizer authorizer) : IValidatingAdmission
{
    public const string PluginName = "CertificateApproval";

    public string Name => PluginName;

    public bool Handles(AdmissionOperation operation) => operation is AdmissionOperation.Update;

    public ValueTask ValidateAsync(AdmissionAttributes a, CancellationToken cancellationToken) =>
        a.Is(SignerPermission.Group, SignerPermission.Requests, "approval")
            ? SignerPermission.DemandAsync(authorizer, a, "approve", cancellationToken)
            : default;
}

/// <summary>Writing a certificate, or that a request has failed, requires the permission to <c>sign</c> for its signer.</summary>
public sealed class CertificateSigning(IAuthorizer authorizer) : IValidatingAdmission
{
    public const string PluginName = "CertificateSigning";

    public string Name => PluginName;

    public bool Handles(AdmissionOperation operation) => operation is AdmissionOperation.Update;

    public ValueTask ValidateAsync(AdmissionAttributes a, CancellationToken cancellationToken) =>
        a.Is(SignerPermission.Group, SignerPermission.Requests, "status")
            && !JsonEquality.Same(a.Object!.As<CertificateSigningRequest>().Status, a.OldObject!.As<CertificateSigningRequest>().Status)
            ? SignerPermission.DemandAsync(authorizer, a, "sign", cancellationToken)
            : default;
}

/// <summary>Nobody can request a client certificate of the group <c>system:masters</c>, whose permissions cannot be revoked.</summary>
public sealed class CertificateSubjectRestriction : IValidatingAdmission
{
    public const string PluginName = "CertificateSubjectRestriction";

    public string Name => PluginName;

    public bool Handles(AdmissionOperation operation) => operation is AdmissionOperation.Create;

    public ValueTask ValidateAsync(AdmissionAttributes a, CancellationToken cancellationToken)
    {
        if (a.Is(SignerPermission.Group, SignerPermission.Requests)
            && a.Object!.As<CertificateSigningRequest>().Spec is { SignerName: CertificateSigners.Client } spec
            && SigningRequest.Parse(spec.Request).Organizations.Contains(UserInfo.Masters))
            throw a.Forbidden($"use of {CertificateSigners.Client} signer with {UserInfo.Masters} group is not allowed");
        return default;
    }
}
