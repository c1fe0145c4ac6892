using System.Buffers.Binary;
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

/// <summary>
/// Asks over UDP, and over TCP if the response does not fit. Each query has a socket of its own, and so a port that is hard to guess, like its ID.
/// </summary>
public sealed class NameServerClient : INameServerClient
{
    private readonly TcpNameServerClient _tcp = new();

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

    private static async Task<byte[]> AskUdpAsync(IPEndPoint server, byte[] message, Query query, CancellationToken cancellationToken)
    {
        using var socket = new Socket(server.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
        await socket.ConnectAsync(server, cancellationToken);
        await socket.SendAsync(message, cancellationToken);
        var buffer = new byte[4096];
        while (true)
        {
            var length = await socket.ReceiveAsync(buffer, cancellationToken);
            if (IsAnswer(buffer.AsSpan(0, length), message, query)) return buffer[..length];
        }
    }

    internal static bool IsAnswer(ReadOnlySpan<byte> response, byte[] message, Query query) =>
        ResponseReader.IsAnswerTo(response, BinaryPrimitives.ReadUInt16BigEndian(message), query.Question.Span);
}
