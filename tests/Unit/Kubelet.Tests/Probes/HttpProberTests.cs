using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using MiniKube.Node.Kubelet.Probes;
using static MiniKube.Kubelet.Tests.Samples;

namespace MiniKube.Kubelet.Tests.Probes;

/// <summary>Probes and hooks against a real HTTP server.</summary>
public sealed class HttpProberTests
{
    [Theory]
    [InlineData("/well", ProbeVerdict.Success, "/ /well")]
    [InlineData("http://localhost:PORT/secret", ProbeVerdict.Success, "/")]
    [InlineData("/ill", ProbeVerdict.Failure, "/ /ill")]
    public async Task Redirects_lead_to_no_other_host(string location, ProbeVerdict verdict, string asked)
    {
        var paths = new ConcurrentQueue<string>();
        var builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        await using var app = builder.Build();
        app.Run(http =>
        {
            paths.Enqueue(http.Request.Path);
            if (http.Request.Path == "/")
                http.Response.Redirect(location.Replace("PORT", $"{http.Connection.LocalPort}", StringComparison.Ordinal));
            else if (http.Request.Path == "/ill") http.Response.StatusCode = 500;
            return Task.CompletedTask;
        });
        await app.StartAsync();
        var action = new HTTPGetAction { Port = new IntOrString(new Uri(app.Urls.First()).Port) };
        using var prober = new HttpProber();
        var container = Container("main");

        var outcome = await prober.ProbeAsync(new ProbeTarget(Pod(container), container, "id", "127.0.0.1"),
            new Probe { HttpGet = action }, TimeSpan.FromSeconds(30), default);

        Assert.Equal((verdict, asked), (outcome.Verdict, string.Join(' ', paths)));
        Assert.Equal(asked == "/" ? "Probe terminated redirects, Response body: " : null, outcome.Warning);
    }

    [Fact]
    public async Task All_headers_are_sent_and_an_error_status_does_not_fail_a_hook()
    {
        var seen = "";
        var builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        await using var app = builder.Build();
        app.Run(http =>
        {
            var headers = http.Request.Headers;
            (seen, http.Response.StatusCode) = ($"{headers.ContentType}|{headers["X-A"]}|{headers.Accept}|{headers.UserAgent}", 503);
            return Task.CompletedTask;
        });
        await app.StartAsync();
        var action = new HTTPGetAction
        {
            Port = new IntOrString(new Uri(app.Urls.First()).Port),
            HttpHeaders = [Header("Content-Type", "application/json"), Header("X-A", "1"), Header("X-A", "ü"), Header("Accept", "a/b")],
        };
        using var prober = new HttpProber();
        await using var world = new WorkerWorld();
        var probers = new Probers(prober, new TcpProber(), new ExecProber(world.Runtime), new GrpcProber(world.Time));
        var hooks = new HookRunner(probers, world.Time);

        var problem = await hooks.RunAsync(Pod(), Container("main"), "id", new() { HttpGet = action }, "127.0.0.1",
            TimeSpan.FromSeconds(30), default);

        Assert.Equal(("application/json|1,ü|a/b|kube-lifecycle/1.37", null), (seen, problem));
    }

    [Theory]
    [InlineData("X-A", "a\r\n\r\nDELETE /x HTTP/1.1\r\nY: b")]
    [InlineData("Content-Type", "a\nY: b")]
    [InlineData("X-A", "a\0")]
    public async Task A_header_with_a_control_character_is_not_sent(string name, string value)
    {
        var action = new HTTPGetAction { Port = new IntOrString(9), HttpHeaders = [Header(name, value)] };
        using var prober = new HttpProber();

        var outcome = await prober.ProbeAsync(new ProbeTarget(Pod(), Container("main"), "id", "127.0.0.1"),
            new Probe { HttpGet = action }, TimeSpan.FromSeconds(30), default);

        Assert.Equal(ProbeOutcome.Failure($"Get \"http://127.0.0.1:9/\": net/http: invalid header field value for \"{name}\""), outcome);
    }

    [Fact]
    public async Task A_request_is_not_repeated_if_the_server_closes_without_a_response()
    {
        using var server = new TcpListener(IPAddress.Loopback, 0);
        server.Start();
        var port = ((IPEndPoint)server.LocalEndpoint).Port;
        using var prober = new HttpProber();

        var outcome = prober.ProbeAsync(new ProbeTarget(Pod(), Container("main"), "id", "127.0.0.1"),
            new Probe { HttpGet = new HTTPGetAction { Port = new IntOrString(port) } }, TimeSpan.FromSeconds(30), default);
        using var connection = await server.AcceptSocketAsync();
        connection.Shutdown(SocketShutdown.Send);

        Assert.Equal(ProbeOutcome.Failure($"Get \"http://127.0.0.1:{port}/\": EOF"), await outcome);
        Assert.False(server.Pending());
    }

    [Theory]
    [InlineData("Accept", "User-Agent")]
    [InlineData("user-agent", "Accept")]
    public async Task An_empty_value_removes_a_default_header(string removed, string kept)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        await using var app = builder.Build();
        string[] seen = [];
        app.Run(http =>
        {
            seen = [.. http.Request.Headers.Keys];
            return Task.CompletedTask;
        });
        await app.StartAsync();
        var action = new HTTPGetAction { Port = new IntOrString(new Uri(app.Urls.First()).Port), HttpHeaders = [Header(removed, "")] };
        using var prober = new HttpProber();

        await prober.ProbeAsync(new ProbeTarget(Pod(), Container("main"), "id", "127.0.0.1"),
            new Probe { HttpGet = action }, TimeSpan.FromSeconds(30), default);

        Assert.Contains(kept, seen);
        Assert.DoesNotContain(removed, seen, StringComparer.OrdinalIgnoreCase);
    }

    private static HTTPHeader Header(string name, string value) => new() { Name = name, Value = value };
}
