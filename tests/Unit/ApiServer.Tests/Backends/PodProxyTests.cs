using System.Net;
using System.Net.WebSockets;
using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Authentication;
using MiniKube.ControlPlane.ApiServer.Backends;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Hosting.Loops;
using MiniKube.Machinery.Hosting.Streams;
using Yarp.ReverseProxy.Forwarder;

namespace MiniKube.ApiServer.Tests.Backends;

/// <summary>pods/proxy between a real client and a real backend. The backend answers with what it was asked.</summary>
public sealed partial class PodProxyTests : IAsyncLifetime
{
    private const string Prefix = "/api/v1/namespaces/default/pods/p/proxy";
    private const string RedirectRefused = "502 the backend attempted to redirect this request, which is not permitted";
    private readonly HttpClient _client = new(new SocketsHttpHandler { AllowAutoRedirect = false });
    private readonly KeyedLocks _turns = new();
    private LoopbackServer _backend = null!;

    public async ValueTask InitializeAsync() => _backend = await LoopbackServer.StartAsync(AnswerAsync);

    public async ValueTask DisposeAsync()
    {
        _client.Dispose();
        await _backend.DisposeAsync();
    }

    [Theory]
    [InlineData("/a%23b?x=%2F&y#z", "/a%23b?x=%2F&y")]
    [InlineData("/a%2Fb//c%20d/", "/a%2Fb//c%20d/")]
    [InlineData("/%E2%82%AC/%25", "/%E2%82%AC/%25")]
    public async Task The_backend_gets_the_path_as_it_was_written(string asked, string received)
    {
        await using LoopbackServer front = await FrontAsync(_ => true);
        Assert.StartsWith($"GET {received}\n", await GetAsync(front, Prefix + asked), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_address_of_a_pod_that_has_ended_is_not_used()
    {
        await using LoopbackServer front = await FrontAsync(_ => true, "Succeeded");
        Assert.Equal("503 error trying to reach service: pod p has ended", await GetAsync(front, Prefix + "/x"));
    }

    [Fact]
    public async Task Credentials_stay_behind_and_the_rest_goes_through()
    {
        await using LoopbackServer front = await FrontAsync(_ => true);
        using var request = new HttpRequestMessage(HttpMethod.Post, new Uri(front.Address, Prefix + "/x"))
        {
            Content = new StringContent("body"),
        };
        foreach (string name in new[] { "Authorization", "Impersonate-User", "X-Remote-Group", "X-Mine" })
            request.Headers.TryAddWithoutValidation(name, "secret");
        string answer = await (await _client.SendAsync(request)).Content.ReadAsStringAsync();
        Assert.StartsWith("POST /x\n", answer, StringComparison.Ordinal);
        Assert.EndsWith("\nbody", answer, StringComparison.Ordinal);
        Assert.Equal("X-Mine: secret", Assert.Single(answer.Split('\n'), l => l.EndsWith("secret", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Redirects_lead_back_through_the_proxy()
    {
        await using LoopbackServer front = await FrontAsync(_ => true);
        Assert.Equal(Prefix + "/", await LocationAsync(""));
        Assert.Equal(Prefix + "/api/v1/secrets", await LocationAsync("/redirect?to=/api/v1/secrets"));
        Assert.Equal(Prefix + "/there?x", await LocationAsync($"/redirect?to={_backend.Address}there?x"));
        Assert.Equal("login?next=https://a/", await LocationAsync("/redirect?to=login?next=https://a/"));

        async Task<string> LocationAsync(string path) =>
            (await _client.GetAsync(new Uri(front.Address, Prefix + path))).Headers.Location!.OriginalString;
    }

    [Theory]
    [InlineData("https://elsewhere/")]
    [InlineData("//elsewhere/")]
    [InlineData("https:elsewhere")]
    [InlineData("https://else_where:x/")]
    [InlineData("../../../secrets")]
    [InlineData("/../../../secrets")]
    [InlineData("..%2f..%2f..%2f%22%2f..%2fsecrets")]
    public async Task A_pod_cannot_redirect_a_program_away_from_its_own_paths(string location)
    {
        await using LoopbackServer front = await FrontAsync(_ => true);
        Assert.Equal(RedirectRefused, await GetAsync(front, $"{Prefix}/redirect?to={location}"));
    }

    [Theory]
    [InlineData("Accept", "text/html,*/*")]
    [InlineData("Sec-Fetch-Mode", "no-cors")]
    public async Task A_pod_can_redirect_a_browser_anywhere(string header, string value)
    {
        await using LoopbackServer front = await FrontAsync(_ => true);
        _client.DefaultRequestHeaders.Add(header, value);
        using HttpResponseMessage answer = await _client.GetAsync(new Uri(front.Address, Prefix + "/redirect?to=https://elsewhere/"));
        Assert.Equal("https://elsewhere/", answer.Headers.Location!.OriginalString);
    }

    [Theory]
    [InlineData("https://elsewhere/")]
    [InlineData("/configz")]
    public async Task A_kubelet_cannot_redirect_anyone(string location)
    {
        await using LoopbackServer front = await FrontAsync(_ => true, node: "n1");
        _client.DefaultRequestHeaders.Add("Accept", "text/html");
        Assert.Equal(RedirectRefused, await GetAsync(front, $"/api/v1/nodes/n1/proxy/redirect?to={location}"));
    }

    [Fact]
    public async Task A_WebSocket_goes_through_without_its_token()
    {
        await using LoopbackServer front = await FrontAsync(_ => true);
        using var socket = new ClientWebSocket();
        socket.Options.AddSubProtocol("base64url.bearer.authorization.k8s.io.c2VjcmV0");
        socket.Options.AddSubProtocol("chat");
        await socket.ConnectAsync(new UriBuilder(new Uri(front.Address, Prefix + "/ws")) { Scheme = "ws" }.Uri, default);
        Assert.Equal("chat", socket.SubProtocol);
        byte[] buffer = new byte[64];
        await socket.SendAsync(Encoding.UTF8.GetBytes("hello"), WebSocketMessageType.Text, true, default);
        WebSocketReceiveResult got = await socket.ReceiveAsync(buffer, default);
        Assert.Equal("hello", Encoding.UTF8.GetString(buffer, 0, got.Count));
    }

    [Fact]
    public async Task No_connection_is_kept_for_a_later_request()
    {
        using var backends = new BackendClient(_ => true, new InputTurns());
        Assert.NotEqual(await ConnectionAsync(), await ConnectionAsync());

        async Task<string> ConnectionAsync()
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(_backend.Address, "/connection"));
            using HttpResponseMessage answer = await backends.Invoker.SendAsync(request, default);
            return await answer.Content.ReadAsStringAsync();
        }
    }

    [Fact]
    public async Task A_page_that_is_not_modified_has_no_body()
    {
        await using LoopbackServer front = await FrontAsync(_ => true);
        using HttpResponseMessage answer = await _client.GetAsync(new Uri(front.Address, Prefix + "/unchanged"));
        Assert.Equal((HttpStatusCode.NotModified, 5), (answer.StatusCode, answer.Content.Headers.ContentLength));
    }

    [Fact]
    public async Task This_servers_own_loopback_is_out_of_reach()
    {
        await using LoopbackServer front = await FrontAsync(RemoteAddress.IsRemote);
        Assert.Equal("400 address not allowed", await GetAsync(front, Prefix + "/secret"));
    }

    [Theory]
    [InlineData("/proxy/../../other/proxy/x")]
    [InlineData("/proxy/%2e%2E/x")]
    [InlineData("/proxy/a/./b")]
    [InlineData("/proxy/..%5Cx")]
    public void A_path_does_not_climb(string rest)
    {
        var http = new DefaultHttpContext();
        http.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget = "/api/v1/namespaces/default/pods/p" + rest;
        Assert.Equal(400, Assert.Throws<StatusException>(() => ProxyPath.Of(http)).Code);
    }

    [Theory]
    [InlineData("10.244.1.2", true)]
    [InlineData("192.168.0.1", true)]
    [InlineData("fd00::1", true)]
    [InlineData("127.0.0.1", false)]
    [InlineData("127.8.8.8", false)]
    [InlineData("0.0.0.0", false)]
    [InlineData("169.254.169.254", false)]
    [InlineData("224.0.0.1", false)]
    [InlineData("255.255.255.255", false)]
    [InlineData("::1", false)]
    [InlineData("::", false)]
    [InlineData("fe80::1", false)]
    [InlineData("ff02::1", false)]
    [InlineData("::ffff:127.0.0.1", false)]
    public void Only_addresses_of_other_machines_are_connected_to(string address, bool allowed) =>
        Assert.Equal(allowed, RemoteAddress.IsRemote(IPAddress.Parse(address)));

    private static async Task AnswerAsync(HttpContext http)
    {
        if (http.Request.Path == "/connection")
        {
            await http.Response.WriteAsync(http.Connection.Id);
            return;
        }
        if (http.Request.Path == "/method")
        {
            await http.Response.WriteAsync(http.Request.Method);
            return;
        }
        if (http.Request.Path == "/unchanged")
        {
            (http.Response.StatusCode, http.Response.ContentType, http.Response.ContentLength) = (304, "text/html", 5);
            return;
        }
        if (http.Request.Path == "/redirect")
        {
            http.Response.Redirect(http.Request.QueryString.Value!["?to=".Length..]);
            return;
        }
        if (http.Request.Headers.Upgrade.Count > 0)
        {
            await EchoAsync(http);
            return;
        }
        string headers = string.Join('\n', http.Request.Headers.Select(h => $"{h.Key}: {h.Value}"));
        string body = await new StreamReader(http.Request.Body).ReadToEndAsync();
        await http.Response.WriteAsync(
            $"{http.Request.Method} {http.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget}\n{headers}\n{body}");
    }

    /// <summary>The handshake by hand, then every frame back unmasked.</summary>
    private static async Task EchoAsync(HttpContext http)
    {
        byte[] accept =
            System.Security.Cryptography.SHA1.HashData(
                Encoding.ASCII.GetBytes(http.Request.Headers.SecWebSocketKey + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11"));
        http.Response.Headers.SecWebSocketAccept = Convert.ToBase64String(accept);
        http.Response.Headers.SecWebSocketProtocol = http.Request.Headers.SecWebSocketProtocol;
        http.Response.Headers.Upgrade = "websocket";
        Stream stream = await http.Features.GetRequiredFeature<IHttpUpgradeFeature>().UpgradeAsync();
        using var socket = WebSocket.CreateFromStream(stream, new WebSocketCreationOptions { IsServer = true });
        byte[] buffer = new byte[64];
        WebSocketReceiveResult got = await socket.ReceiveAsync(buffer, default);
        await socket.SendAsync(buffer.AsMemory(0, got.Count), got.MessageType, true, default);
    }

    /// <summary>The API server's side of pods/proxy, with a pod that says it lives where the backend does.</summary>
    /// <param name="node">Treats the backend as the kubelet of this node instead.</param>
    private async Task<LoopbackServer> FrontAsync(Func<IPAddress, bool> allows, string phase = "Running", string? node = null)
    {
        InMemoryObjects objects = new InMemoryObjects().With("", "pods", $$$"""
            {"metadata":{"name":"p","namespace":"default"},"spec":{"containers":[{"name":"a","ports":[{"containerPort":{{{_backend.Address.Port}}}}]}]},"status":{"phase":"{{{phase}}}","podIP":"127.0.0.1"}}
            """);
        return await LoopbackServer.StartAsync(async http =>
        {
            UserInfo user = Requests.User(http.Request.Query["user"].ToString());
            RequestContext context = Requests.Context(objects, "", "pods", name: "p", user: user, subresource: "proxy", services: s =>
            {
                s.AddHttpForwarder().AddSingleton(typeof(ILogger<>), typeof(NullLogger<>));
                s.AddSingleton(new BackendClient(allows, new InputTurns(_turns))).AddSingleton<ServerLifetime>();
            });
            CallerCredentials.Remove(http.Request.Headers, new RequestHeaderOptions());
            try
            {
                var request = new SubresourceRequest(context, context.Resource, context.Resource.Subresource("proxy")!, http, null);
                if (node is null)
                    await new PodProxyHandler().HandleAsync(request, http.RequestAborted);
                else
                    await ReverseProxy.ForwardAsync(context, http, $"http://{_backend.Address.Authority}", node,
                        context.Services.GetRequiredService<BackendClient>().Invoker, http.RequestAborted);
            }
            catch (StatusException e)
            {
                await http.Response.WriteAsync($"{e.Code} {e.Message}");
            }
        });
    }

    /// <summary>Sends the target as it stands: <see cref="Uri"/> would tidy it.</summary>
    private async Task<string> GetAsync(LoopbackServer front, string target)
    {
        string written = target.Split('#')[0];
        var uri = new Uri(front.Address.GetLeftPart(UriPartial.Authority) + written,
            new UriCreationOptions { DangerousDisablePathAndQueryCanonicalization = true });
        return await (await _client.GetAsync(uri)).Content.ReadAsStringAsync();
    }
}
