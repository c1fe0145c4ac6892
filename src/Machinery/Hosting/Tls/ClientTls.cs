using System.Net.Security;
using System.Runtime.CompilerServices;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using MiniKube.Machinery.Hosting.Streams;
using MiniKube.Machinery.Portability;

namespace MiniKube.Machinery.Hosting.Tls;

/// <summary>The client's side of a handshake, for <see cref="SocketsHttpHandler.SslOptions"/>.</summary>
public static class ClientTls
{
    /// <summary>A certificate that is refused ends the handshake with an <see cref="AuthenticationException"/> that says why.</summary>
    /// <param name="trust">The server's authorities, instead of those of the machine. Null trusts those of the machine.</param>
    /// <param name="certificate">Asked at every handshake; null presents none.</param>
    public static SslClientAuthenticationOptions Options(Func<X509Certificate2Collection>? trust, Func<X509Certificate2>? certificate)
    {
        if (trust is null) SystemAuthorities.Require();
        return Create((tls, peer, chain, errors) =>
            ServerVerification.Problem(((SslStream)tls).TargetHostName, peer, chain, errors, trust?.Invoke()) is { } problem
                ? throw new AuthenticationException($"tls: failed to verify certificate: {problem}")
                : true, certificate);
    }

    /// <summary>Accepts any server.</summary>
    public static SslClientAuthenticationOptions Unverified(Func<X509Certificate2>? certificate = null) =>
        Create(static (_, _, _, _) => true, certificate);

    /// <summary>For servers that users or nodes control, whose chains of certificates could take seconds to verify. Call it when the
    /// handler has its TLS options and callbacks.</summary>
    /// <param name="keyOf">Handshakes with the same key take turns. By default, it is the host.</param>
    public static SocketsHttpHandler WithLimitedHandshakes(this SocketsHttpHandler handler,
        Func<SocketsHttpConnectionContext, string>? keyOf = null)
    {
        var (connect, filter) = (handler.ConnectCallback ?? HttpConnections.ConnectAsync, handler.PlaintextStreamFilter);
        handler.SslOptions.AllowRenegotiation = false; // a second handshake would not be limited
        OpenSslHandshakes.Configure(); // for the whole process
        handler.ConnectCallback = async (context, cancellationToken) => new HandshakeStream(
            await connect(context, cancellationToken).ConfigureAwait(false), keyOf?.Invoke(context) ?? context.DnsEndPoint.Host);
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

    private static X509Certificate2 Presented(X509Certificate2 certificate)
    {
        // .NET accepts null from the callback, and then presents nothing.
        if (certificate is not null) SystemAuthorities.RequireIfIncomplete([certificate]);
        return HandshakeKeys.For(certificate!);
    }

    private static SslClientAuthenticationOptions Create(RemoteCertificateValidationCallback verify,
        Func<X509Certificate2>? certificate) => new()
        {
            RemoteCertificateValidationCallback = verify,
            LocalCertificateSelectionCallback = certificate is null ? null : (_, _, _, _, _) => Presented(certificate()),
            AllowTlsResume = false,

            // Otherwise the platform requests any URL that a certificate names as its issuer, even before the validation callback.
            CertificateChainPolicy = new() { DisableCertificateDownloads = true, RevocationMode = X509RevocationMode.NoCheck },
        };
}
