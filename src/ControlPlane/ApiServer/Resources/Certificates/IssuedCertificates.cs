using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Errors;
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

    private static string? Refuse(ReadOnlySpan<char> rest)
    {
        bool any = false;
        while (PemEncoding.TryFind(rest, out PemFields block))
        {
            if (rest[block.Label] is not "CERTIFICATE")
                return $"only CERTIFICATE PEM blocks are allowed, found \"{rest[block.Label]}\"";
            try
            {
                using var certificate = X509Certificate2.CreateFromPem(rest[block.Location]);
            }
            catch (CryptographicException e)
            {
                return e.Message;
            }
            any = true;
            rest = rest[block.Location.End..];
        }
        return any ? null : "must contain at least one CERTIFICATE PEM block";
    }
}
