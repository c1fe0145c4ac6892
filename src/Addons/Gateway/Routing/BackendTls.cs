using System.Formats.Asn1;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.Addons.Gateway.Routing;

/// <summary>What a BackendTLSPolicy requires of a backend. Equal values share their connections.</summary>
/// <param name="Hostname">The server name in the handshake. The certificate must be valid for it, unless there are other names.</param>
/// <param name="Authorities">Null for the public authorities.</param>
/// <param name="Names">Host names and URIs, separated by spaces. The certificate must have one of them.</param>
/// <param name="ClientCertificate">That of the Gateway; null if it has none.</param>
internal sealed record BackendTls(string Hostname, Authorities? Authorities, string Names, SslStreamCertificateContext? ClientCertificate)
{
    private static readonly Asn1Tag UriTag = new(TagClass.ContextSpecific, 6);

    /// <summary>The result owns the connection. If the handshake fails, the connection is closed.</summary>
    /// <param name="protocol">To offer with ALPN; null for none.</param>
    public async Task<SslStream> ConnectAsync(Stream connection, SslApplicationProtocol? protocol, CancellationToken cancellationToken)
    {
        var chain = Authorities.Offline();
        if (Authorities is null) chain.TrustMode = X509ChainTrustMode.System;
        var options = new SslClientAuthenticationOptions
        {
            TargetHost = Hostname,
            ApplicationProtocols = protocol is null ? null : [protocol.Value],
            ClientCertificateContext = ClientCertificate,
            CertificateChainPolicy = chain,
            RemoteCertificateValidationCallback = (_, certificate, sent, errors) => Accepts(certificate, sent, errors),
            AllowTlsResume = false, // a session could be that of another policy
        };
        var stream = new SslStream(connection);
        try
        {
            await stream.AuthenticateAsClientAsync(options, cancellationToken);
            return stream;
        }
        catch
        {
            await stream.DisposeAsync();
            throw;
        }
    }

    private static bool HasName(X509Certificate2 certificate, string name)
    {
        if (name.Contains(':', StringComparison.Ordinal)) return UrisOf(certificate).Contains(name);

        var alternatives = certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>();
        return name.StartsWith('*')
            ? alternatives.SelectMany(names => names.EnumerateDnsNames()).Any(own => HostPattern.Intersection(name, own) == own)
            : certificate.MatchesHostname(name, allowCommonName: false);
    }

    private static IEnumerable<string> UrisOf(X509Certificate2 certificate)
    {
        foreach (var extension in certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>())
        {
            var names = new AsnReader(extension.RawData, AsnEncodingRules.DER).ReadSequence();
            while (names.HasData)
            {
                if (names.PeekTag() == UriTag) yield return names.ReadCharacterString(UniversalTagNumber.IA5String, UriTag);
                else names.ReadEncodedValue();
            }
        }
    }

    private bool Accepts(X509Certificate? peer, X509Chain? chain, SslPolicyErrors errors)
    {
        var isIssued = Authorities?.HaveIssued(peer, chain, CertificateUsage.Server)
            ?? errors is SslPolicyErrors.None or SslPolicyErrors.RemoteCertificateNameMismatch;
        var names = Names.Length > 0 ? Names.Split(' ') : [Hostname];
        return isIssued && peer is X509Certificate2 certificate && names.Any(name => HasName(certificate, name));
    }
}
