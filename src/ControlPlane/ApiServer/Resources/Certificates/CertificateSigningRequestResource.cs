using System.Text.Json;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Types.Certificates;

namespace MiniKube.ControlPlane.ApiServer.Resources.Certificates;

public static class CertificateSigningRequestResource
{
    public static ResourceDescriptor Descriptor { get; } = new()
    {
        Type = BuiltInResources.Of<CertificateSigningRequest>(),
        Strategy = new CertificateSigningRequestStrategy(),
        Printer = new CertificateSigningRequestTable(),
    };
}

/// <summary>A request contains the user who made it and never changes. It is approved through <c>approval</c>; the signer writes the
/// certificate through <c>status</c>.</summary>
public sealed class CertificateSigningRequestStrategy : TypedStrategy<CertificateSigningRequest>
{
    public override bool SpecHasOwners => false;

    public override IReadOnlyDictionary<string, Func<JsonElement, string>> SelectableFields { get; } = Selectable.Of("spec.signerName");

    public override string? CheckName(string name, bool prefix) => Names.PathSegment(name, prefix);

    public override void PrepareForUpdate(RequestContext c, ApiObject obj, ApiObject old)
    {
        obj.KeepSpec(old);
        obj.KeepStatus(old);
    }

    public override void PrepareForSubresourceUpdate(RequestContext c, string subresource, ApiObject obj, ApiObject old)
    {
        obj.KeepSpec(old);
        var request = obj.As<CertificateSigningRequest>();
        CertificateSigningRequestStatus status = request.Status ?? new CertificateSigningRequestStatus();
        CertificateSigningRequestStatus before = old.As<CertificateSigningRequest>().Status ?? new CertificateSigningRequestStatus();
        if (subresource == "approval")
            status = before with { Conditions = status.Conditions };
        obj.Set(request with { Status = SigningRequestConditions.Date(status, before, c.Time.GetUtcNow()) });
    }

    public override IEnumerable<FieldError> ValidateSubresourceUpdate(RequestContext c, string subresource, ApiObject obj, ApiObject old)
    {
        var errors = new FieldErrors();
        SigningRequestConditions.Validate(obj.As<CertificateSigningRequest>(), old.As<CertificateSigningRequest>(),
            isApproval: subresource == "approval", errors);
        if (subresource == "status")
            IssuedCertificates.Validate(obj.As<CertificateSigningRequest>(), old.As<CertificateSigningRequest>(), errors);
        return errors;
    }

    protected override CertificateSigningRequest PrepareForCreate(RequestContext c, CertificateSigningRequest obj)
    {
        UserInfo user = c.User;
        return obj with
        {
            Spec = (obj.Spec ?? new CertificateSigningRequestSpec()) with
            {
                Username = user.Name,
                Uid = user.Uid.Length > 0 ? user.Uid : null,
                Groups = user.Groups,
                Extra = user.Extra.Count > 0 ? user.Extra : null,
            },
        };
    }

    protected override void Validate(RequestContext c, CertificateSigningRequest obj, FieldErrors errors) =>
        SigningRequestRules.Check(obj.Spec ?? new CertificateSigningRequestSpec(), Spec, errors);

    /// <summary>Nothing that this endpoint can change has rules.</summary>
    protected override void ValidateUpdate(RequestContext c, CertificateSigningRequest obj, CertificateSigningRequest old,
        FieldErrors errors)
    {
    }
}
