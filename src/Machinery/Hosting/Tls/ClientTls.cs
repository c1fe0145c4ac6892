using System.Net.Security;
using System.Security.Cryptography.X509Certificates;

namespace MiniKube.Machinery.Hosting.Tls;

/// <summary>The client's side of a handshake, for <see cref="SocketsHttpHandler.SslOptions"/>.</summary>
public static class ClientTls
{
    /// <param name="trust">The server's authorities, instead of those of the machine. Null trusts those of the machine.</param>
    /// <param name="certificate">Asked at every handshake; null presents none.</param>
    public static SslClientAuthenticationOptions Options(Func<X509Certificate2Collection>? trust, Func<X509Certificate2>? certificate) =>
        Create(trust is null ? null : (_, peer, chain, errors) => IsTrusted(peer, chain, errors, trust()), certificate);

    /// <summary>Accepts any server.</summary>
    public static SslClientAuthenticationOptions Unverified(Func<X509Certificate2>? certificate = null) =>
        Create(static (_, _, _, _) => true, certificate);

    private static SslClientAuthenticationOptions Create(RemoteCertificateValidationCallback? verify,
        Func<X509Certificate2>? certificate) => new()
        {
            RemoteCertificateValidationCallback = verify,
            LocalCertificateSelectionCallback = certificate is null ? null : (_, _, _, _, _) => certificate(),
            AllowTlsResume = false,

            // Otherwise the platform requests any URL that a certificate names as its issuer, even before the validation callback.
            CertificateChainPolicy = new() { DisableCertificateDownloads = true, RevocationMode = X509RevocationMode.NoCheck },
        };

    private static bool IsTrusted(X509Certificate? peer, X509Chain? chain, SslPolicyErrors errors, X509Certificate2Collection trust)
    {
        if (peer is not X509Certificate2 certificate || errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch)) return false;
        var sent = chain is null ? null : new X509Certificate2Collection(chain.ChainElements.Select(e => e.Certificate).ToArray());
        return TlsTrust.IsIssuedBy(certificate, trust, CertificateUsage.Server, sent);
    }
}
