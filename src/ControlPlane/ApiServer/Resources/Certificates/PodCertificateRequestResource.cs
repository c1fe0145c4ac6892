using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Printing;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.ControlPlane.ApiServer.Resources.Pods;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Certificates;
using static MiniKube.ControlPlane.ApiServer.Printing.TableColumns;

namespace MiniKube.ControlPlane.ApiServer.Resources.Certificates;

internal static class PodCertificateRequestResource
{
    public static ResourceDescriptor Descriptor { get; } = new()
    {
        Type = BuiltInResources.Of<PodCertificateRequest>(),
        Gate = "PodCertificateRequest",
        Strategy = new PodCertificateRequestStrategy(),
        Printer = new PodCertificateRequestTable(),
        StatusKeepsMetadata = true,
    };
}

/// <summary>A request never changes, and its signer answers it once. Admission checks who may ask and who may answer.</summary>
internal sealed class PodCertificateRequestStrategy : TypedStrategy<PodCertificateRequest>
{
    private const int MaxUidLength = 128;
    private const int MaxStubBytes = 10 * 1024;

    private static readonly FieldPath Stub = FieldPath.Of("spec", "stubPKCS10Request");

    public override bool AllowUnconditionalUpdate => false;

    public override IReadOnlyDictionary<string, Func<JsonElement, string>> SelectableFields { get; } =
        Selectable.Of("spec.signerName", "spec.podName", "spec.nodeName");

    public override IEnumerable<FieldError> ValidateSubresourceUpdate(RequestContext c, string subresource, ApiObject obj, ApiObject old)
    {
        var errors = new FieldErrors(c);
        PodCertificateAnswers.Check(obj.As<PodCertificateRequest>(), old.As<PodCertificateRequest>(), c.Time.GetUtcNow(), errors);
        return errors;
    }

    protected override void Validate(RequestContext c, PodCertificateRequest obj, FieldErrors errors)
    {
        PodCertificateRequestSpec spec = obj.Spec ?? new();
        SignerRules.Check(spec.SignerName, Spec.Child("signerName"), errors);
        CertificateVolumeRules.UserAnnotations(spec.UnverifiedUserAnnotations, Spec.Child("unverifiedUserAnnotations"), errors);
        CheckReference("pod", spec.PodName, spec.PodUid, errors);
        CheckReference("serviceAccount", spec.ServiceAccountName, spec.ServiceAccountUid, errors);
        CheckReference("node", spec.NodeName, spec.NodeUid, errors);

        int longest = PodCertificates.MaxLifetimeSeconds(spec.SignerName);
        if (spec.MaxExpirationSeconds < PodCertificates.MinLifetimeSeconds || spec.MaxExpirationSeconds > longest)
            errors.Invalid(Spec.Child("maxExpirationSeconds"), spec.MaxExpirationSeconds,
                $"must be in the range [{PodCertificates.MinLifetimeSeconds}, {longest}]");
        CheckStub(spec.StubPkcs10Request ?? [], errors);
    }

    protected override void ValidateUpdate(RequestContext c, PodCertificateRequest obj, PodCertificateRequest old, FieldErrors errors) =>
        errors.SameJson(Spec, obj.Spec, old.Spec);

    private static void CheckReference(string what, string name, string uid, FieldErrors errors)
    {
        errors.Rule(Spec.Child(what + "Name"), name, NameRules.Dns1123Subdomain(name));
        if (uid.Length == 0)
            errors.Invalid(Spec.Child(what + "UID"), uid, "must not be empty");
        if (uid.Length > MaxUidLength)
            errors.Add(FieldError.TooLong(Spec.Child(what + "UID"), MaxUidLength));
    }

    private static void CheckStub(byte[] stub, FieldErrors errors)
    {
        if (stub.Length == 0)
        {
            errors.Invalid(Spec, FieldError.NoValue,
                "exactly one of (stubPKCS10Request) or (pkixPublicKey, proofOfPossession) must be set");
            return;
        }

        if (stub.Length > MaxStubBytes)
        {
            errors.Add(FieldError.TooLong(Stub, MaxStubBytes));
            return;
        }

        try
        {
            CheckKey(SigningRequest.Load(stub).PublicKey, errors);
        }
        catch (Exception e) when (e is CryptographicException or AsnContentException or ArgumentException or NotSupportedException)
        {
            errors.Invalid(Stub, FieldError.NoValue, "must be a valid PKCS#10 CSR");
        }
    }

    private static void CheckKey(PublicKey key, FieldErrors errors)
    {
        using RSA? rsa = key.GetRSAPublicKey();
        using ECDsa? ecdsa = key.GetECDsaPublicKey();
        if (rsa is { KeySize: not (3072 or 4096) })
            errors.Invalid(Stub, $"{rsa.KeySize}-bit modulus", "RSA keys must have modulus size 3072 or 4096");
        if (ecdsa is not null && !IsNistCurve(ecdsa.ExportParameters(includePrivateParameters: false).Curve))
            errors.Invalid(Stub, $"curve P-{ecdsa.KeySize}", "elliptic public keys must use curve P256, P384, or P521");
        if (rsa is null && ecdsa is null && key.Oid.Value != SigningRequest.Ed25519Id)
            errors.Invalid(Stub, FieldError.NoValue, "unknown public key type; supported types are Ed25519, ECDSA, and RSA");
    }

    private static bool IsNistCurve(ECCurve curve) => curve.Oid.Value is "1.2.840.10045.3.1.7" or "1.3.132.0.34" or "1.3.132.0.35";
}

internal sealed class PodCertificateRequestTable : TablePrinter<PodCertificateRequest>
{
    public override IReadOnlyList<TableColumn> Columns { get; } =
    [
        Name,
        Text("PodName", "The pod that gets the certificate."),
        Text("ServiceAccountName", "The service account of the pod."),
        Text("NodeName", "The node of the pod."),
        Text("SignerName", "The signer that is to issue the certificate."),
        Text("State", "Pending, Issued, Denied or Failed."),
        Wide("UnverifiedUserAnnotations", "The userAnnotations of the volume."),
    ];

    protected override void Print(PodCertificateRequest obj, TableCells cells)
    {
        cells.Add(obj.Name);
        cells.Add(obj.Spec?.PodName);
        cells.Add(obj.Spec?.ServiceAccountName);
        cells.Add(obj.Spec?.NodeName);
        cells.Add(obj.Spec?.SignerName);
        cells.Add(PodCertificates.AnswerTo(obj)?.Type ?? "Pending");
        cells.Add(LabelText.Of(obj.Spec?.UnverifiedUserAnnotations));
    }
}
