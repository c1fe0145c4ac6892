using System.Buffers.Binary;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using MiniKube.Integration.Tests.Parts;

namespace MiniKube.Integration.Tests.ApiServer;

/// <summary>A client without credentials sends compressed headers of 60 KB, 250 times in each connection.</summary>
[Trait("Part", "long")]
public sealed class OpenRequestTests
{
    private const byte Headers = 1, Reset = 3, Settings = 4, Ping = 6;

    [Fact]
    public async Task RequestsWhoseResponsesAreNeverReadDoNotFillTheMemory()
    {
        await using EtcdProcess etcd = await EtcdProcess.StartAsync();
        await using RunningApiServer server = await RunningApiServer.StartAsync(etcd.Address);
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(2));

        SslStream[] unread = await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => SendAsync(server)));
        Task<bool> first = await Task.WhenAny(unread.Select(connection => ReceivesResetAsync(connection, patience.Token)));
        Assert.False(await first);
        Assert.Equal(200, (await server.GetAsync("/api")).Code);
        foreach (SslStream connection in unread) await connection.DisposeAsync();
    }

    /// <summary>Asks for short responses, and gives the server no window to send them.</summary>
    private static async Task<SslStream> SendAsync(RunningApiServer server)
    {
        var client = new TcpClient();
        await client.ConnectAsync(IPAddress.Loopback, server.Port);
        var stream = new SslStream(client.GetStream(), leaveInnerStreamOpen: false, (_, _, _, _) => true);
        await stream.AuthenticateAsClientAsync(
            new SslClientAuthenticationOptions { TargetHost = "127.0.0.1", ApplicationProtocols = [SslApplicationProtocol.Http2] });
        byte[] get = [0x82, 0x87, 0x84, 1, 1, (byte)'x'];
        byte[] define = [0x40, 1, (byte)'x', 0x7f, 0xa1, 0x1e, .. Enumerable.Repeat((byte)'y', 4000)];
        byte[] again = [.. Enumerable.Repeat((byte)0xbe, 15)];
        await stream.WriteAsync((byte[])[
            .. "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8, .. Frame(Settings, 0, 0, [0, 4, 0, 0, 0, 0]),
            .. Enumerable.Range(0, 250).SelectMany(i => Frame(Headers, 5, (2 * i) + 1, [.. get, .. i == 0 ? define : [], .. again]))]);
        return stream;
    }

    /// <returns>False if the server closes the connection instead.</returns>
    private static async Task<bool> ReceivesResetAsync(SslStream connection, CancellationToken cancellationToken)
    {
        try
        {
            for (var header = new byte[9]; ;)
            {
                await connection.ReadExactlyAsync(header, cancellationToken);
                var payload = new byte[BinaryPrimitives.ReadUInt32BigEndian(header) >> 8];
                await connection.ReadExactlyAsync(payload, cancellationToken);
                if (header[3] == Reset) return true;
                if (header[3] == Ping) await connection.WriteAsync(Frame(Ping, 1, 0, payload), cancellationToken);
            }
        }
        catch (IOException)
        {
            return false;
        }
    }

    private static byte[] Frame(byte type, byte flags, int stream, byte[] payload) =>
        [0, (byte)(payload.Length >> 8), (byte)payload.Length, type, flags, 0, 0, (byte)(stream >> 8), (byte)stream, .. payload];
}
