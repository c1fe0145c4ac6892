using System.IO.Compression;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Portability;

namespace MiniKube.Client.Tests.Rest;

/// <summary>Servers that are slow or far away, and that kubectl reaches.</summary>
public sealed class LikeKubectlTests
{
    private static readonly KubeClientOptions Options = new KubeClientOptions().LikeKubectl();

    [Fact]
    public async Task A_handshake_may_take_longer_than_on_a_local_network()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = new CertificateRequest("CN=server", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UtcNow.AddHours(-1), DateTimeOffset.UtcNow.AddDays(1));
        await using var api = await FakeApi.StartAsync(listen =>
        {
            listen.Use(next => async connection =>
            {
                await Task.Delay(TimeSpan.FromSeconds(2.5));
                await next(connection);
            });
            listen.UseHttps(certificate);
        });
        var config = new ClientConfig { Server = new($"https://127.0.0.1:{api.Port}"), InsecureSkipTlsVerify = true };
        await using var client = KubeClient.FromConfig(config, Options);

        Assert.Equal(HttpStatusCode.NotFound, (await GetAsync(client)).Status);
    }

    [Theory]
    [InlineData(false, "gzip")]
    [InlineData(true, "")]
    public async Task Responses_are_compressed_unless_the_kubeconfig_disables_that(bool isDisabled, string accepted)
    {
        await using var api = await FakeApi.StartAsync();
        api.Handler = async (http, _) =>
        {
            http.Response.Headers.ContentEncoding = http.Request.Headers.AcceptEncoding;
            await using var body = isDisabled ? http.Response.Body : new GZipStream(http.Response.Body, CompressionLevel.Fastest);
            await body.WriteAsync(Encoding.UTF8.GetBytes($"[{http.Request.Headers.AcceptEncoding}]"));
        };
        await using var client = KubeClient.FromConfig(Config(api) with { DisableCompression = isDisabled }, Options);

        Assert.Equal($"[{accepted}]", Encoding.UTF8.GetString((await GetAsync(client)).Body));
    }

    [Theory]
    [InlineData(429, 11)]
    [InlineData(500, 11)]
    [InlineData(502, 11)]
    [InlineData(403, 1)]
    public async Task Retry_After_is_followed_ten_times(int code, int requests)
    {
        await using var api = await FakeApi.StartAsync();
        api.Handler = (http, _) =>
        {
            http.Response.Headers.RetryAfter = "0";
            return FakeApi.StatusAsync(http, code, "Busy", "busy");
        };
        await using var client = KubeClient.FromConfig(Config(api), Options);

        Assert.Equal(code, (int)(await GetAsync(client)).Status);
        Assert.Equal(requests, api.Requests.Count);
    }

    [Fact]
    public void A_request_has_no_time_limit() => Assert.Equal(Timeout.InfiniteTimeSpan, Options.Timeout);

    [Fact]
    public async Task A_silent_address_does_not_hide_one_of_the_other_family()
    {
        // A listener whose backlog is full leaves further connections without an answer.
        using var silent = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        silent.Bind(new IPEndPoint(IPAddress.Parse("127.0.0.2"), 0));
        silent.Listen(0);
        var port = ((IPEndPoint)silent.LocalEndPoint!).Port;
        using var filler = new TcpClient();
        await filler.ConnectAsync((IPEndPoint)silent.LocalEndPoint);
        using var working = new TcpListener(IPAddress.Parse("127.0.0.3"), port);
        working.Start();

        IPAddress[] addresses = [IPAddress.Parse("::ffff:127.0.0.2"), IPAddress.Parse("127.0.0.3")];
        using var socket = await SocketDialer.ConnectAsync(addresses, port, default);

        Assert.Equal("127.0.0.3", ((IPEndPoint)socket.RemoteEndPoint!).Address.MapToIPv4().ToString());
    }

    private static ClientConfig Config(FakeApi api) => new() { Server = new($"http://127.0.0.1:{api.Port}") };

    private static Task<RawResponse> GetAsync(KubeClient client) => client.Raw.SendAsync(HttpMethod.Get, "/", default, null, null, default);
}
