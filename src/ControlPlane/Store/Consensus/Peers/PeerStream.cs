using System.Buffers.Binary;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Google.Protobuf;
using MiniKube.Machinery.Hosting.Tls;
using MiniKube.Machinery.Portability;
using MiniKube.Raft.V1;

namespace MiniKube.ControlPlane.Store.Consensus.Peers;

/// <summary>
/// An outgoing connection to a peer, which carries batches in one direction: each a length followed by a message. Writing blocks. The
/// connection uses the same port as the peer's gRPC calls and is distinguished by its first bytes.
/// </summary>
internal sealed partial class PeerStream : IDisposable
{
    /// <summary>The first bytes of a connection. They are as many as are needed to distinguish it from HTTP/2.</summary>
    public static ReadOnlySpan<byte> Preface => "MKPEER/1"u8;

    /// <summary>The size of the length before each message. It is little-endian.</summary>
    public const int FrameHeader = 4;

    private const int TcpUserTimeout = 18;
    private const int SendBuffer = 512 << 10;
    private const int MaxUnsentBytes = 32 << 10;
    private const int SocketOutputQueueSize = 0x5411;
    private const int MaxAnswerBytes = 64 << 10;
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(2);

    /// <summary>For TLS and the peer's answer. Members that start on an overloaded machine must not give up every handshake.</summary>
    private static readonly TimeSpan OpenTimeout = TimeSpan.FromSeconds(12);
    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan SlowestWrite = TimeSpan.FromSeconds(30);

    private readonly Stream _stream;
    private readonly Socket _socket;

    private PeerStream(Stream stream, Socket socket) => (_stream, _socket) = (stream, socket);

    /// <summary>
    /// Whether the socket has so little unacknowledged data that a batch of moderate size can be written without blocking.
    /// </summary>
    public bool HasRoom =>
        Platform.UsesLinuxCalls && Control(_socket.SafeHandle, SocketOutputQueueSize, out int unsent) == 0 && unsent < MaxUnsentBytes;

    /// <summary>The peer's answer.</summary>
    public PeerHello Answer { get; private set; } = new();

    /// <summary>Connects and waits for the peer's answer.</summary>
    /// <exception cref="PeerRefusedException">The peer refuses the connection.</exception>
    /// <exception cref="IOException">The peer cannot be reached.</exception>
    public static async Task<PeerStream> OpenAsync(Uri url, PeerOptions options, PeerBatch hello, CancellationToken cancellationToken)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(OpenTimeout);
        PeerStream stream = await ConnectAsync(url, options, timeout.Token);
        try
        {
            await stream._stream.WriteAsync(Preface.ToArray(), timeout.Token);
            await stream._stream.WriteAsync(Encode(hello), timeout.Token);
            PeerHello answer = await stream.ReadHelloAsync(timeout.Token);
            if (answer.Refusal.Length > 0) throw new PeerRefusedException(answer.Refusal);
            stream.Answer = answer;
            return stream;
        }
        catch
        {
            stream.Dispose();
            throw;
        }
    }

    /// <summary>Writes a frame to the socket. For one thread at a time.</summary>
    public void Write(ReadOnlySpan<byte> frame) => _stream.Write(frame);

    /// <summary>Completes when the peer closes the connection. It sends nothing after its answer.</summary>
    public async Task EndAsync(CancellationToken cancellationToken)
    {
        var one = new byte[1];
        while (await _stream.ReadAsync(one, cancellationToken) > 0)
        {
        }
    }

    public void Dispose() => _stream.Dispose();

    private static async Task<PeerStream> ConnectAsync(Uri url, PeerOptions options, CancellationToken cancellationToken)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp)
        {
            NoDelay = true,
            SendBufferSize = SendBuffer,
            SendTimeout = (int)SlowestWrite.TotalMilliseconds,
        };
        Stream? stream = null;
        try
        {
            using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            timeout.CancelAfter(ConnectTimeout);
            await socket.ConnectAsync(url.DnsSafeHost, url.Port, timeout.Token);
            Span<byte> silence = stackalloc byte[4];
            BinaryPrimitives.WriteInt32LittleEndian(silence, (int)Silence.TotalMilliseconds);
            if (Platform.UsesLinuxCalls) socket.SetRawSocketOption((int)SocketOptionLevel.Tcp, TcpUserTimeout, silence);
            stream = new NetworkStream(socket, ownsSocket: true);
            if (url.Scheme != Uri.UriSchemeHttps) return new PeerStream(stream, socket);
            var tls = new SslStream(stream);
            stream = tls;
            SslClientAuthenticationOptions authentication = ClientTls.Options(options.Trust, options.Certificate);
            authentication.TargetHost = url.DnsSafeHost;
            await tls.AuthenticateAsClientAsync(authentication, cancellationToken);
            return new PeerStream(stream, socket);
        }
        catch
        {
            if (stream is not null) await stream.DisposeAsync();
            socket.Dispose();
            throw;
        }
    }

    private async Task<PeerHello> ReadHelloAsync(CancellationToken cancellationToken)
    {
        var header = new byte[FrameHeader];
        await _stream.ReadExactlyAsync(header, cancellationToken);
        int length = BinaryPrimitives.ReadInt32LittleEndian(header);
        if (length is < 0 or > MaxAnswerBytes) throw new IOException($"the answer has an invalid length of {length} bytes");
        var hello = new byte[length];
        await _stream.ReadExactlyAsync(hello, cancellationToken);
        return PeerHello.Parser.ParseFrom(hello);
    }

    private static byte[] Encode(PeerBatch hello)
    {
        var bytes = new byte[FrameHeader + hello.CalculateSize()];
        BinaryPrimitives.WriteInt32LittleEndian(bytes, bytes.Length - FrameHeader);
        hello.WriteTo(bytes.AsSpan(FrameHeader));
        return bytes;
    }

    [LibraryImport("libc", EntryPoint = "ioctl")]
    private static partial int Control(SafeSocketHandle socket, nuint request, out int value);
}
