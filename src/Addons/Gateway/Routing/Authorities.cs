using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.Addons.Gateway.Routing;

/// <summary>Certificate authorities. Two instances with the same text are equal, so connections outlast a new plan.</summary>
internal sealed record Authorities(string Pem)
{
    private readonly Lazy<X509Certificate2Collection> _certificates = new(() => Parse(Pem));

    public bool IsEmpty => _certificates.Value.Count == 0;

    /// <param name="chain">Has the further certificates that the peer has sent.</param>
    public bool HaveIssued(X509Certificate? peer, X509Chain? chain, CertificateUsage usage) =>
        peer is X509Certificate2 certificate && TlsTrust.IsIssuedBy(certificate, _certificates.Value, usage, chain?.ChainPolicy.ExtraStore);

    /// <summary>For a handshake whose certificate is verified afterwards, or not at all. It makes .NET download nothing.</summary>
    public static X509ChainPolicy Offline() => new()
    {
        TrustMode = X509ChainTrustMode.CustomRootTrust,
        RevocationMode = X509RevocationMode.NoCheck,
        DisableCertificateDownloads = true,
    };

    public bool Equals(Authorities? other) => Pem == other?.Pem;

    public override int GetHashCode() => Pem.Length;

    private static X509Certificate2Collection Parse(string pem)
    {
        X509Certificate2Collection certificates = [];
        try
        {
            certificates.ImportFromPem(pem);
            return certificates;
        }
        catch (CryptographicException)
        {
            return [];
        }
    }
}
