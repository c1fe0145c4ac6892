using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using MiniKube.ControlPlane.ApiServer.Webhooks;
using MiniKube.Machinery.Hosting.Streams;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.ApiServer.Tests.Authentication;

public sealed class IssuerProxyTests
{
    [Fact]
    public async Task An_issuer_is_reached_through_the_proxy_and_verified_by_its_own_name()
    {
        using var authority = CertificateAuthority.Create("test");
        using var certificate =
            authority.Issue(new() { CommonName = "issuer", DnsNames = ["issuer.invalid"], Usage = CertificateUsage.Server }).ToX509();
        using var proxy = new TcpListener(IPAddress.Loopback, 0);
        proxy.Start();
        var variables = new EnvironmentProxy(name => name == "HTTPS_PROXY" ? $"{proxy.LocalEndpoint}" : null);
        var issuer = new ConfiguredServer(
            new Uri("https://issuer.invalid"), authority.Certificate.ExportCertificatePem(), null, TimeProvider.System, variables);
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(2));

        Task<byte[]> keys = issuer.GetAsync(issuer.Url, TimeSpan.FromMinutes(2), default);
        using TcpClient connection = await proxy.AcceptTcpClientAsync(patience.Token);
        string? first = await RespondAsync(connection.GetStream(), "HTTP/1.1 200 OK\r\n\r\n"u8.ToArray());
        await using var tunnel = new SslStream(connection.GetStream());
        await tunnel.AuthenticateAsServerAsync(certificate);
        await RespondAsync(tunnel, "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n{}"u8.ToArray());

        Assert.Equal("CONNECT issuer.invalid:443 HTTP/1.1", first);
        Assert.Equal("{}"u8.ToArray(), await keys);
    }

    /// <returns>The first line of the request.</returns>
    private static async Task<string?> RespondAsync(Stream stream, byte[] response)
    {
        using var request = new StreamReader(stream, leaveOpen: true);
        string? first = await request.ReadLineAsync();
        while (await request.ReadLineAsync() is { Length: > 0 }) continue;
        await stream.WriteAsync(response);
        return first;
    }
}
