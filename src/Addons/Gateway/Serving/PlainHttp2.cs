using System.Buffers;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;

namespace MiniKube.Addons.Gateway.Serving;

/// <summary>Lets a port without TLS take both HTTP/1.1 and HTTP/2, which gRPC clients begin with. Kestrel chooses between them only by the
/// result of a TLS handshake, so a connection that begins as HTTP/2 does gets the features of one.</summary>
internal sealed class PlainHttp2 : ITlsConnectionFeature, ITlsApplicationProtocolFeature
{
    private static readonly TimeSpan FirstBytesTimeout = TimeSpan.FromSeconds(30);

    public X509Certificate2? ClientCertificate { get; set; }

    public ReadOnlyMemory<byte> ApplicationProtocol { get; } = "h2"u8.ToArray();

    private static ReadOnlySpan<byte> Preface => "PRI *"u8;

    public static ConnectionDelegate Detect(ConnectionDelegate next) => async connection =>
    {
        try
        {
            if (await BeginsWithPrefaceAsync(connection))
            {
                var features = new PlainHttp2();
                connection.Features.Set<ITlsConnectionFeature>(features);
                connection.Features.Set<ITlsApplicationProtocolFeature>(features);
            }
        }
        catch (Exception e) when (e is OperationCanceledException or IOException)
        {
            return;
        }

        await next(connection);
    };

    public Task<X509Certificate2?> GetClientCertificateAsync(CancellationToken cancellationToken) => Task.FromResult(ClientCertificate);

    private static async Task<bool> BeginsWithPrefaceAsync(ConnectionContext connection)
    {
        var closing = connection.Features.Get<IConnectionLifetimeNotificationFeature>()?.ConnectionClosedRequested;
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(closing ?? CancellationToken.None);
        limit.CancelAfter(FirstBytesTimeout);
        var read = await connection.Transport.Input.ReadAtLeastAsync(Preface.Length, limit.Token);
        var isHttp2 = new SequenceReader<byte>(read.Buffer).IsNext(Preface);
        connection.Transport.Input.AdvanceTo(read.Buffer.Start);
        return isHttp2;
    }
}
