using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Threading.Channels;
using MiniKube.Node.Kubelet.Probes;
using static MiniKube.Kubelet.Tests.Samples;

namespace MiniKube.Kubelet.Tests.Probes;

/// <summary>What probes and hooks send, and when, with the values of Kubernetes 1.36.</summary>
public sealed class ProbeRequestTests : IProber, IDisposable
{
    private static readonly ProbeTarget Target = new(Pod(), Container("main"), "id", "127.0.0.1");
    private static readonly TimeSpan Guard = TimeSpan.FromMinutes(1);
    private readonly TcpListener _server = new(IPAddress.Loopback, 0);
    private readonly HttpProber _prober = new();
    private readonly TestTime _time = new();
    private readonly Channel<DateTimeOffset> _probed = Channel.CreateUnbounded<DateTimeOffset>();

    public ProbeRequestTests() => _server.Start();

    private int Port => ((IPEndPoint)_server.LocalEndpoint).Port;

    public void Dispose()
    {
        _server.Dispose();
        _prober.Dispose();
    }

    [Theory]
    [InlineData("a b/../c?x=1 2&y", "/a%20b/../c?x=1 2&y")]
    [InlineData("/a%2Fb/./c#d", "/a%2Fb/./c")]
    [InlineData("/100%?a", "/100%25%3Fa")]
    [InlineData("/a?b\r\nC: d", "/a%3Fb%0D%0AC:%20d")]
    [InlineData("/é?č", "/%C3%A9?%C4%8D")]
    [InlineData("//other/a", "/a")]
    public void The_path_is_sent_as_it_is_written(string path, string sent)
    {
        var action = new HTTPGetAction { Path = path };
        using var request = ProbeRequests.Create(action, ProbeRequests.Url(action, "127.0.0.1", 80), "test");

        Assert.Equal((sent, "127.0.0.1:80"), (request.RequestUri!.PathAndQuery, request.Headers.Host));
    }

    [Fact]
    public async Task A_repeated_header_has_a_line_for_each_value()
    {
        HTTPHeader[] headers =
            [new() { Name = "x-a", Value = "1" }, new() { Name = "X-A", Value = "2" }, new() { Name = "accept", Value = "" }];
        var outcome = ProbeAsync(new HTTPGetAction { Port = new(Port), Path = "/a/../b", HttpHeaders = headers });

        var lines = await AnswerAsync("HTTP/1.0 200 OK\r\n\r\n");

        Assert.Equal(
            ["Connection: close", "GET /a/../b HTTP/1.1", $"Host: 127.0.0.1:{Port}", "User-Agent: kube-probe/1.37", "X-A: 1", "X-A: 2"],
            lines.Order(StringComparer.Ordinal));
        Assert.Equal(ProbeVerdict.Success, (await outcome).Verdict);
    }

    [Fact]
    public async Task A_broken_body_is_neither_a_success_nor_a_failure()
    {
        var outcome = ProbeAsync(new HTTPGetAction { Port = new(Port) });
        await AnswerAsync("HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nhalf");

        Assert.Equal((ProbeVerdict.Unknown, "unexpected EOF"), ((await outcome).Verdict, (await outcome).Output));
    }

    [Fact]
    public async Task An_HTTPS_hook_falls_back_to_HTTP_without_its_credentials()
    {
        await using var world = new WorkerWorld();
        var probers = new Probers(_prober, new TcpProber(), new ExecProber(world.Runtime), new GrpcProber(_time));
        var hooks = new HookRunner(probers, _time);
        var secret = new HTTPHeader { Name = "Authorization", Value = "x" };
        var action = new HTTPGetAction { Port = new(Port), Scheme = "HTTPS", HttpHeaders = [secret] };
        var problem = hooks.RunAsync(Target.Pod, Target.Container, "id", new() { HttpGet = action }, "127.0.0.1", Guard, default);

        await AnswerAsync("HTTP/1.1 400 Bad Request\r\n\r\n");
        var lines = await AnswerAsync("HTTP/1.0 200 OK\r\n\r\n");

        Assert.Null(await problem);
        Assert.DoesNotContain("Authorization: x", lines);
    }

    [Fact]
    public async Task A_tcpSocket_hook_fails_although_its_port_is_open()
    {
        await using var world = new WorkerWorld();
        var hooks = new HookRunner(new Probers(_prober, new TcpProber(), new ExecProber(world.Runtime), new GrpcProber(_time)), _time);
        var hook = new LifecycleHandler { TcpSocket = new() { Port = new(Port) } };

        var problem = await hooks.RunAsync(Target.Pod, Target.Container, "id", hook, "127.0.0.1", Guard, default);

        Assert.Equal("Cannot run handler: invalid handler: &LifecycleHandler{Exec:nil,HTTPGet:nil,TCPSocket:&TCPSocketAction{Port:{0 "
            + Port + " },Host:,},Sleep:nil,}", problem);
    }

    [Fact]
    public async Task An_unknown_port_name_is_an_error() =>
        Assert.Equal(ProbeOutcome.Unknown("port \"none\" not found"), await ProbeAsync(new HTTPGetAction { Port = new("none") }));

    [Fact]
    public async Task The_time_that_a_probe_takes_does_not_lengthen_its_period()
    {
        await using var world = new WorkerWorld();
        using var stop = new CancellationTokenSource(Guard);
        var loop = new ProbeLoop(Target, ProbeKind.Readiness, new Probe { PeriodSeconds = 4 }, Start, this, new ProbeResults(),
            new ProbeMetrics(), world, _time, () => { }).RunAsync(stop.Token);

        foreach (var second in (int[])[0, 4, 8])
        {
            Assert.Equal(Start.AddSeconds(second), await _probed.Reader.ReadAsync(stop.Token));
            _time.Advance(1);
        }

        await stop.CancelAsync();
        await loop.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
    }

    /// <summary>Takes three seconds.</summary>
    async Task<ProbeOutcome> IProber.ProbeAsync(ProbeTarget target, Probe probe, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var began = _time.Now;
        _time.Advance(3);
        await _probed.Writer.WriteAsync(began, cancellationToken);
        return ProbeOutcome.Success();
    }

    private Task<ProbeOutcome> ProbeAsync(HTTPGetAction action) =>
        _prober.ProbeAsync(Target, new Probe { HttpGet = action }, Guard, default);

    /// <returns>The lines of the request.</returns>
    private async Task<string[]> AnswerAsync(string response)
    {
        using var connection = await _server.AcceptSocketAsync().WaitAsync(Guard);
        var buffer = new byte[8192];
        var length = await connection.ReceiveAsync(buffer);
        await connection.SendAsync(Encoding.ASCII.GetBytes(response));
        return Encoding.ASCII.GetString(buffer, 0, length).Split("\r\n", StringSplitOptions.RemoveEmptyEntries);
    }
}
