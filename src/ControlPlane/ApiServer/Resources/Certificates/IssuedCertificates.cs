using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Certificates;

namespace MiniKube.ControlPlane.ApiServer.Resources.Certificates;

/// <summary>The certificate that a signer writes. It is written once, and contains nothing but certificates.</summary>
internal static class IssuedCertificates
{
    public static void Validate(CertificateSigningRequest request, CertificateSigningRequest old, FieldErrors errors)
    {
        var at = FieldPath.Of("status", "certificate");
        byte[] now = request.Status?.Certificate ?? [];
        byte[] before = old.Status?.Certificate ?? [];
        if (now.AsSpan().SequenceEqual(before))
            return;
        if (before.Length > 0)
            errors.Forbidden(at, "updates may not modify existing certificate content");
        else
            errors.Rule(at, "<certificate data>", Refuse(Encoding.UTF8.GetString(now)));
    }

    private static string? Refuse(string pem)
    {
        var blocks = TrustBundles.Blocks(pem);
        foreach (var (label, der) in blocks)
        {
            if (label != TrustBundles.CertificateLabel)
                return $"only CERTIFICATE PEM blocks are allowed, found \"{label}\"";
            try
            {
                using var certificate = X509CertificateLoader.LoadCertificate(der);
            }
            catch (CryptographicException e)
            {
                return e.Message;
            }
        }
        return blocks.Count > 0 ? null : "must contain at least one CERTIFICATE PEM block";
    }
}
