using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using MiniKube.Machinery.Api.KubeConfigs;
using MiniKube.Machinery.Portability;

namespace MiniKube.Machinery.Client.Rest;

/// <summary>TLS for clients: the trusted authorities, and a client certificate that is reloaded when its files change.</summary>
internal sealed class TransportSecurity
{
    private const string ServerPurpose = "1.3.6.1.5.5.7.3.1";
    private readonly ClientConfig _config;
    private readonly Lock _gate = new();
    private X509Certificate2? _certificate;
    private DateTime _certificateWritten;

    private TransportSecurity(ClientConfig config) => _config = config;

    /// <exception cref="KubeConfigException">A certificate or key cannot be read.</exception>
    public static SslClientAuthenticationOptions Options(ClientConfig config)
    {
        var security = new TransportSecurity(config);
        var options = new SslClientAuthenticationOptions
        {
            AllowTlsResume = false,
            RemoteCertificateValidationCallback = config.InsecureSkipTlsVerify ? (_, _, _, _) => true : Verification(config),
            // The platform would otherwise request any URL that the server's certificate names as its issuer.
            CertificateChainPolicy = new() { DisableCertificateDownloads = true, RevocationMode = X509RevocationMode.NoCheck },
        };
        if (config.ClientCertificate is null) return options;
        _ = security.Certificate();
        if (security.WithIntermediates() is { } chain)
        {
            options.ClientCertificateContext = chain;
            return options;
        }

        options.LocalCertificateSelectionCallback = (_, _, _, _, _) =>
        {
            var certificate = security.Certificate();
            SystemAuthorities.RequireIfIncomplete([certificate]);
            return certificate;
        };
        return options;
    }

    /// <summary>A copy of <see cref="Options"/> for a handshake that the caller makes itself.</summary>
    public static SslClientAuthenticationOptions Named(SslClientAuthenticationOptions usual, string name, bool offersHttp2) => new()
    {
        TargetHost = name,
        ApplicationProtocols = offersHttp2
            ? [SslApplicationProtocol.Http2, SslApplicationProtocol.Http11]
            : [SslApplicationProtocol.Http11],
        AllowTlsResume = usual.AllowTlsResume,
        CertificateChainPolicy = usual.CertificateChainPolicy,
        ClientCertificateContext = usual.ClientCertificateContext,
        LocalCertificateSelectionCallback = usual.LocalCertificateSelectionCallback,
        RemoteCertificateValidationCallback = usual.RemoteCertificateValidationCallback,
    };

    private static RemoteCertificateValidationCallback Verification(ClientConfig config)
    {
        var name = string.IsNullOrEmpty(config.TlsServerName) ? config.Server.IdnHost : config.TlsServerName;
        var authorities = config.CertificateAuthority is { } source ? Authorities(source) : null;
        if (authorities is null) SystemAuthorities.Require();
        return (_, peer, chain, errors) => peer is X509Certificate2 certificate && HasName(certificate, name)
            && (authorities is null
                ? !errors.HasFlag(SslPolicyErrors.RemoteCertificateChainErrors)
                : SystemAuthorities.Verify(() => IsIssuedBy(certificate, authorities, chain)));
    }

    /// <summary>As in Go, the name must be among the certificate's alternative names: the common name does not count.</summary>
    private static bool HasName(X509Certificate2 certificate, string name)
    {
        try
        {
            return certificate.MatchesHostname(name, allowCommonName: false);
        }
        catch (Exception e) when (e is ArgumentException or CryptographicException)
        {
            return false;
        }
    }

    private static X509Certificate2Collection Authorities(PemSource source)
    {
        var authorities = new X509Certificate2Collection();
        try
        {
            authorities.ImportFromPem(source.Read());
            SystemAuthorities.NoteRoots(authorities);
            return authorities;
        }
        catch (CryptographicException e)
        {
            throw new KubeConfigException($"unable to load root certificates: {e.Message}", e);
        }
    }

    private static bool IsIssuedBy(X509Certificate2 certificate, X509Certificate2Collection authorities, X509Chain? sent)
    {
        using var chain = new X509Chain();
        chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        chain.ChainPolicy.CustomTrustStore.AddRange(authorities);
        chain.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck;
        chain.ChainPolicy.DisableCertificateDownloads = true;
        chain.ChainPolicy.ApplicationPolicy.Add(new Oid(ServerPurpose));
        foreach (var link in sent?.ChainElements ?? Enumerable.Empty<X509ChainElement>())
            chain.ChainPolicy.ExtraStore.Add(link.Certificate);
        // As in Go, every certificate of the bundle is trusted, also an intermediate authority or the server's own certificate.
        return chain.Build(certificate) || (chain.ChainStatus.All(s => s.Status == X509ChainStatusFlags.PartialChain)
            && chain.ChainElements.Any(link => authorities.Any(a => a.RawDataMemory.Span.SequenceEqual(link.Certificate.RawData))));
    }

    /// <summary>Null unless intermediate authorities follow the client's certificate. The server may not know them.</summary>
    private SslStreamCertificateContext? WithIntermediates()
    {
        var all = Authorities(_config.ClientCertificate!);
        if (all.Count < 2) return null;
        SystemAuthorities.RequireIfIncomplete([.. all]);
        return SslStreamCertificateContext.Create(Certificate(), [.. all.Skip(1)], offline: true);
    }

    // Called for each handshake, so that the next connection uses a renewed certificate.
    private X509Certificate2 Certificate()
    {
        lock (_gate)
        {
            var written = _config.ClientCertificate!.Path is { } path ? RenewedConnections.LastWriteTime(path) : default;
            if (_certificate is not null && written == _certificateWritten) return _certificate;
            try
            {
                var key = _config.ClientKey ?? throw new KubeConfigException("a client certificate requires a client key");
                _certificate = HandshakeKeys.For(X509Certificate2.CreateFromPem(_config.ClientCertificate.Read(), key.Read()));
                _certificateWritten = written;
            }
            catch (Exception e) when (_certificate is null && e is CryptographicException or ArgumentException)
            {
                throw new KubeConfigException($"unable to use the client certificate: {e.Message}", e);
            }
            catch (Exception e) when (_certificate is not null && e is CryptographicException or KubeConfigException)
            {
                return _certificate!;
            }

            return _certificate;
        }
    }
}
