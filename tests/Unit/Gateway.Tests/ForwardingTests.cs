using System.Net;
using System.Net.Sockets;
using System.Net.WebSockets;
using System.Text;
using Grpc.Core;
using Grpc.Net.Client;
using MiniKube.Gateway.Tests.World;
using static MiniKube.Gateway.Tests.World.Manifests;

namespace MiniKube.Gateway.Tests;

public sealed class ForwardingTests(Backends backends) : GatewayWorld(backends)
{
    [Theory]
    [InlineData("ws", 1)]
    [InlineData("wss", 1)]
    [InlineData("wss", 2)]
    public async Task WebSockets_pass(string scheme, int version)
    {
        await StartAsync(Ingress("web", Rule("", "Prefix / a")));
        using var invoker = new HttpMessageInvoker(NewHandler());
        using var socket = new ClientWebSocket();
        socket.Options.HttpVersion = version == 2 ? HttpVersion.Version20 : HttpVersion.Version11;
        socket.Options.HttpVersionPolicy = HttpVersionPolicy.RequestVersionExact;
        await socket.ConnectAsync(new Uri($"{scheme}://shop.test/chat"), invoker, default);
        foreach (var text in (string[])["1", "2"])
        {
            var buffer = new byte[1];
            await socket.SendAsync(Encoding.UTF8.GetBytes(text), WebSocketMessageType.Text, endOfMessage: true, default);
            await socket.ReceiveAsync(buffer, default);
            Assert.Equal(text, Encoding.UTF8.GetString(buffer));
        }

        await socket.CloseAsync(WebSocketCloseStatus.NormalClosure, null, default);
        Assert.Equal("bye", socket.CloseStatusDescription);
    }

    [Theory]
    [InlineData("http")]
    [InlineData("https")]
    public async Task A_gRPC_stream_passes_in_both_directions_with_its_trailers(string scheme)
    {
        await StartAsync(Ingress("web", Rule("", "Prefix /test.Echo h2")));
        using var handler = NewHandler();
        using var channel = GrpcChannel.ForAddress($"{scheme}://shop.test", new GrpcChannelOptions { HttpHandler = handler });
        using var call = channel.CreateCallInvoker().AsyncDuplexStreamingCall(Backends.Echo, null, default);
        foreach (var text in (string[])["one", "two"])
        {
            await call.RequestStream.WriteAsync(text);
            Assert.True(await call.ResponseStream.MoveNext());
            Assert.Equal(text, call.ResponseStream.Current);
        }

        await call.RequestStream.CompleteAsync();
        var end = await Assert.ThrowsAsync<RpcException>(() => call.ResponseStream.MoveNext());
        Assert.Equal((StatusCode.DataLoss, "the end", "2"), (end.StatusCode, end.Status.Detail, end.Trailers.GetValue("count")));
    }

    [Fact]
    public async Task The_appProtocol_selects_HTTP2()
    {
        await StartAsync(Service("h2", [], appProtocol: "kubernetes.io/h2c"), Ingress("web", Rule("", "Prefix / h2")));
        Assert.Equal("h2 /", await AskAsync("http://shop.test/"));
    }

    [Fact]
    public async Task The_appProtocol_selects_TLS()
    {
        await StartAsync(Service("tls", [], appProtocol: "https"), Ingress("web", Rule("", "Prefix / tls")));
        Assert.Equal("tls / order", await AskAsync("POST http://shop.test/", "order"));
    }

    [Fact]
    public async Task An_ExternalName_is_reached_unless_it_leads_back_to_the_gateway()
    {
        await StartAsync(Alias(Backends.Ports["b"]), Ingress("web", Rule("", "Prefix / alias")));
        Assert.Equal("b /", await AskAsync("http://shop.test/"));
        await Api.ApplyAsync(Alias(RealPortOf(80)));
        await EventuallyAsync("508", () => AskAsync("http://shop.test/"));

        static string Alias(int port) =>
            Object("Service", "alias", $"type: ExternalName\nexternalName: localhost\nports: [{{port: 80, targetPort: {port}}}]");
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(2, 0)]
    public async Task Large_requests_pass(int major, int minor)
    {
        await StartAsync(Ingress("web", Rule("", "Prefix / a")));
        using var client = new HttpClient(NewHandler()) { DefaultRequestVersion = new Version(major, minor) };
        client.DefaultRequestHeaders.Add("Cookie", new string('c', 40_000));
        for (var i = 0; i < 150; i++) client.DefaultRequestHeaders.Add($"h{i}", "1");
        var target = "/?" + new string('q', 70_000);
        Assert.Equal("a " + target, await client.GetStringAsync("https://shop.test" + target));
    }

    [Fact]
    public async Task The_forwarded_port_is_that_of_the_host()
    {
        await StartAsync(Ingress("web", Rule("", "Prefix / a")));
        using var response = await SendAsync("http://shop.test/ Host=shop.test:8000");
        Assert.Equal("8000", HeaderOf(response, "seen-X-Forwarded-Port"));
    }

    [Fact]
    public async Task The_backend_learns_the_host_and_the_real_client()
    {
        await StartAsync(Ingress("web", Rule("", "Prefix / a")));
        using var response = await SendAsync("https://shop.test/ X-Forwarded-For=192.0.2.9 X-Forwarded-Proto=ftp Forwarded=for=192.0.2.9");
        string[] headers = ["Host", "X-Forwarded-For", "X-Forwarded-Host", "X-Forwarded-Proto", "X-Forwarded-Port", "Forwarded"];
        Assert.Equal(["shop.test", "127.0.0.1", "shop.test", "https", "443", ""], headers.Select(h => HeaderOf(response, "seen-" + h)));
    }

    [Fact]
    public async Task A_request_with_a_body_goes_to_another_endpoint_if_one_cannot_be_reached()
    {
        using var dead = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        dead.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        var port = ((IPEndPoint)dead.LocalEndPoint!).Port;
        await StartAsync(Service("a", [port, Backends.Ports["a"]]), Service("b", [port]),
            Ingress("web", Rule("", "Prefix / a", "Prefix /dead b")));
        var body = new string('x', 100_000);
        for (var i = 0; i < 20; i++) Assert.Equal("a / " + body, await AskAsync("POST http://shop.test/", body));
        Assert.Equal("502", await AskAsync("http://shop.test/dead"));
    }

    /// <summary>A listener whose queue is full drops new connections silently, as a machine without power does.</summary>
    [Fact]
    public async Task A_request_goes_to_another_endpoint_if_one_is_silent()
    {
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start(backlog: 0);
        var address = (IPEndPoint)silent.LocalEndpoint;
        using var queued = new TcpClient();
        await queued.ConnectAsync(address);
        await StartAsync(Service("a", [address.Port, Backends.Ports["a"]]), Ingress("web", Rule("", "Prefix / a")));
        for (var i = 0; i < 20; i++) Assert.Equal("a / order", await AskAsync("POST http://shop.test/", "order"));
    }

    [Theory]
    [InlineData("GET", true)]
    [InlineData("POST", false)]
    public async Task Only_a_safe_request_is_repeated_after_a_backend_has_received_it(string method, bool isRepeated)
    {
        using var dying = new TcpListener(IPAddress.Loopback, 0);
        dying.Start();
        await StartAsync(Service("a", [((IPEndPoint)dying.LocalEndpoint).Port, Backends.Ports["a"]]),
            Ingress("web", Rule("", "Prefix / a")));
        var accepted = dying.AcceptSocketAsync();
        var answer = AskAsync($"{method} http://shop.test/");
        while (await Task.WhenAny(accepted, answer) == answer) answer = AskAsync($"{method} http://shop.test/");
        using (var socket = await accepted)
        {
            await socket.ReceiveAsync(new byte[1000]);
            await socket.SendAsync("HTTP/1.1 2"u8.ToArray());
        }

        Assert.Equal(isRepeated ? "a /" : "502", await answer);
    }
}
