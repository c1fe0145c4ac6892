using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using MiniKube.Addons.Dns.Wire;

namespace MiniKube.Addons.Dns.Forwarding;

/// <summary>Asks a name server.</summary>
public interface INameServerClient
{
    /// <param name="question">As in a message.</param>
    /// <returns>The whole response.</returns>
    /// <exception cref="SocketException">The server cannot be reached.</exception>
    /// <exception cref="IOException">It closed the connection.</exception>
    /// <exception cref="OperationCanceledException">It did not respond in time.</exception>
    Task<byte[]> AskAsync(IPEndPoint server, Query query, CancellationToken cancellationToken);
}

/// <summary>Asks over UDP, and over TCP if the response does not fit. As in CoreDNS, a socket whose query was answered is used again.
/// It lasts only ten seconds, so its port stays hard to guess.</summary>
public sealed class NameServerClient : INameServerClient
{
    private const int MaxIdleLinks = 64;
    private const int LinkMilliseconds = 10_000;

    private readonly TcpNameServerClient _tcp = new();
    private readonly ConcurrentDictionary<IPEndPoint, ConcurrentQueue<Link>> _idle = new();

    public async Task<byte[]> AskAsync(IPEndPoint server, Query query, CancellationToken cancellationToken)
    {
        var response = await AskUdpAsync(server, Message(query), query, cancellationToken);
        return ResponseReader.IsTruncated(response) ? await _tcp.AskAsync(server, query, cancellationToken) : response;
    }

    /// <summary>The query as a message with a new ID.</summary>
    internal static byte[] Message(Query query)
    {
        var id = (ushort)RandomNumberGenerator.GetInt32(ushort.MaxValue + 1);
        var message = ResponseWriter.Empty(query with { Id = id, RecursionDesired = true }, ResponseCode.NoError);
        (message[2], message[3]) = (1, 0);
        if (query.WantsSignatures) message[^4] = 0x80;
        return message;
    }

    private async Task<byte[]> AskUdpAsync(IPEndPoint server, byte[] message, Query query, CancellationToken cancellationToken)
    {
        var idle = _idle.GetOrAdd(server, _ => []);
        Link? link;
        while (idle.TryDequeue(out link) && link.Expiry < Environment.TickCount64) link.Socket.Dispose();
        link ??= new Link(new Socket(server.AddressFamily, SocketType.Dgram, ProtocolType.Udp));
        var isReusable = false;
        try
        {
            if (!link.Socket.Connected) await link.Socket.ConnectAsync(server, cancellationToken);
            await link.Socket.SendAsync(message, cancellationToken);
            int length;
            do length = await link.Socket.ReceiveAsync(link.Buffer, cancellationToken);
            while (!IsAnswer(link.Buffer.AsSpan(0, length), message, query));
            isReusable = idle.Count < MaxIdleLinks;
            return link.Buffer[..length];
        }
        finally
        {
            if (isReusable) idle.Enqueue(link);
            else link.Socket.Dispose();
        }
    }

    internal static bool IsAnswer(ReadOnlySpan<byte> response, byte[] message, Query query) =>
        ResponseReader.IsAnswerTo(response, BinaryPrimitives.ReadUInt16BigEndian(message), query.Question.Span);

    private sealed record Link(Socket Socket)
    {
        public byte[] Buffer { get; } = new byte[4096];

        public long Expiry { get; } = Environment.TickCount64 + LinkMilliseconds;
    }
}
