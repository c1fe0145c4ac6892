using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Machinery.Limits;
using MiniKube.Machinery.Portability;

namespace MiniKube.Machinery.Hosting.Tls;

/// <summary>What a server does about client certificates.</summary>
public enum ClientCertificates
{
    /// <summary>Does not ask.</summary>
    None,

    /// <summary>Asks, and accepts any readable certificate or none. The client is authenticated after the handshake.</summary>
    Requested,

    /// <summary>Refuses the handshake unless the certificate is of a trusted authority.</summary>
    Required,
}

/// <summary>The server's side of a handshake.</summary>
public static class ServerTls
{
    /// <summary>The most intermediates of one client that are used. Each costs a verification.</summary>
    private const int MostIntermediates = 4;

    /// <summary>For a port that untrusted clients can reach. It limits their handshakes, too.</summary>
    /// <inheritdoc cref="Configure"/>
    public static void UseTls(this ListenOptions listen, Func<X509Certificate2> certificate, Func<X509Certificate2Collection>? trust,
        ClientCertificates clients) => listen.UseTls(certificate, trust, clients, TlsSettings.Default);

    /// <summary>For a port that untrusted clients can reach, with the versions and cipher suites that the flags ask for.</summary>
    /// <inheritdoc cref="Configure"/>
    public static void UseTls(this ListenOptions listen, Func<X509Certificate2> certificate, Func<X509Certificate2Collection>? trust,
        ClientCertificates clients, TlsSettings settings)
    {
        var (turn, recordTurn) = (new KeyedConcurrency(TlsInput.LargeHandshakes), new SemaphoreSlim(1));
        listen.Use(next => connection => TlsInput.ServeAsync(connection, next, turn, recordTurn));
        listen.UseHttps(https =>
        {
            Configure(https, certificate, trust, clients);
            settings.Apply(https);
        });
        listen.Use(next => connection =>
        {
            connection.Features.Get<TlsInput>()!.End();
            return next(connection);
        });
    }

    /// <param name="certificate">Asked at every handshake, so a renewed certificate needs no restart.</param>
    /// <param name="trust">The clients' authorities, named in the handshake; needed for <see cref="ClientCertificates.Required"/>.</param>
    public static void Configure(HttpsConnectionAdapterOptions https, Func<X509Certificate2> certificate,
        Func<X509Certificate2Collection>? trust, ClientCertificates clients)
    {
        OpenSslHandshakes.Configure();

        // .NET cannot serve TLS 1.3 on macOS or on Windows 10.
        https.SslProtocols = Platform.UsesLinuxCalls ? SslProtocols.Tls12 | SslProtocols.Tls13 : SslProtocols.Tls12;
        https.ServerCertificateSelector = (_, _) => certificate();
        https.CheckCertificateRevocation = false;
        var served = new ServedCertificate(certificate, clients == ClientCertificates.None ? null : trust);
        https.OnAuthenticate = (_, handshake) => Prepare(handshake, served);
        https.ClientCertificateMode = clients switch
        {
            ClientCertificates.Required => ClientCertificateMode.RequireCertificate,
            ClientCertificates.Requested => ClientCertificateMode.AllowCertificate,
            _ => ClientCertificateMode.NoCertificate,
        };
        if (clients == ClientCertificates.Required) ArgumentNullException.ThrowIfNull(trust);
        https.ClientCertificateValidation = (peer, chain, _) =>
        {
            // Copies, because the platform disposes the chain after the handshake.
            if (chain is not null)
                Intermediates.Keep(peer, [.. chain.ChainElements.Skip(1).Take(MostIntermediates).Select(Copy)]);
            return clients == ClientCertificates.Required
                ? TlsTrust.IsIssuedBy(peer, trust!(), CertificateUsage.Client)
                : CertificateSubject.Of(peer) is not null;
        };
    }

    private static X509Certificate2 Copy(X509ChainElement link) => new(link.Certificate);

    private static void Prepare(SslServerAuthenticationOptions handshake, ServedCertificate served)
    {
        handshake.ServerCertificateSelectionCallback = null;
        handshake.ServerCertificateContext = served.Current;

        // Every connection proves anew who it is: trust may have changed since the last.
        handshake.AllowTlsResume = false;

        // Whom to trust is decided in the validation callback, so the machine's own authorities need not be searched before.
        handshake.CertificateChainPolicy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
        };
    }

    /// <summary>A certificate nobody signed, for a port that was given none.</summary>
    public static X509Certificate2 SelfSigned(string host, TimeProvider? time = null)
    {
        using var authority = CertificateAuthority.Create($"{host}-ca", TimeSpan.FromDays(366), time);
        return authority.Issue(new CertificateSpec
        {
            CommonName = host,
            DnsNames = [host, "localhost"],
            IpAddresses = [System.Net.IPAddress.Loopback],
            Usage = CertificateUsage.Server,
        }).ToX509();
    }
}
