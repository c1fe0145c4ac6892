using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace MiniKube.Machinery.Hosting.Tls;

/// <summary>
/// Verifies the certificates that Kubernetes accepts and <see cref="X509Chain"/> does not. In Go, each certificate of a bundle
/// is a trust anchor. OpenSSL requires a self-signed one, and takes any certificate with the name of its issuer for self-signed.
/// Only anchors and the certificates that they have signed directly are accepted here, and only without constraints that are
/// not checked here.
/// </summary>
internal static class TrustAnchors
{
    private const string AlternativeNames = "2.5.29.17";
    private const string NameConstraints = "2.5.29.30";

    public static bool HaveSigned(X509Certificate2Collection anchors, X509Certificate2 peer, CertificateUsage usage, DateTimeOffset now) =>
        anchors.Any(anchor => (!IsNamedAsIssuer(anchor, anchor) || IsNamedAsIssuer(peer, peer)) && IsNamedAsIssuer(anchor, peer)
            && HasSigned(anchor, peer, usage, now));

    /// <summary>Whether the peer's own certificate is an anchor, as in the bundles that envtest gives to webhooks.</summary>
    public static bool Include(X509Certificate2Collection anchors, X509Certificate2 peer, CertificateUsage usage, DateTimeOffset now)
    {
        try
        {
            return anchors.Any(anchor => anchor.RawDataMemory.Span.SequenceEqual(peer.RawDataMemory.Span)) && IsValid(peer, usage, now);
        }
        catch (CryptographicException)
        {
            return false;
        }
    }

    private static bool IsNamedAsIssuer(X509Certificate2 issuer, X509Certificate2 certificate) =>
        issuer.SubjectName.RawData.AsSpan().SequenceEqual(certificate.IssuerName.RawData);

    private static bool HasSigned(X509Certificate2 anchor, X509Certificate2 peer, CertificateUsage usage, DateTimeOffset now)
    {
        try
        {
            return MaySign(anchor) && IsValid(anchor, usage, now) && IsValid(peer, usage, now)
                && TlsTrust.IsSound(peer, anchor) && HasSignatureOf(peer, anchor);
        }
        catch (Exception e) when (e is CryptographicException or AsnContentException)
        {
            return false;
        }
    }

    private static bool MaySign(X509Certificate2 anchor) =>
        TlsTrust.IsAuthority(anchor)
        && anchor.Extensions.OfType<X509KeyUsageExtension>().All(e => e.KeyUsages.HasFlag(X509KeyUsageFlags.KeyCertSign));

    private static bool IsValid(X509Certificate2 certificate, CertificateUsage usage, DateTimeOffset now) =>
        certificate.NotBefore <= now && now <= certificate.NotAfter && certificate.Extensions.All(extension => extension switch
        {
            X509EnhancedKeyUsageExtension purposes =>
                (!usage.HasFlag(CertificateUsage.Server) || Names(purposes, TlsTrust.ServerPurpose))
                && (!usage.HasFlag(CertificateUsage.Client) || Names(purposes, TlsTrust.ClientPurpose)),
            X509BasicConstraintsExtension or X509KeyUsageExtension or { Oid.Value: AlternativeNames } => true,
            _ => !extension.Critical && extension.Oid?.Value != NameConstraints,
        });

    private static bool Names(X509EnhancedKeyUsageExtension purposes, Oid purpose) =>
        purposes.EnhancedKeyUsages.Cast<Oid>().Any(p => p.Value == purpose.Value);

    private static bool HasSignatureOf(X509Certificate2 certificate, X509Certificate2 signer)
    {
        var fields = new AsnReader(certificate.RawDataMemory, AsnEncodingRules.DER).ReadSequence();
        var signed = fields.ReadEncodedValue().Span;
        var algorithm = fields.ReadSequence().ReadObjectIdentifier();
        var signature = fields.ReadBitString(out _);
        using var rsa = signer.GetRSAPublicKey();
        using var ecdsa = signer.GetECDsaPublicKey();
        if (rsa is not null && RsaHash(algorithm) is { } rsaHash)
            return rsa.VerifyData(signed, signature, rsaHash, RSASignaturePadding.Pkcs1);
        return ecdsa is not null && EcdsaHash(algorithm) is { } hash
            && ecdsa.VerifyData(signed, signature, hash, DSASignatureFormat.Rfc3279DerSequence);
    }

    private static HashAlgorithmName? RsaHash(string algorithm) => algorithm switch
    {
        "1.2.840.113549.1.1.11" => HashAlgorithmName.SHA256,
        "1.2.840.113549.1.1.12" => HashAlgorithmName.SHA384,
        "1.2.840.113549.1.1.13" => HashAlgorithmName.SHA512,
        _ => null,
    };

    private static HashAlgorithmName? EcdsaHash(string algorithm) => algorithm switch
    {
        "1.2.840.10045.4.3.2" => HashAlgorithmName.SHA256,
        "1.2.840.10045.4.3.3" => HashAlgorithmName.SHA384,
        "1.2.840.10045.4.3.4" => HashAlgorithmName.SHA512,
        _ => null,
    };
}
