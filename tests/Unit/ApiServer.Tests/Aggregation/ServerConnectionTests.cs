using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Aggregation;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.ApiServer.Tests.Aggregation;

public sealed class ServerConnectionTests
{
    [Theory]
    [InlineData("GET", null, true)]
    [InlineData("GET", "websocket", false)]
    [InlineData("DELETE", null, false)]
    [InlineData("POST", null, true)]
    public async Task Upgrades_and_writes_without_a_body_do_not_share_a_connection(string method, string? upgrade, bool shares)
    {
        using X509Certificate2 certificate = ServerTls.SelfSigned("api");
        await using LoopbackServer backend = await LoopbackServer.StartAsync(h => h.Response.WriteAsync(h.Connection.Id), certificate);
        ServerConnection server = To(backend.Address);
        var http = new DefaultHttpContext { Request = { Method = method, Headers = { Upgrade = upgrade } } };
        http.Features.Set<IHttpRequestBodyDetectionFeature>(new Body(CanHaveBody: method == "POST"));

        Assert.Equal(shares, await ConnectionAsync() == await ConnectionAsync());

        async Task<string> ConnectionAsync()
        {
            using var request = new HttpRequestMessage(HttpMethod.Parse(method), server.Url);
            using HttpResponseMessage response = await server.InvokerFor(http.Request).SendAsync(request, default);
            return await response.Content.ReadAsStringAsync();
        }
    }

    [Fact]
    public async Task A_write_without_a_body_is_sent_only_once()
    {
        int requests = 0;
        using X509Certificate2 certificate = ServerTls.SelfSigned("api");
        await using LoopbackServer backend = await LoopbackServer.StartAsync(http =>
        {
            Interlocked.Increment(ref requests);
            http.Features.GetRequiredFeature<IConnectionSocketFeature>().Socket.Shutdown(SocketShutdown.Send);
            return Task.CompletedTask;
        }, certificate);
        ServerConnection server = To(backend.Address);
        HttpMessageInvoker client = server.InvokerFor(new DefaultHttpContext { Request = { Method = "DELETE" } }.Request);
        using var request = new HttpRequestMessage(HttpMethod.Delete, server.Url);

        await Assert.ThrowsAsync<HttpRequestException>(() => client.SendAsync(request, default));

        Assert.Equal(1, requests);
    }

    [Fact]
    public async Task An_aborted_request_ends_its_unshared_connection()
    {
        using X509Certificate2 certificate = ServerTls.SelfSigned("api");
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        ServerConnection server = To(new Uri($"https://{listener.LocalEndpoint}"));
        HttpMessageInvoker client = server.InvokerFor(new DefaultHttpContext { Request = { Method = "DELETE" } }.Request);
        using var request = new HttpRequestMessage(HttpMethod.Delete, server.Url);
        using var abort = new CancellationTokenSource();
        Task sent = client.SendAsync(request, abort.Token);
        using TcpClient accepted = await listener.AcceptTcpClientAsync().WaitAsync(TimeSpan.FromMinutes(5));

        await abort.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => sent);

        // The handshake would succeed if the client had kept its socket open.
        await using var tls = new SslStream(accepted.GetStream());
        await Assert.ThrowsAnyAsync<IOException>(() => tls.AuthenticateAsServerAsync(certificate));
    }

    private static ServerConnection To(Uri backend) =>
        new(new() { Service = new() { Namespace = "default", Name = "api", Port = 443 }, InsecureSkipTLSVerify = true }, null, _ => true)
        {
            Endpoints = [new DnsEndPoint(backend.Host, backend.Port)],
        };

    private sealed record Body(bool CanHaveBody) : IHttpRequestBodyDetectionFeature;
}
