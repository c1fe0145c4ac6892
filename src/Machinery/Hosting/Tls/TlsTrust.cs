using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using MiniKube.Machinery.Portability;

namespace MiniKube.Machinery.Hosting.Tls;

/// <summary>Decides whether a certificate was issued by one of the given authorities, and no other the machine may know.</summary>
public static class TlsTrust
{
    internal static readonly Oid ServerPurpose = new("1.3.6.1.5.5.7.3.1");
    internal static readonly Oid ClientPurpose = new("1.3.6.1.5.5.7.3.2");

    /// <summary>RSA and ECDSA with SHA-256, SHA-384 or SHA-512; RSA-PSS; Ed25519.</summary>
    private static readonly string[] Signatures =
    [
        "1.2.840.113549.1.1.11", "1.2.840.113549.1.1.12", "1.2.840.113549.1.1.13",
        "1.2.840.10045.4.3.2", "1.2.840.10045.4.3.3", "1.2.840.10045.4.3.4", "1.2.840.113549.1.1.10", "1.3.101.112",
    ];

    /// <param name="sent">Further certificates the peer sent, as links between it and an authority. Null stands for those that a
    /// client sent with this certificate object.</param>
    /// <param name="now">The time at which it must be valid; null is the machine's clock.</param>
    public static bool IsIssuedBy(X509Certificate2 certificate, X509Certificate2Collection authorities, CertificateUsage usage,
        X509Certificate2Collection? sent = null, DateTimeOffset? now = null) => SystemAuthorities.Verify(() =>
        HasChain(certificate, authorities, usage, sent ?? VerifiedIntermediates(certificate, authorities, usage, now), now)
        || TrustAnchors.Include(authorities, certificate, usage, now ?? TimeProvider.System.GetUtcNow())
        || TrustAnchors.HaveSigned(authorities, certificate, usage, now ?? TimeProvider.System.GetUtcNow()));

    /// <summary>Verifies from the top down, so that a chain of forged authorities with slow keys is not followed in every
    /// request.</summary>
    private static X509Certificate2Collection VerifiedIntermediates(X509Certificate2 certificate, X509Certificate2Collection authorities,
        CertificateUsage usage, DateTimeOffset? now)
    {
        var verified = new X509Certificate2Collection();
        foreach (var link in Enumerable.Reverse(Intermediates.Of(certificate)))
        {
            if (HasChain(link, authorities, usage, verified, now) && IsAuthority(link)) verified.Add(link);
        }

        return verified;
    }

    private static bool HasChain(X509Certificate2 certificate, X509Certificate2Collection authorities, CertificateUsage usage,
        X509Certificate2Collection sent, DateTimeOffset? now)
    {
        using var chain = new X509Chain();
        chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        chain.ChainPolicy.CustomTrustStore.AddRange(authorities);
        chain.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck;
        chain.ChainPolicy.DisableCertificateDownloads = true;
        chain.ChainPolicy.ExtraStore.AddRange(sent);
        if (now is { } moment) chain.ChainPolicy.VerificationTime = moment.UtcDateTime;
        if (usage.HasFlag(CertificateUsage.Server)) chain.ChainPolicy.ApplicationPolicy.Add(ServerPurpose);
        if (usage.HasFlag(CertificateUsage.Client)) chain.ChainPolicy.ApplicationPolicy.Add(ClientPurpose);
        return chain.Build(certificate)
            && chain.ChainElements.Zip(chain.ChainElements.Skip(1)).All(link => IsSound(link.First.Certificate, link.Second.Certificate));
    }

    /// <summary>Refuses what Go refuses and OpenSSL accepts: MD5 and SHA-1, RSA keys that can be factored, and an issuer that does not say
    /// that it is an authority.</summary>
    internal static bool IsSound(X509Certificate2 certificate, X509Certificate2 issuer)
    {
        using var rsa = issuer.GetRSAPublicKey();
        return Signatures.Contains(certificate.SignatureAlgorithm.Value) && rsa is null or { KeySize: >= 1024 }
            && (issuer.Version < 3 || IsAuthority(issuer));
    }

    internal static bool IsAuthority(X509Certificate2 certificate) =>
        certificate.Extensions.OfType<X509BasicConstraintsExtension>().Any(e => e.CertificateAuthority);
}
