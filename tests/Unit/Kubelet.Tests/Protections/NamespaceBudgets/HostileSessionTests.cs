using System.Net;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Http;
using MiniKube.Node.Kubelet.Server;
using MiniKube.Node.Kubelet.Server.Spdy;

namespace MiniKube.Kubelet.Tests.Protections.NamespaceBudgets;

/// <summary>What a user who may forward ports can keep in the kubelet.</summary>
public sealed class HostileSessionTests
{
    private readonly FakeRuntime _runtime = new(TimeProvider.System) { SandboxAddress = "127.0.0.1" };

    [Fact]
    public void A_namespace_gets_only_its_share()
    {
        var shares = new NamespaceShares(ServerLimits.Sessions, "sessions", max: 4);
        shares.Enter("a");
        Assert.Equal("too many sessions on this node: namespace \"a\" has used its share of the limit of 4"
            + " (MiniKube's limit node-sessions: 1,000 sessions)",
            Assert.Throws<RequestException>(() => shares.Enter("a")).Message);
        shares.Enter("b");
    }

    [Fact]
    public async Task A_request_counts_while_it_is_served()
    {
        var ends = new TaskCompletionSource();
        var serve = new NamespaceShares(ServerLimits.Sessions, "sessions", max: 4).Limit(_ => ends.Task);
        var first = StatusAsync();
        Assert.Equal(429, await StatusAsync().WaitAsync(TimeSpan.FromMinutes(5)));
        ends.SetResult();
        Assert.Equal((200, 200), (await first, await StatusAsync()));

        async Task<int> StatusAsync()
        {
            var http = new DefaultHttpContext { Request = { RouteValues = { ["ns"] = "a" } } };
            await RequestException.RespondAsync(http, serve);
            return http.Response.StatusCode;
        }
    }

    [Fact]
    public async Task A_forwarded_connection_counts_until_it_is_closed()
    {
        using var server = new TcpListener(IPAddress.Loopback, 0);
        server.Start();
        var port = ((IPEndPoint)server.LocalEndpoint).Port;
        var sandbox = new Cri.PodSandboxConfig { Metadata = new(), Labels = { [RuntimeLabels.PodUid] = "uid" } };
        await _runtime.RunPodSandboxAsync(sandbox, "", default);
        var dialer = NewDialer(out _);

        using (await dialer.DialAsync(port, default))
            Assert.Equal(429, (await Assert.ThrowsAsync<RequestException>(() => dialer.DialAsync(port, default))).Status);

        using var next = await dialer.DialAsync(port, default);
        Assert.True(next.Connected);
    }

    [Fact]
    public void A_session_does_not_keep_its_version_of_the_pod()
    {
        var dialer = NewDialer(out var pod);
        GC.Collect();
        Assert.False(pod.IsAlive);
        GC.KeepAlive(dialer);
    }

    [Fact]
    public async Task A_long_request_id_ends_the_session()
    {
        var headers = new Dictionary<string, string> { ["streamtype"] = "error", ["requestid"] = new('x', 16_000) };
        using var stream = new MemoryStream();
        stream.Write(SpdyFrame.SynStream(1, new SpdyHeaderWriter().Write(headers)));
        stream.Position = 0;
        using var spdy = new SpdyServer(stream);
        using var tunnel = new PortForwardTunnel(spdy, NewDialer(out _));

        var error = await Assert.ThrowsAsync<InvalidDataException>(() => tunnel.RunAsync(default));
        Assert.StartsWith("a request id", error.Message, StringComparison.Ordinal);
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private PodDialer NewDialer(out WeakReference version)
    {
        var pod = new Pod { Metadata = new ObjectMeta { Namespace = "a", Name = "p", Uid = "uid" } };
        version = new WeakReference(pod);
        return new PodDialer(pod, new RuntimeLookup(_runtime), new NamespaceShares(ServerLimits.Forwarded, "connections", max: 4));
    }
}
