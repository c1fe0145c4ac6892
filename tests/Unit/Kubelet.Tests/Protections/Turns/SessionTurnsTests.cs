using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using MiniKube.Machinery.Hosting.Loops;
using MiniKube.Machinery.Hosting.Streams;
using MiniKube.Node.Kubelet.Server;
using MiniKube.Node.Kubelet.Server.Spdy;

namespace MiniKube.Kubelet.Tests.Protections.Turns;

/// <summary>Port-forward sessions whose clients send nothing but pings.</summary>
public sealed class SessionTurnsTests : IAsyncLifetime
{
    private const string Spdy = "portforward.k8s.io", Channels = "v4.channel.k8s.io";
    private const int Pings = 1000;
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);
    private readonly KeyedLocks _turns = new();
    private readonly ServedPods _pods = new();
    private WebApplication _app = null!;

    public async ValueTask InitializeAsync()
    {
        _pods.World.Runtime.SandboxAddress = "127.0.0.1";
        await _pods.RunAsync(ServedPods.Pod("a", "web"), ServedPods.Pod("b", "web"));
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore();
        builder.Services.AddRoutingCore();
        _app = builder.Build();
        var (runtime, time) = (_pods.World.Runtime, _pods.World.Time);
        var lookup = _pods.Lookup(runtime);
        new KubeletEndpoints(_pods.Manager, null!, null!, new(lookup, runtime, null!, time), new(lookup, runtime, time, null!), new(lookup),
            new ServerLimits(new InputTurns(_turns)), null!, null!, null!).Map(_app);
    }

    public async ValueTask DisposeAsync()
    {
        await _app.DisposeAsync();
        await _pods.DisposeAsync();
    }

    [Theory]
    [InlineData(Spdy)]
    [InlineData(PortForwardTunnel.Protocol)]
    [InlineData(Channels)]
    public async Task Input_waits_for_a_turn_of_its_namespace(string protocol)
    {
        using Client waiting = new(protocol), other = new(protocol);
        Task session;
        using (await _turns.EnterAsync("a", default))
        {
            session = await StartAsync("a", waiting);
            await await StartAsync("b", other);
            Assert.Equal((0, Pings), (waiting.Pongs, other.Pongs));
        }
        await session;
        Assert.Equal(Pings, waiting.Pongs);
    }

    [Theory]
    [InlineData(Spdy)]
    [InlineData(PortForwardTunnel.Protocol)]
    [InlineData(Channels)]
    public async Task A_flood_is_handled_in_many_turns(string protocol)
    {
        var next = new TaskCompletionSource<Task<IDisposable>>(TaskCreationOptions.RunContinuationsAsynchronously);
        using var client = new Client(protocol);
        client.Receiving = () =>
        {
            if (client.Pongs == 1) next.SetResult(_turns.EnterAsync("a", default));
            return Task.CompletedTask;
        };
        var session = await StartAsync("a", client);

        using (await await next.Task.WaitAsync(Patience)) Assert.InRange(client.Pongs, 1, Pings - 1);

        await session;
    }

    [Theory]
    [InlineData(Spdy)]
    [InlineData(PortForwardTunnel.Protocol)]
    [InlineData(Channels)]
    public async Task A_session_has_no_turn_while_it_waits_for_its_client(string protocol)
    {
        TaskCompletionSource stalled = new(TaskCreationOptions.RunContinuationsAsynchronously), resumed = new();
        using Client slow = new(protocol), other = new(protocol);
        slow.Receiving = () =>
        {
            stalled.TrySetResult();
            return resumed.Task;
        };
        var session = await StartAsync("a", slow);
        await stalled.Task.WaitAsync(Patience);

        await await StartAsync("a", other);

        Assert.Equal((1, Pings), (slow.Pongs, other.Pongs));
        resumed.SetResult();
        await session;
    }

    /// <summary>Runs a session until it first waits. It must not have the synchronization context of the test.</summary>
    private Task<Task> StartAsync(string ns, Client client)
    {
        var http = ServedPods.Request(ns, "web");
        http.Features.Set<IHttpUpgradeFeature>(client);
        http.Request.QueryString = new("?port=1");
        var headers = http.Request.Headers;
        (headers.Upgrade, headers.SecWebSocketKey) = (client.Protocol == Spdy ? "SPDY/3.1" : "websocket", "key");
        headers["X-Stream-Protocol-Version"] = headers.SecWebSocketProtocol = client.Protocol;
        var endpoint = ((IEndpointRouteBuilder)_app).DataSources.SelectMany(source => source.Endpoints).OfType<RouteEndpoint>()
            .Single(e => e.RoutePattern.RawText == "/portForward/{ns}/{pod}");
        return Task.Run<Task>(() => endpoint.RequestDelegate!(http).WaitAsync(Patience));
    }

    /// <summary>Has sent all its pings already.</summary>
    private sealed class Client(string protocol) : MemoryStream(Flood(protocol)), IHttpUpgradeFeature
    {
        public string Protocol => protocol;

        public int Pongs { get; private set; }

        public Func<Task> Receiving { get; set; } = () => Task.CompletedTask;

        public bool IsUpgradableRequest => true;

        public Task<Stream> UpgradeAsync() => Task.FromResult<Stream>(this);

        public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            if (protocol != Spdy && buffer.Span[0] != 0x8A) return;
            Pongs++;
            await Receiving();
        }

        private static byte[] Flood(string protocol)
        {
            var ping = protocol == Spdy ? SpdyFrame.Ping([0, 0, 0, 1]) : [0x89, 0x80, 0, 0, 0, 0];
            return [.. Enumerable.Repeat(ping, Pings).SelectMany(bytes => bytes)];
        }
    }
}
