using System.Net.Sockets;
using System.Text;

namespace MiniKube.Grpc.Tests;

/// <summary>Clients with an <c>:authority</c> that is not one, as etcdctl 3.4 sends it.</summary>
public sealed class AuthorityTests
{
    private const byte Headers = 1;
    private const byte ResetStream = 3;

    [Theory]
    [InlineData("127.0.0.1:2379", Headers)]
    [InlineData("http://127.0.0.1:2379", Headers)]
    [InlineData("/var/run/a.sock", Headers)]
    [InlineData("%2Fvar%2Frun%2Fa.sock", Headers)]
    [InlineData("[::]:50051", Headers)]
    [InlineData("a b", ResetStream)]
    public async Task A_url_or_a_path_is_accepted(string authority, byte expected)
    {
        await using var server = await EchoServer.StartAsync(Transport.Plain);
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(5));
        using var client = new TcpClient();
        await client.ConnectAsync(server.Address.Host, server.Address.Port, patience.Token);
        var stream = client.GetStream();
        await stream.WriteAsync(
            (byte[])[.. "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8, .. Frame(4, 0, 0, []), .. Frame(Headers, 5, 1, Request(authority))],
            patience.Token);
        Assert.Equal(expected, await FirstAnswerAsync(stream, patience.Token));
    }

    /// <summary>GET http://AUTHORITY/health, as RFC 7541 encodes it.</summary>
    private static byte[] Request(string authority) =>
        [0x82, 0x86, 0x04, 7, .. "/health"u8, 0x41, (byte)authority.Length, .. Encoding.ASCII.GetBytes(authority)];

    private static byte[] Frame(byte type, byte flags, byte streamId, byte[] payload) =>
        [0, 0, (byte)payload.Length, type, flags, 0, 0, 0, streamId, .. payload];

    /// <summary>The type of the first frame on the request's stream.</summary>
    private static async Task<byte> FirstAnswerAsync(NetworkStream stream, CancellationToken cancellationToken)
    {
        var header = new byte[9];
        while (true)
        {
            await stream.ReadExactlyAsync(header, cancellationToken);
            if (header[8] == 1) return header[3];
            await stream.ReadExactlyAsync(new byte[(header[1] << 8) | header[2]], cancellationToken);
        }
    }
}
