using System.Net;
using System.Net.Sockets;
using Grpc.Core;
using Grpc.Net.Client;
using MiniKube.Gateway.Tests.World;
using static MiniKube.Gateway.Tests.World.Manifests;

namespace MiniKube.Gateway.Tests;

/// <summary>GRPCRoute, TLSRoute, TCPRoute, UDPRoute and ListenerSet.</summary>
public sealed class RouteKindTests(Backends backends) : GatewayWorld(backends)
{
    [Theory]
    [InlineData("service: test.Echo, method: Chat", StatusCode.DataLoss)]
    [InlineData("service: test.Echo", StatusCode.DataLoss)]
    [InlineData("service: test.Echo, method: Other", StatusCode.Unimplemented)]
    public async Task A_GRPCRoute_matches_the_service_and_the_method(string method, StatusCode status)
    {
        await DefineGatewayApiAsync();
        await StartAsync(Secret("tls", "shop"), GatewayWith("{name: tls, port: 443, protocol: HTTPS, tls: {certificateRefs: [name: tls]}}"),
            RouteOf("GRPCRoute", "h2", rule: $"matches: [method: {{{method}}}], "));
        using var channel = GrpcChannel.ForAddress("https://shop.test", new GrpcChannelOptions { HttpHandler = NewHandler() });
        using var call = channel.CreateCallInvoker().AsyncDuplexStreamingCall(Backends.Echo, null, default);
        await call.RequestStream.CompleteAsync();
        Assert.Equal(status, (await Assert.ThrowsAsync<RpcException>(() => call.ResponseStream.MoveNext())).StatusCode);
    }

    [Fact]
    public async Task A_TLSRoute_passes_TLS_through_or_ends_it_by_the_name_of_the_server()
    {
        await DefineGatewayApiAsync();
        await StartAsync(Secret("tls", "gateway"),
            GatewayWith("{name: through, port: 8443, protocol: TLS, hostname: through.test, tls: {mode: Passthrough}}",
                "{name: ended, port: 8443, protocol: TLS, hostname: ended.test, tls: {mode: Terminate, certificateRefs: [name: tls]}}"),
            RouteOf("TLSRoute", "tls", "hostnames: [through.test]"), RouteOf("TLSRoute", "a", "hostnames: [ended.test]"));
        Assert.Equal(("tls /", "CN=pod"), (await AskAsync("https://through.test:8443/"), Subject));
        Assert.Equal(("a /", "CN=gateway"), (await AskAsync("https://ended.test:8443/"), Subject));
        await Assert.ThrowsAsync<HttpRequestException>(() => AskAsync("https://other.test:8443/"));
    }

    [Fact]
    public async Task A_TLS_listener_leaves_names_without_a_route_to_the_Ingresses()
    {
        await DefineGatewayApiAsync();
        await StartAsync(GatewayWith("{name: through, port: 443, protocol: TLS, tls: {mode: Passthrough}}"),
            RouteOf("TLSRoute", "tls", "hostnames: [db.test]"), Ingress("web", Rule("", "Prefix / a")));
        await AssertAnswersAsync("https://db.test/ => tls /\nhttps://shop.test/ => a /");
    }

    [Fact]
    public async Task A_TCPRoute_to_an_ExternalName_is_refused()
    {
        await DefineGatewayApiAsync();
        await StartAsync(GatewayWith("{name: tcp, port: 5432, protocol: TCP}"), RouteOf("TCPRoute", "far"),
            Object("Service", "far", "type: ExternalName\nexternalName: localhost"));
        await EventAsync("a TCPRoute cannot lead to an ExternalName");
    }

    [Fact]
    public async Task A_Gateway_that_does_not_get_its_address_is_not_served_on_others()
    {
        await DefineGatewayApiAsync();
        await StartAsync(GatewayWith(Http) + "\n  addresses: [value: 192.0.2.7]", RouteOf("HTTPRoute", "a"));
        Assert.Equal("404", await AskAsync("http://shop.test/"));
    }

    [Fact]
    public async Task A_TCPRoute_passes_bytes_on_unchanged()
    {
        await DefineGatewayApiAsync();
        await StartAsync(GatewayWith("{name: tcp, port: 5432, protocol: TCP}"), RouteOf("TCPRoute", "a"));
        var body = new string('x', 1_000_000);
        using var response = await SendAsync("POST http://db.test:5432/", body);
        Assert.Equal(("a / " + body, ""), (await response.Content.ReadAsStringAsync(), HeaderOf(response, "seen-X-Forwarded-For")));
    }

    [Fact]
    public async Task A_UDPRoute_returns_each_answer_to_its_client()
    {
        using var server = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
        var service = Service("udp", [((IPEndPoint)server.Client.LocalEndPoint!).Port]);
        await DefineGatewayApiAsync();
        await StartAsync(service.Replace("name: web,", "name: web, protocol: UDP,", StringComparison.Ordinal),
            GatewayWith("{name: udp, port: 5353, protocol: UDP}"), RouteOf("UDPRoute", "udp"));
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(3));
        using UdpClient first = new(), second = new();
        await first.SendAsync("one"u8.ToArray(), UdpAddressOf(5353), limit.Token);
        await second.SendAsync("two"u8.ToArray(), UdpAddressOf(5353), limit.Token);

        UdpReceiveResult[] requests = [await server.ReceiveAsync(limit.Token), await server.ReceiveAsync(limit.Token)];
        foreach (var request in requests) await server.SendAsync(request.Buffer, request.RemoteEndPoint, limit.Token);

        Assert.Equal("one"u8.ToArray(), (await first.ReceiveAsync(limit.Token)).Buffer);
        Assert.Equal("two"u8.ToArray(), (await second.ReceiveAsync(limit.Token)).Buffer);
    }

    [Theory]
    [InlineData("Same", true)]
    [InlineData("None", false)]
    public async Task A_ListenerSet_adds_listeners_only_to_a_Gateway_that_allows_it(string from, bool isServed)
    {
        await DefineGatewayApiAsync();
        await StartAsync(GatewayWith(Http) + $"\n  allowedListeners: {{namespaces: {{from: {from}}}}}",
            Object("ListenerSet", "team", "parentRef: {name: main}\nlisteners: [{name: team, port: 80, protocol: HTTP, hostname: t.test}]"),
            Object("HTTPRoute", "web", "parentRefs: [{kind: ListenerSet, name: team}]\nrules: [backendRefs: [{name: a, port: 80}]]"));
        await AssertAnswersAsync($"http://t.test/ => {(isServed ? "a /" : "404")}\nhttp://other.test/ => 404");
    }

    private static string RouteOf(string kind, string service, string field = "", string rule = "") =>
        Object(kind, service, $"parentRefs: [name: main]\nrules: [{{{rule}backendRefs: [{{name: {service}, port: 80}}]}}]\n{field}");
}
