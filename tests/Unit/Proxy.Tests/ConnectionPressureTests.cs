using System.Net;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Node.Proxy.Commands;
using MiniKube.Node.Proxy.Nftables;
using MiniKube.Node.Proxy.PodNetwork;

namespace MiniKube.Proxy.Tests;

public sealed class ConnectionPressureTests : IAsyncLifetime
{
    private const string Bystander = "10.244.1.9";
    private readonly TestNode _node = new();

    public Task InitializeAsync() => _node.CreateAsync();

    public Task DisposeAsync() => _node.RemoveAsync();

    [Theory]
    [InlineData("10.244.1.2", Bystander, "10.244.1.2")]
    [InlineData("192.0.2.1", "10.244.1.2", "10.244.1.2")]
    [InlineData("fd00::2", "fd00::3", "fd00::2")]
    public async Task The_pod_that_fills_the_table_loses_its_entries_and_is_throttled(string client, string server, string owner)
    {
        await new NftablesSync(_node, PodPacketRules.Table).ApplyAsync(PodPacketRules.Build(), default);
        await ConnectAsync(client, server, count: 8);
        await ConnectAsync(Bystander, "192.0.2.2", count: 2);
        var checks = 0;
        IPNetwork[] pods = [IPNetwork.Parse("10.244.0.0/16"), IPNetwork.Parse("fd00::/56")];
        var pressure = new ConnectionPressure(pods, _node, TimeProvider.System, NullLogger.Instance)
        {
            Usage = () => checks++ == 0 ? 0.9 : 0,
        };
        using var stop = new CancellationTokenSource(TimeSpan.FromMinutes(1));

        var running = pressure.RunAsync(stop.Token);
        while (await PrintsAsync("conntrack", "-L", owner) || !await PrintsAsync("nft", "list ruleset", owner))
            await Task.Delay(100, stop.Token);

        Assert.True(await PrintsAsync("conntrack", "-L", Bystander));
        Assert.False(await PrintsAsync("nft", "list ruleset", Bystander));
        await stop.CancelAsync();
        await running;
    }

    private async Task ConnectAsync(string client, string server, int count)
    {
        for (var port = 1; port <= count; port++)
            await _node.RequireAsync("conntrack", $"-I -p udp -t 600 -s {client} -d {server} --sport {port} --dport 53".Split(' '), null,
                default);
    }

    private async Task<bool> PrintsAsync(string program, string argument, string text) =>
        (await _node.RequireAsync(program, [argument], null, default)).Contains(text, StringComparison.Ordinal);
}
