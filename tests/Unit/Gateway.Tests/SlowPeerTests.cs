using System.Net;
using System.Net.Sockets;
using MiniKube.Gateway.Tests.World;
using static MiniKube.Gateway.Tests.World.Manifests;

namespace MiniKube.Gateway.Tests;

/// <summary>The gateway waits for a slow backend or API server. A listener whose queue is full drops new connections silently.</summary>
public sealed class SlowPeerTests(Backends backends) : GatewayWorld(backends)
{
    [Theory]
    [InlineData("a", "http")]
    [InlineData("tls", "https")]
    [InlineData("h2", "kubernetes.io/h2c")]
    public async Task A_delayed_and_split_response_passes(string name, string protocol)
    {
        await using var link = new SlowLink(new IPEndPoint(IPAddress.Loopback, Backends.Ports[name]));
        await StartAsync(Service(name, [link.Port], appProtocol: protocol), Ingress("web", Rule("", $"Prefix / {name}")));

        Assert.Equal($"{name} / order", await AskAsync("POST http://shop.test/", "order"));
        Assert.NotEqual(0, link.SplitReplies);
    }

    [Fact]
    public async Task The_only_endpoint_is_waited_for_until_there_is_another()
    {
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start(backlog: 0);
        var address = (IPEndPoint)silent.LocalEndpoint;
        using var queued = new TcpClient();
        await queued.ConnectAsync(address, CancellationToken.None);
        await StartAsync(Service("a", [address.Port]), Ingress("web", Rule("", "Prefix / a")));

        var answer = AskAsync("http://shop.test/");
        await Task.Delay(TimeSpan.FromSeconds(11), CancellationToken.None); // more than five attempts of two seconds
        await Api.ApplyAsync(Service("a", [address.Port, Backends.Ports["a"]]));

        Assert.Equal("a /", await answer);
    }

    [Fact]
    public async Task Nothing_is_served_until_the_settings_have_been_read()
    {
        Api.Unlistable = "configmaps";
        await LaunchAsync(Ingress("web", Rule("", "Prefix / a")));

        await Task.Delay(TimeSpan.FromSeconds(6), CancellationToken.None);
        Assert.False(IsReady);

        Api.Unlistable = null;
        await EventuallyAsync(true, () => Task.FromResult(IsReady));
    }
}
