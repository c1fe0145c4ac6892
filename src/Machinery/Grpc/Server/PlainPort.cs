using System.Buffers;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;

namespace MiniKube.Machinery.Grpc.Server;

/// <summary>
/// One port without TLS for both HTTP/1.1 and HTTP/2 with prior knowledge. The first bytes of a connection tell which it is; an HTTP/2
/// connection then claims a TLS session that negotiated "h2", because that is what Kestrel looks for. The claim has no client certificate,
/// so such a port cannot authenticate anybody.
/// </summary>
public static class PlainPort
{
    private static readonly TimeSpan FirstBytesTimeout = TimeSpan.FromMinutes(2);

    /// <summary>Serves HTTP/1.1 and HTTP/2 on this port.</summary>
    public static ListenOptions UsePlainHttp1AndHttp2(this ListenOptions listen)
    {
        listen.Protocols = HttpProtocols.Http1AndHttp2;
        listen.KestrelServerOptions.AllowAlternateSchemes = true;
        listen.Use(next => connection => ServeAsync(connection, next));
        return listen;
    }

    private static async Task ServeAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        if (await StartsWithHttp2PrefaceAsync(connection).ConfigureAwait(false))
        {
            var claim = new AlpnClaim();
            connection.Features.Set<ITlsConnectionFeature>(claim);
            connection.Features.Set<ITlsApplicationProtocolFeature>(claim);
        }

        await next(connection).ConfigureAwait(false);
    }

    /// <summary>Peeks at the first three bytes: "PRI" begins the HTTP/2 preface and no HTTP/1.1 method.</summary>
    private static async Task<bool> StartsWithHttp2PrefaceAsync(ConnectionContext connection)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(connection.ConnectionClosed);
        timeout.CancelAfter(FirstBytesTimeout);
        var input = connection.Transport.Input;
        try
        {
            var buffer = (await input.ReadAtLeastAsync(3, timeout.Token).ConfigureAwait(false)).Buffer;
            var isHttp2 = new SequenceReader<byte>(buffer).IsNext("PRI"u8);
            input.AdvanceTo(buffer.Start, buffer.GetPosition(Math.Min(3, buffer.Length)));
            return isHttp2;
        }
        catch (Exception e) when (e is OperationCanceledException or ConnectionResetException or ConnectionAbortedException)
        {
            connection.Abort();
            return false;
        }
    }

    private sealed class AlpnClaim : ITlsConnectionFeature, ITlsApplicationProtocolFeature
    {
        public X509Certificate2? ClientCertificate { get; set; }

        public ReadOnlyMemory<byte> ApplicationProtocol { get; } = "h2"u8.ToArray();

        public Task<X509Certificate2?> GetClientCertificateAsync(CancellationToken cancellationToken) =>
            Task.FromResult<X509Certificate2?>(null);
    }
}
