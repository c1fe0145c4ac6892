using System.Net;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Http;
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
    public async Task Upgrades_and_writes_without_a_body_do_not_share_a_connection(string method, string? upgrade, bool shares)
    {
        using X509Certificate2 certificate = ServerTls.SelfSigned("api");
        await using LoopbackServer backend = await LoopbackServer.StartAsync(h => h.Response.WriteAsync(h.Connection.Id), certificate);
        var server = new ServerConnection(
            new() { Service = new() { Namespace = "default", Name = "api", Port = 443 }, InsecureSkipTLSVerify = true }, null, _ => true)
        {
            Endpoints = [new DnsEndPoint(backend.Address.Host, backend.Address.Port)],
        };
        var http = new DefaultHttpContext { Request = { Method = method, Headers = { Upgrade = upgrade } } };

        Assert.Equal(shares, await ConnectionAsync() == await ConnectionAsync());

        async Task<string> ConnectionAsync()
        {
            using var request = new HttpRequestMessage(HttpMethod.Parse(method), server.Url);
            using HttpResponseMessage response = await server.InvokerFor(http.Request).SendAsync(request, default);
            return await response.Content.ReadAsStringAsync();
        }
    }
}
