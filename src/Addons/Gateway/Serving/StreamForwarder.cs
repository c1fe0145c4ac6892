using System.Buffers;
using System.IO.Pipelines;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.Extensions.Logging;
using MiniKube.Addons.Gateway.Routing;
using MiniKube.Machinery.Hosting.Streams;
using Yarp.ReverseProxy.Utilities.Tls;

namespace MiniKube.Addons.Gateway.Serving;

/// <summary>Passes the connections of TCP and TLS listeners on to a backend.</summary>
internal sealed class StreamForwarder(EndpointTable endpoints, ILogger log)
{
    private const int MaxAttempts = 3;
    private const int MaxHelloBytes = 32 * 1024;
    private const int TlsHeaderBytes = 5;
    private const int KeepAliveSeconds = 60;
    private static readonly TimeSpan HandshakeTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Serves the connection if a listener for streams takes it.</summary>
    /// <returns>False if it is left to the web server.</returns>
    public async Task<bool> TryServeAsync(ConnectionContext connection, PortRoutes port)
    {
        try
        {
            var name = port.IsTls ? await PeekServerNameAsync(connection.Transport.Input) : "";
            var listener = port.ListenerFor(name);
            var route = listener is { Mode: not ListenerMode.Http } ? listener.RouteFor(name) : null;
            if (port.ServesHttp && (route is null || port.IsForIngress(name))) return false;

            if (route?.Choose(Random.Shared).Backend is { } backend)
                await ServeAsync(connection, backend, listener!.Mode == ListenerMode.Terminate ? port.CertificateFor(name) : null);
            else connection.Abort();
        }
        catch (Exception e) when (e is IOException or SocketException or OperationCanceledException or AuthenticationException)
        {
            connection.Abort();
        }

        return true;
    }

    /// <summary>Leaves the bytes unread. Empty if the client names no server, or does not speak TLS.</summary>
    private static async Task<string> PeekServerNameAsync(PipeReader input)
    {
        using var limit = new CancellationTokenSource(HandshakeTimeout);
        for (var wanted = TlsHeaderBytes; ;)
        {
            var read = await input.ReadAtLeastAsync(wanted, limit.Token);
            var start = read.Buffer.Slice(0, Math.Min(read.Buffer.Length, MaxHelloBytes)).ToArray();
            input.AdvanceTo(read.Buffer.Start);
            var hello = default(TlsFrameHelper.TlsFrameInfo);
            var isWhole = TlsFrameHelper.TryGetFrameInfo(start, ref hello);
            var size = TlsHeaderBytes + hello.Header.Length;
            if (isWhole || read.IsCompleted || size <= start.Length || size > MaxHelloBytes) return Handshake.Normalize(hello.TargetName);

            wanted = size;
        }
    }

    private static void KeepAlive(Socket socket)
    {
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, KeepAliveSeconds);
    }

    /// <summary>An idle connection holds no buffer.</summary>
    private static async Task CopyAsync(Stream from, Stream to)
    {
        var reader = PipeReader.Create(from, new StreamPipeReaderOptions(bufferSize: 16 * 1024, leaveOpen: true, useZeroByteReads: true));
        try
        {
            for (var isOpen = true; isOpen;)
            {
                var read = await reader.ReadAsync();
                foreach (var part in read.Buffer) await to.WriteAsync(part);
                reader.AdvanceTo(read.Buffer.End);
                isOpen = !read.IsCompleted;
            }
        }
        finally
        {
            await reader.CompleteAsync();
        }
    }

    /// <summary>A client that has closed its sending side still gets the rest of the answer.</summary>
    private static async Task UploadAsync(Stream client, Stream server, Socket socket)
    {
        try
        {
            await CopyAsync(client, server);
            if (server is SslStream tls) await tls.ShutdownAsync();
            socket.Shutdown(SocketShutdown.Send);
        }
        catch (Exception e) when (e is IOException or SocketException or OperationCanceledException or InvalidOperationException)
        {
            socket.Dispose();
        }
    }

    /// <param name="certificate">Null unless TLS ends here.</param>
    private async Task ServeAsync(ConnectionContext connection, Backend backend, SslStreamCertificateContext? certificate)
    {
        Stream plain = new TransportStream(connection.Transport);
        await using var client = certificate is null ? plain : new SslStream(plain);
        using var limit = new CancellationTokenSource(HandshakeTimeout + (MaxAttempts * ConnectTimeout));
        var options = new SslServerAuthenticationOptions { ServerCertificateContext = certificate };
        if (client is SslStream ended) await ended.AuthenticateAsServerAsync(options, limit.Token);

        using var socket = await ConnectAsync(backend);
        KeepAlive(socket);
        KeepAlive(connection.Features.Get<IConnectionSocketFeature>()!.Socket);

        // Bytes that pass through are the client's own business, so a BackendTLSPolicy applies only if TLS has ended here.
        await using Stream direct = new NetworkStream(socket);
        await using var server = certificate is not null && backend.Verification is { } tls
            ? await tls.ConnectAsync(direct, null, limit.Token)
            : direct;
        var uploading = UploadAsync(client, server, socket);
        try
        {
            await CopyAsync(server, client);
            if (client is SslStream closing) await closing.ShutdownAsync();
        }
        catch (ObjectDisposedException)
        {
            // The client has reset the connection.
        }
        finally
        {
            // This sends what is left, and then closes the connection, which ends the upload.
            await connection.Transport.Output.CompleteAsync();
            await uploading;
        }
    }

    /// <exception cref="IOException">No endpoint takes the connection.</exception>
    private async Task<Socket> ConnectAsync(Backend backend)
    {
        foreach (var endpoint in endpoints.Of(backend).Shuffle().Take(MaxAttempts))
        {
            var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
            try
            {
                using var limit = new CancellationTokenSource(ConnectTimeout);
                await socket.ConnectAsync(EndpointTable.Parse(endpoint), limit.Token);
                return socket;
            }
            catch (Exception e) when (e is SocketException or OperationCanceledException)
            {
                socket.Dispose();
                log.Unreachable(endpoint, backend.Service, e.Message);
            }
        }

        throw new IOException($"Service {backend.Service} has no endpoint that takes connections");
    }

    private sealed class TransportStream(IDuplexPipe transport) : StreamFilter(transport.Output.AsStream(leaveOpen: true))
    {
        private readonly Stream _input = transport.Input.AsStream(leaveOpen: true);

        public override bool CanRead => true;

        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
            _input.ReadAsync(buffer, cancellationToken);

        protected override void Dispose(bool disposing)
        {
            _input.Dispose();
            base.Dispose(disposing);
        }
    }
}
