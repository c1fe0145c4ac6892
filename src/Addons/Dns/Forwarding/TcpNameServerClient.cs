using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using MiniKube.Addons.Dns.Wire;

namespace MiniKube.Addons.Dns.Forwarding;

/// <summary>Asks over TCP or TLS. A connection carries one query at a time, and is used again for a while.</summary>
internal sealed class TcpNameServerClient : INameServerClient
{
    private const int MaxIdleConnections = 8;
    private const int MaxIdleMilliseconds = 10_000;

    private readonly ConcurrentDictionary<IPEndPoint, ConcurrentQueue<(Stream Stream, long Since)>> _idle = new();

    public bool UsesTls { get; init; }

    /// <summary>The name that the certificate of a server must have; null for the server's address.</summary>
    public string? ServerName { get; init; }

    public async Task<byte[]> AskAsync(IPEndPoint server, Query query, CancellationToken cancellationToken)
    {
        var idle = _idle.GetOrAdd(server, _ => new());
        while (idle.TryDequeue(out var known))
        {
            try
            {
                if (Environment.TickCount64 - known.Since < MaxIdleMilliseconds) return await ExchangeAsync(known.Stream);
                await known.Stream.DisposeAsync();
            }
            catch (IOException)
            {
                // The server has closed the connection meanwhile.
            }
        }

        return await ExchangeAsync(await ConnectAsync(server, cancellationToken));

        async Task<byte[]> ExchangeAsync(Stream stream)
        {
            var isKept = false;
            try
            {
                var response = await AskAsync(stream, query, cancellationToken);
                isKept = idle.Count < MaxIdleConnections;
                if (isKept) idle.Enqueue((stream, Environment.TickCount64));
                return response;
            }
            finally
            {
                if (!isKept) await stream.DisposeAsync();
            }
        }
    }

    private static async Task<byte[]> AskAsync(Stream stream, Query query, CancellationToken cancellationToken)
    {
        var message = NameServerClient.Message(query);
        var size = new byte[2];
        BinaryPrimitives.WriteUInt16BigEndian(size, (ushort)message.Length);
        await stream.WriteAsync((byte[])[.. size, .. message], cancellationToken);
        await stream.ReadExactlyAsync(size, cancellationToken);
        var response = new byte[BinaryPrimitives.ReadUInt16BigEndian(size)];
        await stream.ReadExactlyAsync(response, cancellationToken);
        return NameServerClient.IsAnswer(response, message, query) ? response : throw new IOException("the response is to another query");
    }

    private async Task<Stream> ConnectAsync(IPEndPoint server, CancellationToken cancellationToken)
    {
        var socket = new Socket(server.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(server, cancellationToken);
            var stream = new NetworkStream(socket, ownsSocket: true);
            if (!UsesTls) return stream;

            var tls = new SslStream(stream);
            var options = new SslClientAuthenticationOptions
            {
                TargetHost = ServerName ?? server.Address.ToString(),
                CertificateChainPolicy = new() { RevocationMode = X509RevocationMode.NoCheck, DisableCertificateDownloads = true },
            };
            await tls.AuthenticateAsClientAsync(options, cancellationToken);
            return tls;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
