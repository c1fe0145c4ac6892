using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.Integration.Tests.Node;

/// <summary>A node may reach registries only through <c>HTTPS_PROXY</c>.</summary>
public sealed class ProxyTunnelTests
{
    [Fact]
    public async Task A_client_with_limited_handshakes_works_through_a_proxy()
    {
        using var authority = CertificateAuthority.Create("test");
        using var certificate = authority.Issue(new() { CommonName = "registry", Usage = CertificateUsage.Server }).ToX509();
        using var proxy = new TcpListener(IPAddress.Loopback, 0);
        proxy.Start();
        var handler = new SocketsHttpHandler { Proxy = new WebProxy($"http://{proxy.LocalEndpoint}"), SslOptions = ClientTls.Unverified() };
        using var client = new HttpClient(handler.WithLimitedHandshakes());

        var response = client.GetStringAsync("https://registry.example/v2/");
        using var connection = await proxy.AcceptTcpClientAsync();
        await RespondAsync(connection.GetStream(), "HTTP/1.1 200 OK\r\n\r\n"u8.ToArray());
        await using var tunnel = new SslStream(connection.GetStream());
        await tunnel.AuthenticateAsServerAsync(certificate);
        await RespondAsync(tunnel, "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n{}"u8.ToArray());

        Assert.Equal("{}", await response);
    }

    private static async Task RespondAsync(Stream stream, byte[] response)
    {
        using var request = new StreamReader(stream, leaveOpen: true);
        while (await request.ReadLineAsync() is { Length: > 0 }) continue;
        await stream.WriteAsync(response);
    }
}
