using System.Net.Security;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using MiniKube.Machinery.Hosting.Streams;

namespace MiniKube.Machinery.Hosting.Tls;

/// <summary>The client's side of a handshake, for <see cref="SocketsHttpHandler.SslOptions"/>.</summary>
public static class ClientTls
{
    /// <param name="trust">The server's authorities, instead of those of the machine. Null trusts those of the machine.</param>
    /// <param name="certificate">Asked at every handshake; null presents none.</param>
    public static SslClientAuthenticationOptions Options(Func<X509Certificate2Collection>? trust, Func<X509Certificate2>? certificate) =>
        Create((tls, peer, chain, errors) => trust is null
            ? errors == SslPolicyErrors.None && peer is X509Certificate2 server && HasName(server, ((SslStream)tls).TargetHostName)
            : !errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch)
                && IsTrusted(((SslStream)tls).TargetHostName, peer, chain, trust()), certificate);

    /// <summary>Accepts any server.</summary>
    public static SslClientAuthenticationOptions Unverified(Func<X509Certificate2>? certificate = null) =>
        Create(static (_, _, _, _) => true, certificate);

    /// <summary>For servers that users or nodes control, whose chains of certificates could take seconds to verify. Call it when the
    /// handler has its TLS options and callbacks.</summary>
    public static SocketsHttpHandler WithLimitedHandshakes(this SocketsHttpHandler handler)
    {
        var (connect, filter) = (handler.ConnectCallback ?? HttpConnections.ConnectAsync, handler.PlaintextStreamFilter);
        handler.SslOptions.AllowRenegotiation = false; // a second handshake would not be limited
        handler.ConnectCallback = async (context, cancellationToken) =>
            new HandshakeStream(await connect(context, cancellationToken).ConfigureAwait(false));
        handler.PlaintextStreamFilter = (context, cancellationToken) =>
        {
            // In the tunnel of a proxy, the transport is another stream, and the handshake is not limited.
            ((context.PlaintextStream is SslStream tls ? InnerStream(tls) : context.PlaintextStream) as HandshakeStream)?.End();
            return filter?.Invoke(context, cancellationToken) ?? ValueTask.FromResult(context.PlaintextStream);
        };
        return handler;
    }

    /// <summary>For handlers that use one HTTP/1.1 connection per request. If the server closes it without a response, .NET would send
    /// a request without a body three more times, whatever its method.</summary>
    public static SocketsHttpHandler WithoutRetries(this SocketsHttpHandler handler)
    {
        var connect = handler.ConnectCallback ?? HttpConnections.ConnectAsync;
        handler.ConnectCallback = (context, cancellationToken) =>
            context.InitialRequestMessage.Options.TryAdd(nameof(WithoutRetries), true)
                ? connect(context, cancellationToken)
                : throw new HttpIOException(HttpRequestError.ResponseEnded, "EOF");
        return handler;
    }

    /// <summary>The property is protected, and the handler offers no other way from a connection to its transport.</summary>
    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "get_InnerStream")]
    private static extern Stream InnerStream(AuthenticatedStream stream);

    private static SslClientAuthenticationOptions Create(RemoteCertificateValidationCallback verify,
        Func<X509Certificate2>? certificate) => new()
        {
            RemoteCertificateValidationCallback = verify,
            LocalCertificateSelectionCallback = certificate is null ? null : (_, _, _, _, _) => certificate(),
            AllowTlsResume = false,

            // Otherwise the platform requests any URL that a certificate names as its issuer, even before the validation callback.
            CertificateChainPolicy = new() { DisableCertificateDownloads = true, RevocationMode = X509RevocationMode.NoCheck },
        };

    internal static bool IsTrusted(string host, X509Certificate? peer, X509Chain? chain, X509Certificate2Collection trust)
    {
        if (peer is not X509Certificate2 certificate || !HasName(certificate, host)) return false;
        var sent = chain is null ? null : new X509Certificate2Collection(chain.ChainElements.Select(e => e.Certificate).ToArray());
        return TlsTrust.IsIssuedBy(certificate, trust, CertificateUsage.Server, sent);
    }

    /// <summary>The platform's own check also accepts the common name, which authorities and name constraints often do not restrict.
    /// </summary>
    private static bool HasName(X509Certificate2 certificate, string host)
    {
        try
        {
            return certificate.MatchesHostname(host.Trim('[', ']'), allowWildcards: true, allowCommonName: false);
        }
        catch (Exception e) when (e is ArgumentException or CryptographicException)
        {
            return false;
        }
    }
}
