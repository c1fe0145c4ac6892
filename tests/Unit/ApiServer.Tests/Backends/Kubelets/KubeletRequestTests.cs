using System.Net;
using System.Net.WebSockets;
using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Backends.Kubelets;
using MiniKube.ControlPlane.ApiServer.Composition;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.ApiServer.Tests.Backends.Kubelets;

/// <summary>Logs and sessions between a real client and a server with the certificate of the node n1.</summary>
public sealed class KubeletRequestTests : IAsyncLifetime
{
    private readonly string _folder = Directory.CreateTempSubdirectory("mk-kubelet-client-").FullName;
    private readonly HttpClient _client = new();
    private readonly ServerLifetime _lifetime = new();
    private readonly TaskCompletionSource _sessionEnded = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private RequestDelegate _respond = http => http.Response.WriteAsync("ok");
    private string _node = "n1";
    private KubeletClient _kubelets = null!;
    private LoopbackServer _kubelet = null!;
    private LoopbackServer _front = null!;

    public async ValueTask InitializeAsync()
    {
        using var authority = CertificateAuthority.Create("test-ca");
        string trusted = Path.Combine(_folder, "ca.crt");
        authority.Save(trusted, Path.Combine(_folder, "ca.key"));
        var certificate = new CertificateSpec { CommonName = "system:node:n1", DnsNames = ["n1"], Usage = CertificateUsage.Server };
        _kubelet = await LoopbackServer.StartAsync(http => _respond(http), authority.Issue(certificate).ToX509());
        _kubelets = new KubeletClient(new ApiServerOptions { KubeletCertificateAuthority = trusted }, TimeProvider.System, _ => true);
        _front = await LoopbackServer.StartAsync(ForwardAsync);
        _client.BaseAddress = _front.Address;
    }

    public async ValueTask DisposeAsync()
    {
        _client.Dispose();
        await _front.DisposeAsync();
        await _kubelet.DisposeAsync();
        _kubelets.Dispose();
        _lifetime.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    /// <summary>A node may report any address as its own, also one where this server's client certificate is accepted.</summary>
    [Fact]
    public async Task What_answers_for_a_node_must_hold_the_nodes_certificate()
    {
        Assert.Equal("ok", await _client.GetStringAsync("log"));
        _node = "n2";
        Assert.Matches("^500 .*error dialing backend: ", await _client.GetStringAsync("log"));
    }

    [Fact]
    public async Task Neither_side_chooses_the_headers_that_the_other_gets()
    {
        _respond = async http =>
        {
            (http.Response.ContentType, http.Response.Headers.SetCookie) = ("text/html", "a=b");
            string body = await new StreamReader(http.Request.Body).ReadToEndAsync();
            await http.Response.WriteAsync($"{http.Request.Path}{http.Request.QueryString}{http.Request.Headers.Cookie}{body}");
        };
        using var request = new HttpRequestMessage(HttpMethod.Get, "log?tailLines=1&x=y") { Content = new StringContent("body") };
        request.Headers.Add("Cookie", "c=d");
        using HttpResponseMessage response = await _client.SendAsync(request);
        Assert.Equal("/containerLogs/default/p/a?tailLines=1", await response.Content.ReadAsStringAsync());
        Assert.Equal("text/plain", response.Content.Headers.ContentType?.MediaType);
        Assert.False(response.Headers.Contains("Set-Cookie"));
    }

    [Theory]
    [InlineData(400, 400)]
    [InlineData(401, 500)]
    [InlineData(403, 500)]
    [InlineData(302, 500)]
    [InlineData(404, 404)]
    public async Task Another_status_becomes_an_error_whatever_its_body_says(int status, int code)
    {
        const string Body = """{"kind":"Status","status":"Failure","code":204,"a":"\ud800"}""";
        _respond = http =>
        {
            http.Response.StatusCode = status;
            return http.Response.WriteAsync(Body);
        };
        string error = await _client.GetStringAsync("log");
        Assert.StartsWith($"{code} ", error, StringComparison.Ordinal);
        Assert.EndsWith(Body, error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_unsupported_protocol_is_an_error_of_the_client()
    {
        const string Refusal = "unable to negotiate protocol: the server supports portforward.k8s.io";
        _respond = http =>
        {
            http.Response.StatusCode = StatusCodes.Status403Forbidden;
            return http.Response.WriteAsync(Refusal);
        };
        using var request = new HttpRequestMessage(HttpMethod.Post, "portforward");
        request.Headers.Add("Connection", "Upgrade");
        request.Headers.Add("Upgrade", "SPDY/3.1");
        using HttpResponseMessage response = await _client.SendAsync(request);
        Assert.Equal($"403 {Refusal}", await response.Content.ReadAsStringAsync());
    }

    [Fact]
    public async Task A_log_that_is_cut_off_does_not_look_complete()
    {
        _respond = http =>
        {
            http.Response.ContentLength = 100;
            return http.Response.WriteAsync("part");
        };
        await Assert.ThrowsAsync<HttpRequestException>(() => _client.GetStringAsync("log"));
    }

    [Fact]
    public async Task A_log_can_be_read_from_a_WebSocket()
    {
        using var socket = new ClientWebSocket();
        await socket.ConnectAsync(new UriBuilder(_front.Address) { Scheme = "ws", Path = "log" }.Uri, default);
        var buffer = new byte[8];
        Assert.Equal("ok", Encoding.UTF8.GetString(buffer, 0, (await socket.ReceiveAsync(buffer, default)).Count));
    }

    [Fact]
    public async Task A_session_carries_bytes_both_ways_and_ends_with_the_kubelets_connection()
    {
        await using Stream session = await OpenSessionAsync();
        await session.WriteAsync("ping"u8.ToArray());
        Assert.Equal("ping", await new StreamReader(session).ReadToEndAsync());
    }

    [Fact]
    public async Task A_session_ends_with_the_clients_connection()
    {
        await (await OpenSessionAsync()).DisposeAsync();
        await _sessionEnded.Task.WaitAsync(TimeSpan.FromMinutes(1));
    }

    [Fact]
    public async Task A_session_ends_when_the_server_shuts_down()
    {
        await using Stream session = await OpenSessionAsync();
        _lifetime.Drain();
        await _sessionEnded.Task.WaitAsync(TimeSpan.FromMinutes(1));
    }

    [Fact]
    public async Task The_kubelet_gets_the_ports_in_its_own_parameter()
    {
        _respond = http =>
        {
            http.Response.StatusCode = StatusCodes.Status400BadRequest;
            return http.Response.WriteAsync(http.Request.QueryString.ToString());
        };
        using var request = new HttpRequestMessage(HttpMethod.Get, "portforward?ports=80&ports=81");
        request.Headers.Add("Connection", "Upgrade");
        request.Headers.Add("Upgrade", "SPDY/3.1");
        using HttpResponseMessage response = await _client.SendAsync(request);
        Assert.Equal("400 ?port=80&port=81", await response.Content.ReadAsStringAsync());
    }

    private async Task<Stream> OpenSessionAsync()
    {
        _respond = EchoOnceAsync;
        using var request = new HttpRequestMessage(HttpMethod.Post, "exec");
        request.Headers.Add("Connection", "Upgrade");
        request.Headers.Add("Upgrade", "SPDY/3.1");
        HttpResponseMessage response = await _client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        Assert.Equal((HttpStatusCode.SwitchingProtocols, "SPDY/3.1"), (response.StatusCode, response.Headers.Upgrade.ToString()));
        return await response.Content.ReadAsStreamAsync();
    }

    private async Task EchoOnceAsync(HttpContext http)
    {
        http.Response.Headers.Upgrade = http.Request.Headers.Upgrade;
        Stream stream = await http.Features.GetRequiredFeature<IHttpUpgradeFeature>().UpgradeAsync();
        var word = new byte[4];
        try
        {
            await stream.ReadExactlyAsync(word);
            await stream.WriteAsync(word);
        }
        finally
        {
            _sessionEnded.SetResult();
        }
    }

    /// <summary>The API server's side. An error is returned as the text of a successful response.</summary>
    private async Task ForwardAsync(HttpContext http)
    {
        InMemoryObjects objects = new InMemoryObjects().With("", "pods", $$"""
            {"metadata":{"name":"p","namespace":"default"},"spec":{"nodeName":"{{_node}}","containers":[{"name":"a"}]} }
            """).With("", "nodes", $$"""
            {"metadata":{"name":"{{_node}}"},"status":{"addresses":[{"type":"InternalIP","address":"127.0.0.1"}],
             "daemonEndpoints":{"kubeletEndpoint":{"Port":{{_kubelet.Address.Port}} } } } }
            """);
        string name = http.Request.Path.Value![1..];
        RequestContext context = Requests.Context(objects, "", "pods", name: "p", subresource: name, services: services => services
            .AddHttpForwarder().AddSingleton(typeof(ILogger<>), typeof(NullLogger<>)).AddSingleton(_kubelets).AddSingleton(_lifetime));
        ISubresourceHandler handler = name switch
        {
            "log" => new PodLogHandler(),
            "portforward" => new PodPortForwardHandler(),
            _ => PodSessionHandler.Exec,
        };
        try
        {
            await handler.HandleAsync(new(context, context.Resource, context.Resource.Subresource(name)!, http, null), http.RequestAborted);
        }
        catch (StatusException e)
        {
            http.Response.StatusCode = StatusCodes.Status200OK;
            await http.Response.WriteAsync($"{e.Code} {e.Message}");
        }
    }
}
