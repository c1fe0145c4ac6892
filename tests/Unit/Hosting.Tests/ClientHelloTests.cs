using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.Hosting.Tests;

public sealed class ClientHelloTests
{
    private const int SupportedVersions = 43;
    private const int PostHandshakeAuth = 49;

    [Fact]
    public async Task A_client_with_a_certificate_does_not_offer_to_send_it_after_the_handshake()
    {
        using var certificate = ServerTls.SelfSigned("client");
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var http = new HttpClient(new SocketsHttpHandler { SslOptions = ClientTls.Unverified(() => certificate) }
            .WithLimitedHandshakes());

        var request = http.GetAsync(new Uri($"https://{listener.LocalEndpoint}/"));
        var extensions = ExtensionsOf(await ReadFirstRecordAsync(listener));

        await Assert.ThrowsAsync<HttpRequestException>(() => request);
        Assert.Contains(SupportedVersions, extensions);
        Assert.DoesNotContain(PostHandshakeAuth, extensions);
    }

    private static async Task<byte[]> ReadFirstRecordAsync(TcpListener listener)
    {
        using var client = await listener.AcceptTcpClientAsync();
        var header = new byte[5];
        await client.GetStream().ReadExactlyAsync(header);
        var record = new byte[NumberAt(header, 3)];
        await client.GetStream().ReadExactlyAsync(record);
        return record;
    }

    private static List<int> ExtensionsOf(byte[] hello)
    {
        var at = 4 + 2 + 32; // header, version and random bytes
        at += 1 + hello[at]; // session
        at += 2 + NumberAt(hello, at); // cipher suites
        at += 1 + hello[at]; // compression methods
        List<int> types = [];
        for (at += 2; at < hello.Length; at += 4 + NumberAt(hello, at + 2)) types.Add(NumberAt(hello, at));
        return types;
    }

    private static int NumberAt(byte[] bytes, int at) => BinaryPrimitives.ReadUInt16BigEndian(bytes.AsSpan(at));
}
